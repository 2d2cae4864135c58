# shellcheck shell=bash
# Sourced by ./tidemark and ./test, with $root set to the repository: finds or installs what a build needs, and builds.
# Everything said here goes to stderr; stdout belongs to the command that the user asked for.

: "${root:?}"
readonly required_java=25 required_maven=3.10
# Downloaded where the system's Maven is older, as Debian's is.
readonly maven_version=3.10.3 maven_sha256=b1700e1b386c37af31b844749c33b478b7074646af6bd7f399eede47538176a1
readonly cache=${XDG_CACHE_HOME:-${HOME:-$root/target}/.cache}/tidemark-build

# Options for Maven's JVM, beside those of .mvn/jvm.config. It would verify the classes of every plugin, and those of Error Prone anew for
# each module.
huge_pages=''
if grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then huge_pages=-XX:+UseTransparentHugePages; fi
maven_jvm="-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote $huge_pages"

say() { printf 'tidemark: %s\n' "$*" >&2; }

# java_major HOME: prints the major version of the JDK in HOME; nothing if there is none.
java_major() {
  [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || return 0
  sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release"
}

# Sets JAVA_HOME to a JDK that is new enough; fails if there is none.
find_jdk() {
  local home javac major
  javac=$(command -v javac || true)
  for home in "${JAVA_HOME:-}" "${javac:+$(dirname "$(dirname "$(readlink -f "$javac")")")}" /usr/lib/jvm/*; do
    [ -n "$home" ] || continue
    major=$(java_major "$home")
    if [ "${major:-0}" -ge "$required_java" ]; then
      export JAVA_HOME=$home
      return 0
    fi
  done
  return 1
}

# Whether the mvn on PATH is new enough. After find_jdk.
is_maven_current() {
  local found
  found=$(mvn -B --version 2>/dev/null </dev/null | sed -n 's/^[^ ]*Apache Maven \([0-9.]*\).*/\1/p')
  printf '%s\n' "$required_maven" "$found" | sort -CV
}

# Ends the script with 69 unless a JDK and Maven are there or can be installed.
require_tools() {
  local own=$cache/maven-$maven_version
  { find_jdk && command -v mvn >/dev/null; } || install_tools
  ! is_maven_current || return 0
  if [ ! -d "$own" ]; then
    say "the Maven on PATH is older than $required_maven: downloading $maven_version into $cache, once"
    logged maven.log download_maven "$own"
  fi
  PATH=$own/bin:$PATH
}

install_tools() {
  local jdk=openjdk-$required_java-jdk-headless packages=()
  local needs="needs a JDK $required_java or newer (javac on PATH, or JAVA_HOME) and Maven (mvn on PATH)"
  find_jdk || packages+=("$jdk")
  command -v mvn >/dev/null || packages+=(maven)
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
    say "$needs: install them and try again. On Debian 13:"
    say "  sudo apt-get update && sudo apt-get install ${packages[*]}"
    exit 69
  fi
  export DEBIAN_FRONTEND=noninteractive
  say "no JDK $required_java or Maven found: running apt-get update"
  logged apt.log apt-get update -q
  if ! find_jdk && ! apt-cache show "$jdk" >/dev/null 2>&1; then
    say "$needs. This system has no package $jdk, which came with Debian 13: install another JDK $required_java and try again"
    exit 69
  fi
  # Java trusts the system's certificates through this package.
  packages+=(ca-certificates-java)
  say "installing ${packages[*]} (about 300 MB on a bare system)"
  logged apt.log apt-get install -yq --no-install-recommends "${packages[@]}"
  find_jdk || { say "installed the packages but still found no JDK $required_java"; exit 69; }
}

# download_maven DIRECTORY: with the older Maven, so that the user's mirrors and proxies apply.
download_maven() (
  mkdir -p "$cache" && unpacked=$(mktemp -d "$1.XXXXXX") || exit
  trap 'rm -rf "$unpacked"' EXIT
  archive=apache-maven-$maven_version-bin.tar.gz
  cd "$unpacked" && mvn -B -ntp org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy -DoutputDirectory=. \
    "-Dartifact=org.apache.maven:apache-maven:$maven_version:tar.gz:bin" 9<&- &&
    sha256sum --check <<<"$maven_sha256  $archive" && tar -xzf "$archive" || exit
  # Another clone may have finished the same download meanwhile.
  mv -T "apache-maven-$maven_version" "$1" || [ -d "$1" ]
)

readonly python_example=$root/examples/python

# Installs what the test of the Python example needs, if it can; never ends the script. That test is skipped if something is missing.
offer_python_packages() {
  bash "$python_example/make_stubs.sh" --check 2>/dev/null && return 0
  local packages skipped="the test of the Python example is skipped, and counted so"
  mapfile -t packages <"$python_example/apt-packages"
  if ! command -v apt-get >/dev/null; then
    say "$skipped: it needs the packages of Debian or Ubuntu named ${packages[*]}"
  elif [ "$(id -u)" != 0 ]; then
    say "$skipped; to run it: sudo apt-get update && sudo apt-get install ${packages[*]}"
  else
    say "installing ${packages[*]} for the Python example's test (about 20 MB)"
    if ! (install_python_packages "${packages[@]}") || ! bash "$python_example/make_stubs.sh" --check; then
      say "$skipped: its packages could not be installed"
    fi
  fi
}

# Installs the shells whose completion is tested, if it can; never ends the script. Outside CI, a missing shell's test is skipped.
offer_shells() {
  ! { command -v zsh && command -v fish; } >/dev/null || return 0
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null || ! (install_python_packages zsh fish); then
    say "the tests of completion need zsh and fish: sudo apt-get update && sudo apt-get install zsh fish"
  fi
}

# Installs the browser in which the console is tested, if it can; never ends the script. Outside CI, its tests are skipped without it.
offer_browser() {
  ! { command -v chromium && command -v chromedriver; } >/dev/null || return 0
  if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
    say "installing chromium and chromium-driver for the console's tests"
    ! (install_python_packages chromium chromium-driver) || return 0
  fi
  say "the console's tests in a browser need Debian's Chromium: sudo apt-get update && sudo apt-get install chromium chromium-driver"
}

# Without a network it gives up after a while.
install_python_packages() {
  export DEBIAN_FRONTEND=noninteractive
  local apt=(timeout 300 apt-get -q -o Acquire::Retries=0 -o Acquire::http::Timeout=20 -o Acquire::https::Timeout=20)
  logged apt-python.log "${apt[@]}" update
  logged apt-python.log "${apt[@]}" install -y --no-install-recommends "$@"
}

# logged FILE COMMAND...: runs the command with its output in target/FILE, and ends the script with 70 if it fails.
logged() {
  local log=$root/target/$1
  shift
  mkdir -p "$root/target"
  "$@" >"$log" 2>&1 </dev/null && return 0
  tail -n 20 "$log" >&2
  say "failed: $*; the whole log is in ${log#"$root"/}"
  exit 70
}

version() { sed -n 's:.*<version>\(.*\)</version>.*:\1:p;T;q' "$root/pom.xml"; }

distribution() { printf '%s/deploy/target/tidemark-%s' "$root" "$(version)"; }

readonly stamp=$root/deploy/target/built.stamp

# Whether the distribution stands and nothing that goes into it is newer.
is_current() {
  [ -e "$stamp" ] && [ -x "$(distribution)/bin/tidemark" ] &&
    [ -z "$(find "$root"/pom.xml "$root"/VERSION "$root"/*/pom.xml "$root"/*/src/main \
      \( -path "$root/system-tests/*" -o -path "$root/kafka-tests/*" -o -path "$root/benchmarks/*" \) -prune -o -newer "$stamp" -print -quit)" ] &&
    [ -z "$(find "$root/deploy/ansible" -type f ! -path '*/__pycache__/*' -newer "$stamp" -print -quit)" ]
}

# Builds run one at a time, for they share the target folders: the lock is held until unlock_builds or the script's end.
lock_builds() {
  exec 9<"$root/pom.xml"
  if ! flock -n 9; then
    say "waiting for another build in this directory to finish"
    flock 9
  fi
}

unlock_builds() { exec 9<&-; }

# mark_built TIME: TIME is when the build began, so that what was edited meanwhile is built next time.
mark_built() { touch -d "@$1" "$stamp"; }

now() { date +%s.%N; }

# build_distribution [MODULES [OPTION...]]: builds the distribution, or the modules named (deploy among them), without tests and checks. The old one is removed first: a process that still runs from it keeps
# the files that it has open, where overwriting them would break it.
build_distribution() {
  local began started=$SECONDS
  began=$(now)
  announce_downloads
  say "building the distribution (log: target/build.log)"
  rm -rf "$(distribution)" "$stamp"
  build_with_progress "${1:-deploy}" "${@:2}"
  archive_classes
  mark_built "$began"
  say "built in $((SECONDS - started)) s"
}

# is_built MODULE: whether the distribution is current, and the module was built since it and since its own sources changed.
is_built() {
  local built=$root/$1/target/built.stamp
  is_current && [ -e "$built" ] && [ -z "$(find "$stamp" "$root/$1/pom.xml" "$root/$1/src/main" -newer "$built" -print -quit)" ]
}

# build_beside_distribution MODULE [OPTION...]: builds a module that does not need the distribution to compile. That is built too only if it is out of date.
build_beside_distribution() {
  local began
  require_tools
  began=$(now)
  if is_current; then
    say "building $1 (log: target/build.log)"
    build_with_progress "$@"
  else
    build_distribution "deploy,$1" "${@:2}"
    began=$(date -r "$stamp" +%s.%N)
  fi
  touch -d "@$began" "$root/$1/target/built.stamp"
}

# system_tests_are_current PROGRAM: whether the classes of the simulator (sim) or the chaos harness (chaos) stand, with what they run on,
# and nothing that goes into them is newer.
system_tests_are_current() {
  local module=$root/system-tests
  is_current && [ -e "$module/target/$1.stamp" ] && [ -e "$module/target/classes/io/tidemark/sim/cli/SimMain.class" ] &&
    [ -z "$(find "$stamp" "$module/pom.xml" "$module/src/main" -newer "$module/target/$1.stamp" -print -quit)" ]
}

# require_system_tests [PROGRAM]: builds them unless they do. Only the chaos harness, the default, needs libraries beside the distribution's.
require_system_tests() {
  local program=${1:-chaos} target=$root/system-tests/target phase=package
  if system_tests_are_current "$program"; then return; fi
  [ "$program" = chaos ] || phase=none
  lock_builds
  if ! system_tests_are_current "$program"; then
    build_beside_distribution system-tests "-Dtidemark.chaos.phase=$phase"
    touch -r "$target/built.stamp" "$target/sim.stamp" "$target/$program.stamp"
  fi
  unlock_builds
}

# Lets the command line start in half the time; it works without.
archive_classes() {
  say "  creating the class-data archive for the command line"
  find_jdk || true
  bash "$(distribution)/libexec/archive-classes.sh" 9<&- || say "  could not create it; the command line will start more slowly"
}

# build_with_progress MODULES [OPTION...]: says how far the build is, and ends the script with 70 if it fails.
build_with_progress() {
  local log=$root/target/build.log
  mkdir -p "$root/target"
  if ! quick_build "$@" 2>&1 | tee "$log" | show_progress; then
    grep -m 20 '^\[ERROR\]' "$log" >&2 || tail -n 20 "$log" >&2
    say "the build failed; the whole log is in target/build.log"
    exit 70
  fi
}

# Maven and what it starts do not inherit the lock, lest a process that outlives the build keep it.
quick_build() {
  cd "$root" && MAVEN_OPTS="$maven_jvm ${MAVEN_OPTS:-}" mvn -B -T 2 -pl "$1" -am package -Pno-static-checks -Dtidemark.main.only \
    -Denforcer.skip=true -Dtidemark.skip.tarball=true "${@:2}" </dev/null 9<&-
}

# Reads Maven's output. Names each module when it begins, and sums up the downloads every five seconds while they go on.
show_progress() {
  local line files=0 bytes=0 started=$SECONDS said=$SECONDS
  local module='^\[INFO\] Building ([^ ]+) .*\[([0-9]+)/([0-9]+)\]$' download='Downloaded from .* \(([0-9]+)(\.([0-9]))? (B|kB|MB)[ )]'
  local -A sizes=([B]=1 [kB]=1000 [MB]=1000000)
  while IFS= read -r line; do
    if [[ $line =~ $module ]]; then
      say "  $((SECONDS - started)) s: module ${BASH_REMATCH[2]} of ${BASH_REMATCH[3]}, ${BASH_REMATCH[1]}"
    elif [[ $line =~ $download ]]; then
      files=$((files + 1))
      bytes=$((bytes + (BASH_REMATCH[1] * 10 + ${BASH_REMATCH[3]:-0}) * ${sizes[${BASH_REMATCH[4]}]} / 10))
      if [ $((SECONDS - said)) -ge 5 ]; then
        said=$SECONDS
        say "  $((SECONDS - started)) s: downloading, $files files and $((bytes / 1000000)) MB so far"
      fi
    fi
  done
  [ "$files" = 0 ] || say "  $((SECONDS - started)) s: downloaded $files files, $((bytes / 1000000)) MB"
}

announce_downloads() {
  [ -d "${HOME:-}/.m2/repository" ] || say "the first build downloads Maven's plugins and the libraries, into ~/.m2"
}
