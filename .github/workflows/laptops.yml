# The checks of the source and the book on Linux, and the README's commands on the systems that readers have.
name: laptops

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  static:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - run: npm run lint
      - run: npm run typecheck
      - name: The folders follow the import rules
        run: npx vitest run --project slow test/tidy/imports.test.ts
      - name: The chapters quote today's code and output
        run: npx vitest run --project chapters book.test -t 'quotes code and output'

  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        node: [20, 24, 26]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
      # There is no npm ci, because npm start must install the packages itself.
      - name: npm start
        timeout-minutes: 10
        shell: bash
        env:
          # Otherwise Git Bash rewrites /hello as a Windows path.
          MSYS_NO_PATHCONV: '1'
        # The left side writes and reads a znode, and then types q.
        run: |
          {
            until grep -qs '^serving' start.log; do sleep 1; done
            npx zk -server 127.0.0.1:2181 create /hello world >&2 || true
            npx zk -server 127.0.0.1:2182 get /hello > get.log || true
            echo q
          } | npm start | tee start.log
          grep -x world get.log
      - run: npm test
      - run: npx vitest run --project processes
