#!/bin/sh
# The shell `zk` under the name of Apache's script.
home=$(dirname "$(dirname "$(readlink -f "$0")")")

# A clone runs its source, and an unpacked archive runs its build.
program="$home/bin/zk.js"
[ -f "$program" ] || program="$home/dist/zk.js"
exec node "$program" "$@"
