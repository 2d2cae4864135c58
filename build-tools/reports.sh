# shellcheck shell=bash
# What the reports of Surefire and Failsafe say about a run. Sourced by ./test.

: "${root:?}"

# begin_reports: the functions below read only the reports that are written from now on. Failsafe would judge a module in which no
# test runs by the summary of an earlier run.
begin_reports() {
  reports_since=$(now)
  rm -f "$root"/*/target/failsafe-reports/failsafe-summary.xml
}

# in_reports NAME COMMAND...: calls the command with the reports whose names match, if there are any.
in_reports() {
  find "$root" -maxdepth 4 -path "$root/*/target/*-reports/$1" -newermt "@$reports_since" -print0 | sort -z | xargs -0r "${@:2}"
}

slowest_tests() {
  printf '== slowest test classes\n'
  in_reports 'TEST-*.xml' grep -h -m 1 '<testsuite ' |
    sed -E 's/.* name="([^"]*\.)?([^".]*)" time="([0-9,]*)[^"]*".*/\3 \2/; s/,//g' |
    sort -rn | awk 'NR <= 10 { printf "== %5d s  %s\n", $1, $2 }'
}

# count_tests: names each test that failed or was skipped, and prints the totals. Fails if a test failed or none ran. With CI set it
# also fails for a skipped test, which is how a test reports a missing program.
count_tests() {
  in_reports 'TEST-*.xml' grep -hE '^ *<(testcase|skipped|failure|error)[ />]' | awk -v strict="${CI:-}" '
    function attribute(name) {
      return match($0, " " name "=\"[^\"]*\"") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4) : ""
    }
    $1 == "<testcase" { tests++; test = attribute("classname") "#" attribute("name"); sub(/^([a-z0-9_]+\.)+/, "", test); next }
    $1 ~ /^<skipped/ { skipped++; printf "== skipped: %s %s\n", test, attribute("message"); next }
    { failed++; printf "== failed: %s\n", test }
    END {
      printf "== tests: %d, failed: %d, skipped: %d%s\n", tests, failed, skipped, strict && skipped ? " (a skipped test fails this run)" : ""
      if (!tests) print "== no test ran; one that is tagged slow or netns needs -Pslow or -Pnetns"
      exit !tests || failed || (strict && skipped)
    }'
}

# thread_dumps: what all threads did when a test's time was over. Tests print it into files, which the reader of a CI log never sees.
thread_dumps() {
  local file
  in_reports '*-output.txt' grep -l '^Thread .* will be interrupted' | while read -r file; do
    stage "thread dump" "${file#"$root"/}"
    sed -n '/^Thread .* will be interrupted/,$p' "$file" | head -n 400
  done || true
}

# no_leaks: fails if Netty has reported a buffer that was not released. KafkaListenerIT plants a leak, and checks for others itself.
no_leaks() {
  local found
  found=$(in_reports '*-output.txt' grep -A 30 -H 'LEAK: ' --exclude='*.KafkaListenerIT-output.txt') || true
  [ -z "$found" ] || printf '%s\n' "$found"
  [ -z "$found" ]
}

# judge_tests STATUS: prints what the reports show, and returns Maven's STATUS, or 1 if only the reports show a failure.
judge_tests() {
  local status=$1
  [ "$status" = 0 ] || thread_dumps
  # Maven has said why, if the build failed before its first test.
  [ "$status" = 0 ] || [ -n "$(in_reports 'TEST-*.xml' echo)" ] || return "$status"
  no_leaks || status=1
  count_tests || status=1
  return "$status"
}
