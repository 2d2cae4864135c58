# shellcheck shell=bash
# ./test --long: the parts, and the record of what has passed on which commit. Sourced by ./test.

: "${root:?}" "${cache:?}" "${upgrade_tests:?}"
# Outside the clone, so that the results outlive a clean build and a new clone.
readonly long_dir=$cache/long
readonly long_results=$long_dir/results.tsv

# Each row: a part's name, and its command. The classes that are tagged slow or netns are parts too.
readonly named_parts='log stress_log
crash stress_crash
sweep stress_sweep
faults stress_faults
upgrade stress_upgrade
seeds ./tidemark-sim run --seeds 1..20000
planted-faults ./tidemark-sim faults
mutations build-tools/draw-mutations
chaos-random chaos_run --random
chaos-each-nemesis chaos_run --scenario each-nemesis
chaos-groups chaos_run --random --groups
chaos-queues chaos_run --random --queues --rate 100 --zookeepers 1
chaos-transactions chaos_run --random --transactions --client kafka
chaos-other-clients chaos_run --random --other-clients
chaos-tiering chaos_run --random --tiering --transactions
chaos-mirror chaos_run --random --mirror --rate 100 --zookeepers 1
chaos-secure chaos_run --random --secure --client kafka --groups --transactions --racks 3 --quotas --tiering --rate 100 --zookeepers 1
chaos-two-versions chaos_run --random --beside 3f3b5f43 --rate 100 --zookeepers 1
client-install build-tools/check-client-install
deploy-lint deploy/lint
deploy-one-host deploy/acceptance/run one-host
deploy-ensemble deploy/acceptance/run ensemble
deploy-cluster deploy/acceptance/run cluster
deploy-failed-install deploy/acceptance/run failed-install
deploy-failed-upgrade deploy/acceptance/run failed-upgrade'

# long_commands: a row for each part, with its name and its command.
long_commands() {
  local source class
  (cd "$root" && grep -rlE --include='*Test.java' --include='*IT.java' '^ *@Tag\("(slow|netns)"\)' -- */src/test/java) | LC_ALL=C sort |
    while read -r source; do
      class=$(basename "$source" .java)
      [[ " ${upgrade_tests[*]} " = *" $class "* ]] || printf '%s tagged_class %s %s\n' "$class" "${source%%/*}" "$class"
    done
  printf '%s\n' "$named_parts"
}

long_parts() { long_commands | cut -d ' ' -f 1; }

# tagged_class MODULE CLASS
tagged_class() {
  maven_options+=(-Pslow -Pnetns -Dtidemark.test.maxSeconds=0 -Dtidemark.it.maxSeconds=0)
  TIDEMARK_MINIO=${TIDEMARK_MINIO:-$(command -v minio || true)}
  export TIDEMARK_MINIO
  [ -z "${TIDEMARK_LIBRDKAFKA_PYTHON:-}" ] || maven_options+=("-Dtidemark.librdkafka.python=$TIDEMARK_LIBRDKAFKA_PYTHON")
  [[ $2 != *IT ]] || offer_outside_programs
  test_quick "$1" "$2"
}

# chaos_run OPTION...: a random mix runs for ten minutes. The report stays in the part's directory.
chaos_run() {
  [ "$1" != --random ] || set -- "$@" --duration 10m
  [ -z "${TIDEMARK_LIBRDKAFKA_PYTHON:-}" ] || set -- "$@" --python "$TIDEMARK_LIBRDKAFKA_PYTHON"
  rm -rf "${long_dir:?}/$part"
  ./tidemark-chaos run "$@" --out "$long_dir/$part"
}

# tested_version: the commit, with a digest of the uncommitted changes if there are any.
tested_version() (
  cd "$root" && commit=$(git rev-parse --short=8 HEAD 2>/dev/null) || commit=unknown
  if [ "$commit" != unknown ] && [ -n "$(git status --porcelain)" ]; then
    commit+=+$({ git diff --binary HEAD && git ls-files -z --others --exclude-standard | xargs -0r sha1sum; } | sha1sum | cut -c 1-6)
  fi
  printf '%s\n' "$commit"
)

# last_result PART VERSION: the part's last result on that version, or else on any, as "result version seconds date".
last_result() {
  [ -f "$long_results" ] || return 0
  awk -F '\t' -v part="$1" -v version="$2" '
    $1 == part { any = $2 " " $3 " " $4 " " $5; if ($3 "" == version) same = any }
    END { print same ? same : any }' "$long_results"
}

has_passed() { [[ $2 != unknown && $(last_result "$1" "$2") = "passed $2 "* ]]; }

# run_part PART: runs it, and records the result. A skipped test fails the part, since the table would hide it.
run_part() {
  local part=$1 command version status=0 began=$SECONDS result=passed
  read -r -a command < <(long_commands | sed -n "s/^$part //p")
  version=$(tested_version)
  mkdir -p "$long_dir"
  stage "$part" "log: $long_dir/$part.log"
  (cd "$root" && CI=true "${command[@]}") </dev/null 2>&1 | tee "$long_dir/$part.log" || status=$?
  [ "$status" = 0 ] || result=FAILED
  stage "$part" "$((SECONDS - began)) s, status $status"
  if [ "$status" = 130 ] || [ -n "${seed:-}${cases:-}${rounds:-}${maven_options[*]}" ] || [ "$version" != "$(tested_version)" ]; then
    stage "$part" "not recorded: it was interrupted, had options of its own, or its sources changed meanwhile"
  else
    printf '%s\t%s\t%s\t%s\t%s\n' "$part" "$result" "$version" "$((SECONDS - began))" "$(date +%F)" >>"$long_results"
  fi
  return "$status"
}

# long_table: prints each part's last result.
long_table() {
  local part version result commit seconds day passed=0 parts=0 row='%-24s %-8s %-16s %8s  %s\n'
  version=$(tested_version)
  # shellcheck disable=SC2059
  {
    printf "$row" part result commit seconds date
    for part in $(long_parts); do
      read -r result commit seconds day <<<"$(last_result "$part" "$version")"
      printf "$row" "$part" "${result:-not run}" "${commit:--}" "${seconds:--}" "${day:--}"
      parts=$((parts + 1))
      ! has_passed "$part" "$version" || passed=$((passed + 1))
    done
  }
  stage long "$passed of $parts parts have passed on $version"
}

# A part that fails does not stop the others.
run_all_parts() {
  local part status=0
  trap 'exit 130' INT
  for part in $(long_parts); do
    has_passed "$part" "$(tested_version)" || run_part "$part" || status=1
  done
  long_table
  return "$status"
}

# test_long all|list|PART
test_long() {
  case $1 in
    all) run_all_parts ;;
    list) long_table ;;
    *)
      long_parts | grep -xF -- "$1" >/dev/null || usage "there is no part $1; ./test --long list names them"
      run_part "$1"
      ;;
  esac
}
