# shellcheck shell=bash
# The parts of ./test --long that repeat ordinary tests with more cases. Each runs on the existing build, with no time limit.
# A failed run prints the command that repeats it. Sourced by ./test.

: "${root:?}"
readonly swept_modules=(broker-core replication server)

# stress MODULES OPTION...
stress() {
  local status=0
  require_tools
  lock_builds
  announce_downloads
  begin_reports
  maven -pl "$1" -am -Pno-static-checks -Djunit.jupiter.execution.timeout.mode=disabled -Dtidemark.test.tiers= -Dtidemark.unit.tiers= \
    -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false "${@:2}" || status=$?
  judge_tests "$status"
}

stress_log() {
  stress broker-core test '-Dtest=*ModelTest' -Dtidemark.test.maxSeconds=0 \
    "-Dtidemark.model.seed=${seed:-1}" "-Dtidemark.model.cases=${cases:-100000}"
}

stress_crash() {
  stress broker-core verify -Dtest=none -Dit.test=LogCrashIT -Dtidemark.it.maxSeconds=0 \
    "-Dtidemark.crash.seed=${seed:-1}" "-Dtidemark.crash.rounds=${rounds:-200}"
}

# require_classes CLASS...: Maven is told to accept modules without the named tests, and would not notice that one was renamed.
require_classes() {
  local class
  for class; do (module_of "$class" >/dev/null) || return; done
}

stress_faults() {
  require_classes SyncModeTest ChaosRunIT || return
  stress system-tests verify -Dtest=SyncModeTest -Dtidemark.sim.runs=400 -Dit.test=ChaosRunIT -Dtidemark.chaos.duration=3m
}

readonly upgrade_tests=(RollingUpgradeIT TransactionalUpgradeIT ReleasedFollowerIT)

stress_upgrade() {
  require_classes "${upgrade_tests[@]}" || return
  require_tools
  provide_releases || return 69
  stress system-tests verify -Dtest=none "-Dit.test=$(joined "${upgrade_tests[@]}")" -Pslow -Dtidemark.it.maxSeconds=0
}

stress_sweep() {
  local tests='io/tidemark/core/log/**/*Test,io/tidemark/core/checkpoint/*Test,io/tidemark/replication/**/*Test'
  # Models and the like are loops over seeds or faults already: one case stands for the others.
  tests+=',BallastTest,NewDirectoriesTest,CommandTargetTest,BrokerMetersTest,!FaultSweepTest,!PlantedFaultsTest,!ArchitectureTest'
  rm -rf "$root"/*/target/surefire-reports
  stress "$(joined "${swept_modules[@]}")" test "-Dtest=$tests" -Dtidemark.test.maxSeconds=0 \
    -Djunit.jupiter.extensions.autodetection.enabled=true -Dtidemark.model.cases=1 && sweep_totals
}

# sweep_totals: what each module has swept and left out; fails if one has swept nothing.
sweep_totals() {
  local module
  for module in "${swept_modules[@]}"; do
    cat "$root/$module"/target/surefire-reports/*-output.txt | awk -v module="$module" '
      /^not swept: / { print }
      /^swept: / { tests++; operations += $3; fences += $5 }
      END { printf "%s: %d tests, %d operations, %d fences\n", module, tests, operations, fences; exit !tests }' || return
  done
}
