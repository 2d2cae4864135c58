# shellcheck shell=bash
# Error Prone, NullAway, the formatter and Checkstyle, beside the build and its tests. Sourced by ./test.
#
# They take a quarter of a build's time, on one core. So ./test runs them at the lowest priority, on cores that the build leaves idle.
# They run in a copy of the sources, where they cannot replace a class that a test is loading.

: "${root:?}"

# start_static_checks NICENESS [MODULE...]: checks these modules, or all. A finding ends the other processes of this run.
start_static_checks() {
  static_dir=$(mktemp -d) || return
  tar -C "$root" --exclude=target --exclude=.git -cf - . | tar -C "$static_dir" -xf - || return
  run_static_checks "$@" >"$static_dir/checks.log" 2>&1 9<&- &
  static_pid=$!
}

run_static_checks() {
  local status=0 module root=$static_dir options=()
  renice -n "$1" -p "$BASHPID" >/dev/null || true
  shift
  if [ $# != 0 ]; then
    options=(-pl "$(joined "$@")" -am)
    # The modules that the checked ones need get the bare compiler (the pom's profile no-static-checks).
    for module in $(all_modules); do
      [[ " $* " = *" $module "* ]] || { mkdir "$root/$module/target" && touch "$root/$module/target/unchecked"; }
    done
  fi
  # Each module leaves Error Prone's classes behind. With the heap of .mvn/jvm.config, collections took a tenth of the time.
  maven_jvm+=' -Xms1g -Xmx2g -XX:NewSize=700m'
  # Not -q, which hides the compiler's warning that fails the check.
  TIDEMARK_TEST_RUN=$static_dir/checks maven -Denforcer.skip=true "${options[@]}" compile spotless:check checkstyle:check@default || status=$?
  if [ "$status" != 0 ]; then
    touch "$static_dir/failed"
    end_processes "$TIDEMARK_TEST_RUN"
  fi
  return "$status"
}

static_checks_failed() { [ -n "${static_dir:-}" ] && [ -e "$static_dir/failed" ]; }

# end_processes MARK: ends the processes that have inherited TIDEMARK_TEST_RUN=MARK, and kills those that are left after two seconds.
# The mark also finds the brokers of a test's cluster, which have left Maven's tree of processes.
end_processes() {
  # The search must not find its own processes.
  local round pids signal=TERM TIDEMARK_TEST_RUN=''
  for round in {1..25}; do
    mapfile -t pids < <(grep -lszxF "TIDEMARK_TEST_RUN=$1" /proc/[0-9]*/environ | cut -d / -f 3)
    [ "${#pids[@]}" != 0 ] || return 0
    [ "$round" -le 10 ] || signal=KILL
    kill -s "$signal" "${pids[@]}" 2>/dev/null || true
    sleep 0.2
  done
}

# await_static_checks STATUS: prints their findings, with the paths of the original sources. Returns their status, or the build's
# STATUS without waiting, if the build has failed by itself.
await_static_checks() {
  local status=0 line
  [ "$1" = 0 ] || static_checks_failed || return "$1"
  static_checks_failed || ! kill -0 "$static_pid" 2>/dev/null || stage "static checks" "waiting for them to end"
  wait "$static_pid" || status=$?
  static_pid=''
  if [ "$status" != 0 ]; then
    while IFS= read -r line; do
      [[ $line = '[INFO]'* ]] || printf '%s\n' "${line//"$static_dir"/"$root"}"
    done <"$static_dir/checks.log"
  fi
  stage "static checks" "status $status"
  return "$status"
}

end_static_checks() {
  if [ -n "${static_pid:-}" ]; then
    kill "$static_pid" 2>/dev/null || true
    wait "$static_pid" || true
    end_processes "$static_dir/checks"
  fi
  [ -z "${static_dir:-}" ] || rm -rf "$static_dir"
}
