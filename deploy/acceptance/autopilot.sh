# shellcheck shell=bash
# Sourced by the form cluster: what its steps need to observe the autopilot.
: "${work:?}" "${next_version:?}"

# The command on the PATH is that of the release which was installed first.
latest() { "$work/tidemark-$next_version/bin/tidemark" "$@"; }

# expect_mode WHEN MODE
expect_mode() { expect "the autopilot's mode is $2 $1" "$2" "$(latest config get cluster autopilot.mode)"; }

# is_emptied ID: the cluster is healthy without that broker.
is_emptied() {
  local report
  report=$(latest cluster health) && [[ $report = *"broker-gone: broker $1 "* ]]
}

# feign_slow_broker HOST: until it has been asked once after a drain, can-stop reports a slow broker on this host.
# /run/calls lists what was asked. Hosts that share their disk and cores cannot be made slow one by one.
feign_slow_broker() {
  local admin=/usr/local/sbin/tidemark-admin
  on "$1" mv "$admin" "$admin.real"
  cat >"$work/$1/root$admin" <<'END'
#!/bin/sh
if [ "$2" = can-stop ] && ! grep -s -A 1 -x drain /run/calls | grep -qx slow; then
  echo slow >>/run/calls
  echo '{"canStop": false, "obstacles": [{"kind": "broker-slow", "subject": "9", "text": "broker 9 is slow"}]}'
  exit 2
fi
case $2 in can-stop | drain | undrain) echo "$2" >>/run/calls ;; esac
exec "$0.real" "$@"
END
  on "$1" chmod +x "$admin"
}
