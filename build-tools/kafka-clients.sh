# shellcheck shell=bash
# Sourced after build-tools/release.sh: provides the Kafka clients that kafka-tests runs, and the Kafka broker that it compares with.

: "${root:?}" "${cache:?}"
readonly kafka_versions=(3.9.1 4.4.0) kafkajs_version=2.2.4 old_client_version=2.8.2 serializers_version=1.10.1
# Debian's librdkafka has no share consumer. Confluent's npm package of the second version carries the source of the first.
readonly librdkafka_version=2.16.0 librdkafka_package_version=1.11.1
readonly required_node=26
readonly kafka_packages=(kcat python3-kafka python3-confluent-kafka python3-lz4 python3-snappy python3-xxhash python3-zstandard libfaketime
  libsasl2-modules-gssapi-mit python3-gssapi)

# Exports TIDEMARK_KAFKA_CLIENTS: a directory with the jars of each kafka-VERSION, the old client's in kafka-clients-VERSION, and kafkajs-VERSION.
# With -Pslow it also has kafka-apps-VERSION, which adds Streams and a logger, librdkafka-VERSION and schemaregistry-VERSION.
# Outside continuous integration, tests whose client is missing are skipped and counted so.
offer_kafka_clients() {
  local version complete=true
  for version in "${kafka_versions[@]}"; do
    cached "kafka-$version" download_kafka "$version" || complete=false
  done
  if [[ ${maven_options[*]:-} = *-P*slow* ]]; then
    cached "kafka-apps-${kafka_versions[-1]}" download_kafka "${kafka_versions[-1]}" -Papps || complete=false
  fi
  provide_other_clients || complete=false
  if [[ ${maven_options[*]:-} = *-P*slow* ]]; then
    cached "librdkafka-$librdkafka_version" build_librdkafka || say "MixedQueueIT needs librdkafka, whose build needs cc, make and zlib's headers"
    cached "schemaregistry-$serializers_version" download_npm "@confluentinc/schemaregistry@$serializers_version" || complete=false
  fi
  "$complete" && return 0
  [ -z "${CI:-}" ] || exit 69
  say "some tests with Kafka's clients are skipped"
}

# The part of that which tidemark-chaos --other-clients needs. Fails if something is missing.
provide_other_clients() {
  local complete=true
  export TIDEMARK_KAFKA_CLIENTS=$cache
  install_kafka_packages || complete=false
  { has_node && cached "kafkajs-$kafkajs_version" download_npm "kafkajs@$kafkajs_version"; } || complete=false
  cached "kafka-clients-$old_client_version" download_old_client || complete=false
  "$complete"
}

# Says what is missing, and fails, unless Node.js is new enough. Debian's is not.
has_node() {
  [[ $(node --version 2>/dev/null) =~ ^v([0-9]+) ]] && [ "${BASH_REMATCH[1]}" -ge "$required_node" ] && command -v npm >/dev/null && return 0
  say "the tests with kafkajs need Node.js $required_node or newer (node and npm on PATH)"
  return 1
}

# cached NAME COMMAND...: unless the cache has the directory NAME, fills it with COMMAND, whose last argument is a work directory.
cached() {
  local target=$cache/$1 log=$1.log work
  shift
  [ ! -d "$target" ] || return 0
  say "downloading ${target##*/}, once (log: target/$log)"
  mkdir -p "$cache" && work=$(mktemp -d "$target.XXXXXX") || return
  # Another clone may finish the same download meanwhile.
  (logged "$log" "$@" "$work") && mv -T "$work" "$target" 2>/dev/null
  rm -rf "$work"
  [ -d "$target" ]
}

# download_kafka VERSION [OPTION...] DIRECTORY
download_kafka() {
  mvn -B -ntp -f "$root/build-tools/kafka/pom.xml" dependency:copy-dependencies "-Dkafka.version=$1" "${@:2:$#-2}" "-DoutputDirectory=${!#}" 9<&-
}

download_old_client() {
  mvn -B -ntp -f "$root/build-tools/kafka/pom.xml" dependency:copy "-Dkafka.version=$old_client_version" \
    "-Dartifact=org.apache.kafka:kafka-clients:$old_client_version" "-DoutputDirectory=$1" 9<&-
}

# download_npm PACKAGE DIRECTORY
download_npm() {
  npm install --prefix "$2" --no-save --ignore-scripts --no-audit --no-fund "$1"
}

# Not optimized, since its test is shorter than its build.
build_librdkafka() (
  cd "$1" && npm pack --silent --ignore-scripts "@confluentinc/kafka-javascript@$librdkafka_package_version" &&
    tar -xzf ./*.tgz && cd package/deps/librdkafka &&
    ./configure --no-download --enable-zlib --disable-{optimization,debug-symbols,ssl,gssapi,curl,zstd,lz4-ext} &&
    make -C src -j "$(nproc)" librdkafka.so.1 && cp src/librdkafka.so.1 src/rdkafka.h "$1" && rm -r "${1:?}/package" "$1"/*.tgz
)

install_kafka_packages() {
  local package missing=()
  for package in "${kafka_packages[@]}"; do
    [ "$(dpkg-query -Wf '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
  done
  [ "${#missing[@]}" != 0 ] || return 0
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
    say "the tests with Kafka's clients need packages of Debian: sudo apt-get update && sudo apt-get install ${missing[*]}"
    return 1
  fi
  say "installing ${missing[*]}"
  (install_python_packages "${missing[@]}")
}
