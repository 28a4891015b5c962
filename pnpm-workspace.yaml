# For pnpm, as `allowScripts` in package.json is for npm: esbuild works without its install script.
allowBuilds:
  esbuild: false
