#!/bin/sh
# `zk-server` under the name of Apache's script. Like that script, it looks for zoo.cfg in the
# folder conf/ of the installation, unless ZOOCFGDIR or --config names another folder.
home=$(dirname "$(dirname "$(readlink -f "$0")")")
export ZOOCFGDIR="${ZOOCFGDIR:-$home/conf}"

# A clone runs its source, and an unpacked archive runs its build.
program="$home/bin/zk-server.js"
[ -f "$program" ] || program="$home/dist/zk-server.js"
exec node "$program" "$@"
