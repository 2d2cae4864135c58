# shellcheck shell=bash
# Sourced after build-tools/kafka-clients.sh: provides S3Proxy, the S3 server of the tests of tiered storage.

: "${root:?}" "${cache:?}"
readonly s3proxy_version=4.1.0
readonly s3proxy_jar=$cache/s3proxy-$s3proxy_version/s3proxy-$s3proxy_version-jar-with-dependencies.jar

# Exports TIDEMARK_S3PROXY, the path of the jar, unless that names a file already. Fails if it could not be provided.
provide_s3proxy() {
  [ ! -f "${TIDEMARK_S3PROXY:-}" ] || return 0
  export TIDEMARK_S3PROXY=$s3proxy_jar
  cached "s3proxy-$s3proxy_version" download_s3proxy
}

# Outside continuous integration, tests that need it are skipped without it.
offer_s3proxy() {
  provide_s3proxy && return 0
  [ -z "${CI:-}" ] || exit 69
  say "the tests with S3Proxy are skipped"
}

download_s3proxy() {
  mvn -B -ntp -N -f "$root/pom.xml" dependency:copy "-Dartifact=org.gaul:s3proxy:$s3proxy_version:jar:jar-with-dependencies" \
    "-DoutputDirectory=$1" 9<&-
}
