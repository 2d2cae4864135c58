# shellcheck shell=bash
# ./test, ./test --further and ./test --all. Sourced by ./test.

: "${root:?}"
readonly playbooks_log=$root/target/further-playbooks.log

test_main_paths() {
  main_paths || exit
  stage "left to ./test --all" "$(further_classes) *IT classes, among them Kafka's clients, mirrors, S3, the console in a browser and the old releases;"
  printf '   shellcheck; the playbooks. ./test --further runs only these, on this build.\n'
}

test_all() {
  main_paths || exit
  unlock_builds
  test_further
}

test_further() {
  run_stage "./test --further" further_stages || exit
  count_tests
  [ "${#skipped_stages[@]}" = 0 ] || printf '== skipped: %s\n' "${skipped_stages[@]}"
  stage "left to ./test --long all" "$(long_parts | wc -l) parts, which ./test --long list names"
}

main_paths() {
  require_tools
  lock_builds
  announce_downloads
  stage build "mvn clean verify, and the static checks beside it (Java: $JAVA_HOME)"
  run_stage ./test clean_build
}

clean_build() {
  local status=0 began_at
  began_at=$(now)
  begin_reports
  start_static_checks 19 || return
  maven clean verify -Pno-static-checks,main-paths -Dtidemark.skip.tarball=true | time_stages || status=$?
  if ! static_checks_failed; then
    slowest_tests
    judge_tests "$status" || status=$?
  fi
  await_static_checks "$status" && mark_built "$began_at" && touch -d "@$began_at" "$root/system-tests/target/sim.stamp"
}

further_classes() {
  local source
  grep -rLF --include='*IT.java' '@Tag("main-path")' "$root"/*/src/test/java | while read -r source; do
    ! has_short_tests "$source" || echo
  done | wc -l
}

# has_short_tests SOURCE: whether the class runs a test without -Pslow and -Pnetns.
has_short_tests() {
  awk '/^(@Tag\("(slow|netns)"\)|(public )?abstract class )/ { none = 1 }
    /^ +@(Test|ParameterizedTest|RepeatedTest|TestFactory)/ { tests++ }
    /^ +@Tag\("(slow|netns)"\)/ { tagged++ }
    END { exit none || (tagged && tagged >= tests) }' "$1"
}

# Provides what the *IT classes need beside a JDK and Maven. With CI set, something that is missing ends the script or fails its test.
offer_outside_programs() {
  local releases
  require_tools
  # The builds use one core, and the rest mostly downloads. offer_releases repeats a build that has failed, and judges it.
  provide_releases &
  releases=$!
  offer_kafka_clients
  offer_s3proxy
  offer_shells
  offer_browser
  wait "$releases" || true
  offer_releases
}

further_stages() {
  local image=''
  require_system_tests sim
  # The hosts' image takes minutes on one core, so it is made beside the downloads. Its packages come first, since apt runs only once at
  # a time. The playbooks repeat either step if it has failed, and judge it.
  if "$root/deploy/acceptance/run" packages 9<&-; then
    run_stage "the hosts' image" "$root/deploy/acceptance/run" image 9<&- &
    image=$!
  fi
  run_stage shellcheck unless_unavailable shellcheck "$root/build-tools/lint-scripts" || return
  stage set-up "the releases, Kafka's clients, S3Proxy, a browser and two shells"
  run_stage set-up offer_outside_programs || return
  [ -z "$image" ] || wait "$image" || true
  run_stage "integration tests and playbooks" further_tests
}

# The playbooks use one core of two, so they run beside the tests that need no distribution. The others follow, because their build
# replaces the distribution's files, and some of them assert a time.
further_tests() {
  local status=0 began_at later statuses=(0 0)
  mapfile -t later < <(with_dependents deploy)
  lock_builds
  began_at=$(now)
  begin_reports
  # Nothing goes through this pipe. A job in the background would ignore Ctrl-C, and so would all that it starts.
  logged_playbooks | verify_further -pl "$(joined "${later[@]/#/!}")" || statuses=("${PIPESTATUS[@]}")
  status=${statuses[1]}
  unless_unavailable "the playbooks" report_playbooks "${statuses[0]}" || status=$?
  if [ "$status" = 0 ]; then
    select_tests "${later[@]}" && verify_further -Dtidemark.selected || status=$?
  fi
  slowest_tests
  judge_tests "$status" || status=$?
  [ "$status" != 0 ] || mark_built "$began_at"
  unlock_builds
  return "$status"
}

verify_further() { maven verify -Pno-static-checks,further -Denforcer.skip=true -Dmdep.analyze.skip=true "$@" | time_stages; }

logged_playbooks() { mkdir -p "$root/target" && run_stage playbooks ensemble_playbooks >"$playbooks_log" 2>&1 9<&-; }

# report_playbooks STATUS: prints their output, and returns STATUS.
report_playbooks() {
  cat "$playbooks_log"
  return "$1"
}

ensemble_playbooks() {
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
    say "the playbooks' hosts need root on Debian"
    return 69
  fi
  "$root/deploy/acceptance/run" ensemble --short --home "$(distribution)"
}

skipped_stages=()

# unless_unavailable NAME COMMAND...: status 69 says that a program or a right is missing, which fails a run only with CI set.
unless_unavailable() {
  local status=0
  "${@:2}" || status=$?
  if [ "$status" != 69 ] || [ -n "${CI:-}" ]; then return "$status"; fi
  skipped_stages+=("$1")
  stage skipped "$1"
}
