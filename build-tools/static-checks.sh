# shellcheck shell=bash
# Error Prone, NullAway, the formatter and Checkstyle, beside the build and its tests. Sourced by ./test.
#
# They take a quarter of a build's time, on one core. So they run at the lowest priority, on cores that the build leaves idle, and in a
# copy of the sources, where they cannot replace a class that a test is loading.

# start_static_checks ROOT [OPTION...]
start_static_checks() {
  static_dir=$(mktemp -d) static_pid=''
  trap end_static_checks EXIT
  tar -C "$1" --exclude=target --exclude=.git -cf - . | tar -C "$static_dir" -xf -
  (cd "$static_dir" && exec nice -n 19 mvn -B -ntp -q compile spotless:check checkstyle:check@default "${@:2}") \
    </dev/null >"$static_dir/checks.log" 2>&1 9<&- &
  static_pid=$!
}

# await_static_checks ROOT: prints their findings, with the paths of the original sources, and returns Maven's status.
await_static_checks() {
  local status=0 line
  wait "$static_pid" || status=$?
  static_pid=''
  while IFS= read -r line; do printf '%s\n' "${line//"$static_dir"/"$1"}"; done <"$static_dir/checks.log"
  return "$status"
}

end_static_checks() {
  if [ -n "$static_pid" ]; then
    kill "$static_pid" 2>/dev/null || true
    wait "$static_pid" || true
  fi
  rm -rf "$static_dir"
}
