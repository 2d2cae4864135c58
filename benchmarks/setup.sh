# shellcheck shell=bash
# Sourced by the commands of this directory, with $root set to the repository: builds the distribution and the benchmarks where
# they are older than their sources, and resolves Kafka.

# shellcheck source=build-tools/setup.sh
. "${root:?}/build-tools/setup.sh"

readonly peer=$root/benchmarks/kafka-peer
readonly simple_logging=(-Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider -Dorg.slf4j.simpleLogger.defaultLogLevel=error)
# The command, if any, through which run_beside_kafka starts Java.
java_prefix=()

benchmarks_jar() { printf '%s/benchmarks/target/benchmarks-%s.jar' "$root" "$(version)"; }

benchmarks_are_current() {
  [ -e "$(benchmarks_jar)" ] && [ -d "$root/benchmarks/target/jmh-lib" ] && is_built benchmarks
}

prepare_benchmarks() {
  if ! benchmarks_are_current; then
    lock_builds
    benchmarks_are_current || build_beside_distribution benchmarks
    unlock_builds
  fi
  find_jdk || { say "found no JDK $required_java"; exit 69; }
}

# Writes Kafka's class path to peer/target/classpath.txt, once.
resolve_peer() {
  local file=$peer/target/classpath.txt
  [ -s "$file" ] && [ ! "$peer/pom.xml" -nt "$file" ] && return 0
  say "resolving Kafka's libraries"
  mkdir -p "$peer/target"
  (cd "$peer" && timeout 900 mvn -B -ntp -q dependency:build-classpath "-Dmdep.outputFile=$file.tmp" </dev/null >&2) || {
    say "Maven could not resolve $peer/pom.xml"
    exit 69
  }
  mv "$file.tmp" "$file"
}

# option NAME WORD...: prints the value of that option; nothing if it is not there.
option() {
  local name=$1 words=("${@:2}") i
  for ((i = 0; i < ${#words[@]}; i++)); do
    case ${words[i]} in
      "$name") printf '%s' "${words[i + 1]:-}" ;;
      "$name"=*) printf '%s' "${words[i]#*=}" ;;
    esac
  done
}

dir_option() { option --dir "$@"; }

# copy_app APP: puts a copy of the distribution and the benchmarks there, so that a build in this directory does not change what is measured.
copy_app() {
  rm -rf "$1"
  mkdir -p "$1"
  cp -a "$(distribution)" "$1/tidemark"
  cp -a "$root/benchmarks/target/jmh-lib" "$1/jmh-lib"
  cp "$(benchmarks_jar)" "$1/benchmarks.jar"
}

# run_copy CLASS FLAG... -- WORD...: runs a measurement from a copy in its own --dir, which goes at the end. With kafka=yes Kafka is on its class path.
run_copy() {
  local class=$1 flags=() dir path
  shift
  while [ "$1" != -- ]; do
    flags+=("$1")
    shift
  done
  shift
  prepare_benchmarks
  dir=$(dir_option "$@")
  path="$(benchmarks_jar):$root/benchmarks/target/jmh-lib/*:$(distribution)/lib/*"
  if [ -n "$dir" ]; then
    mkdir -p "$dir"
    app=$(mktemp -d "$(cd "$dir" && pwd)/app-XXXXXX")
    trap 'rm -rf "$app"' EXIT
    copy_app "$app"
    path="$app/benchmarks.jar:$app/jmh-lib/*:$app/tidemark/lib/*"
    if [ "${kafka:-}" = yes ]; then
      resolve_peer
      path+=":$(cat "$peer/target/classpath.txt")"
    fi
  fi
  "$JAVA_HOME/bin/java" "${flags[@]}" "${simple_logging[@]}" -cp "$path" "$class" "$@" </dev/null &
  await_child $!
}

# run_beside_kafka CLASS HEAP WORD...: as run_copy, for a measurement that starts clusters of both systems and uses Kafka's client.
run_beside_kafka() {
  local class=$1 heap=$2 peer_version=4.4.0 jars dir jar dist
  shift 2
  # shellcheck source=build-tools/release.sh
  . "$root/build-tools/release.sh"
  # shellcheck source=build-tools/kafka-clients.sh
  . "$root/build-tools/kafka-clients.sh"
  prepare_benchmarks
  cached "kafka-$peer_version" download_kafka "$peer_version" || exit 69
  jars=${cache:?}/kafka-$peer_version dir=$(dir_option "$@") jar=$(benchmarks_jar) dist=$(distribution)
  if [ -n "$dir" ]; then
    mkdir -p "$dir"
    app=$(mktemp -d "$(cd "$dir" && pwd)/app-XXXXXX")
    trap 'rm -rf "$app"' EXIT
    copy_app "$app"
    dist=$app/tidemark jar=$app/benchmarks.jar
  fi
  ${java_prefix[@]+"${java_prefix[@]}"} "$JAVA_HOME/bin/java" "-Xmx$heap" -XX:+UseSerialGC "${simple_logging[@]}" -Dslf4j.internal.verbosity=WARN \
    -cp "$jar:$dist/lib/*:$jars/kafka-clients-$peer_version.jar" "$class" \
    --distribution "$dist" --kafka-jars "$jars" "$@" </dev/null &
  await_child $!
}

# await_child PID: waits for it, hands signals on, and returns its status.
await_child() {
  local child=$1 status=0
  trap 'kill -TERM "$child" 2>/dev/null' INT TERM
  wait "$child" || status=$?
  while kill -0 "$child" 2>/dev/null; do
    wait "$child" || status=$?
  done
  return "$status"
}
