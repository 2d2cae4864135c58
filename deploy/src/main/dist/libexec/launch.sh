# shellcheck shell=bash
# Sourced by the commands in bin/: finds Java 25 or newer and starts a main class in this process.
#
#   JAVA_HOME           the Java to use; else the one on PATH
#   TIDEMARK_HEAP_OPTS  heap flags instead of the command's own, such as "-Xms4g -Xmx4g"
#   TIDEMARK_OPTS       further JVM flags; they come last and win, except a java.io.tmpdir that cannot be used
#   TIDEMARK_LOG_DIR    where a server process writes its log files; else logs/ beside bin/
#   TIDEMARK_ARCHIVE    "off": neither use nor make a class-data archive

TIDEMARK_HOME=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
export TIDEMARK_HOME
# The file in conf/ by which a server process logs.
logging=logback-server.xml
class_path="$TIDEMARK_HOME/lib/*"
# Only the command line gets the libraries for schemas.
cli_class_path="$class_path:$TIDEMARK_HOME/lib/cli/*"
# A command that runs Java, such as timeout with its options.
java_wrapper=()

# shellcheck source=deploy/src/main/dist/libexec/jvm-flags.sh
. "$TIDEMARK_HOME/libexec/jvm-flags.sh"

# Sets java to a Java that is new enough, or says what is missing and ends the command with 69.
find_java() {
  local version
  if [ -n "${JAVA_HOME:-}" ]; then
    java=$JAVA_HOME/bin/java
  else
    java=$(command -v java || true)
  fi
  if [ ! -x "$java" ]; then
    echo "${0##*/}: found no java${JAVA_HOME:+ in JAVA_HOME=$JAVA_HOME}: install a Java 25 runtime (Debian 13: openjdk-25-jre-headless) or set JAVA_HOME" >&2
    exit 69
  fi
  java=$(readlink -f "$java")
  release=${java%/bin/java}/release
  version=$(java_version "$java")
  if [ "${version:=25}" -lt 25 ]; then
    echo "${0##*/}: needs Java 25 or newer, and $java is Java $version: set JAVA_HOME" >&2
    exit 69
  fi
}

# Java decodes arguments and encodes file names by the locale, and no flag changes that: under C or POSIX, or a locale that is
# not installed, it loses every character outside ASCII.
use_utf8_locale() {
  if [ "$(env LC_ALL=C.UTF-8 locale charmap 2>/dev/null)" = UTF-8 ]; then export LC_ALL=C.UTF-8; fi
}

# launch DEFAULT_HEAP MAIN_CLASS JVM_FLAGS... -- ARGUMENTS...
# After find_java. The flags in the environment are lists of words, which is why they stand unquoted.
launch() {
  local heap=$1 main=$2
  shift 2
  local flags=()
  [ ! -r "$TIDEMARK_HOME/VERSION" ] || flags=("-Dtidemark.build.version=$(<"$TIDEMARK_HOME/VERSION")")
  while [ "$1" != -- ]; do
    flags+=("$1")
    shift
  done
  shift
  find_tmpdir_flags
  # shellcheck disable=SC2086
  exec "${java_wrapper[@]}" "$java" ${TIDEMARK_HEAP_OPTS:-$heap} "${access_flags[@]}" "${safety_flags[@]}" "${flags[@]}" -Dfile.encoding=UTF-8 \
    "-Dtidemark.home=$TIDEMARK_HOME" ${TIDEMARK_OPTS:-} "${tmpdir_flags[@]}" -cp "$class_path" "$main" "$@"
}

# CRC32C uses the processor's instruction only where the optimising compiler has compiled it, and it is called just once for
# each batch: by the usual thresholds that would take a minute.
early_crc=(-XX:CompileCommand=quiet '-XX:CompileCommand=CompileThresholdScaling,java.util.zip.CRC32C::update,0.01')

# docs/decisions/0003-processes.md has the reasons and the measurements.
server_tuning=(
  -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent
  -XX:+UnlockExperimentalVMOptions -XX:G1MaxNewSizePercent=15 -XX:MetaspaceSize=96m
  -XX:MaxInlineLevel=3 -XX:FreqInlineSize=50 -XX:InlineSmallCode=400 "${early_crc[@]}"
  -XX:+PerfDisableSharedMem -Xlog:async -Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled
)

# launch_server NAME DEFAULT_HEAP MAIN_CLASS ARGUMENTS...
# NAME names the log files. A process that is out of memory ends with status 1, for 3 says that storage failed; it leaves
# one heap dump, and never a second beside the first.
launch_server() {
  find_java
  find_server_archive
  launch_server_main "$@"
}

# The same after find_java, with the flags in archive_flags.
launch_server_main() {
  local name=$1 heap=$2 main=$3 logs=${TIDEMARK_LOG_DIR:-$TIDEMARK_HOME/logs}
  shift 3
  # A locale that works stays, because the names of existing data directories are in its charset.
  case $(locale charmap 2>&1) in *ANSI_X3.4* | *locale:*) use_utf8_locale ;; esac
  mkdir -p "$logs"
  launch "$heap" "$main" "${server_tuning[@]}" "${archive_flags[@]}" \
    -XX:+CrashOnOutOfMemoryError -XX:-CreateCoredumpOnCrash -XX:+HeapDumpOnOutOfMemoryError \
    "-XX:HeapDumpPath=$logs/$name.hprof" "-XX:ErrorFile=$logs/$name-hs_err.log" \
    "-Xlog:gc*:file=$logs/$name-gc.log:time,tags:filecount=10,filesize=10M" \
    -Dslf4j.provider=ch.qos.logback.classic.spi.LogbackServiceProvider -Dslf4j.internal.verbosity=WARN \
    "-Dlogback.configurationFile=$TIDEMARK_HOME/conf/$logging" \
    "-Dtidemark.log.dir=$logs" "-Dtidemark.log.name=$name" \
    -- "$@"
}

# launch_cli JVM_FLAGS... -- ARGUMENTS...
launch_cli() {
  find_java
  find_archive
  class_path=$cli_class_path
  launch_cli_main io.tidemark.cli.Tidemark ${archive_flag:+"$archive_flag"} "$@"
}

# launch_cli_main MAIN_CLASS JVM_FLAGS... -- ARGUMENTS...
# After find_java. A property tells which streams are terminals, for Java does not know. The JVM's own warnings would go to
# standard output, where data is, so they are off. So are its errors about an archive that is stale or was made with other
# flags, since the command runs all the same.
launch_cli_main() {
  local main=$1 terminals='' fd
  shift
  for fd in 0 1 2; do
    if [ -t "$fd" ]; then terminals+=$fd; fi
  done
  use_utf8_locale
  launch -Xmx512m "$main" -XX:+UseSerialGC -XX:-UsePerfData -Xshare:auto -Xlog:disable '-Xlog:all=error,cds*=off,aot*=off:stderr' \
    -Dio.grpc.netty.shaded.io.netty.jfr.enabled=false \
    -Dslf4j.provider=org.slf4j.simple.SimpleServiceProvider -Dslf4j.internal.verbosity=WARN \
    -Dorg.slf4j.simpleLogger.defaultLogLevel=error -Dorg.slf4j.simpleLogger.log.io.tidemark=warn \
    -Dorg.slf4j.simpleLogger.log.org.apache.zookeeper.ClientCnxnSocketNetty=off -Dorg.slf4j.simpleLogger.showThreadName=false \
    "-Dtidemark.terminals=$terminals" "$@"
}

# archive_name cli|server: prints the name of the class-data archive for these jars and this Java. After find_java.
# The servers have an ahead-of-time cache, which also holds linked classes and method profiles.
# All builds give their jars the same time, so the JVM would take a changed jar of the same size for the old one: the contents
# of our own count too.
archive_name() {
  local key suffix=jsa
  if [ "$1" = server ]; then suffix=aot; fi
  key=$({
    stat -L -c '%n %s %Y' "$java" "$TIDEMARK_HOME"/lib/{,cli/}*.jar || true
    cksum "$TIDEMARK_HOME"/lib/tidemark-*.jar || true
    cat "$release" || true
  } 2>/dev/null | cksum)
  printf '%s-%s.%s\n' "$1" "${key%% *}" "$suffix"
}

# is_intact ARCHIVE: whether it has the checksum and the size that ARCHIVE.sum holds. A damaged archive crashes the JVM.
is_intact() {
  [ -r "$1" ] && [ -r "$1.sum" ] && [ "$(cksum <"$1")" = "$(<"$1.sum")" ]
}

# is_whole ARCHIVE: compares the size only, because reading the archive can take a command as long as the archive saves.
is_whole() {
  [ -r "$1" ] && [ -r "$1.sum" ] && [[ $(<"$1.sum") = *" $(stat -L -c %s "$1" 2>/dev/null)" ]]
}

# Sets archive_flags for a server process; empty unless archive-classes.sh --server has run. A JVM that cannot use the archive
# starts without it.
find_server_archive() {
  local archive
  archive_flags=()
  [ "${TIDEMARK_ARCHIVE:-}" != off ] || return 0
  archive=$TIDEMARK_HOME/lib/$(archive_name server)
  [ -r "$archive" ] || return 0
  if ! is_intact "$archive"; then
    echo "${0##*/}: $archive is damaged and is not used: run libexec/archive-classes.sh --server" >&2
    return 0
  fi
  archive_flags=("-XX:AOTCache=$archive" '-Xlog:aot*=off')
}

# Sets archive_flag to the JVM flag for the class-data archive, which halves the start of the command line; empty if there
# is none. The archive stands beside the jars if they are the user's to change or an administrator has put it there; else in
# the user's cache, where only the user's own counts. Without one the command starts all the same, and one is made in the
# background for the next. Nothing here may fail a command.
find_archive() {
  local name place
  archive_flag=
  [ "${TIDEMARK_ARCHIVE:-}" != off ] || return 0
  name=$(archive_name cli)
  place=$TIDEMARK_HOME/lib
  if [ ! -w "$place" ] && ! is_whole "$place/$name"; then
    place=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/tidemark
    [ ! -e "$place" ] || [ -O "$place" ] || return 0
  fi
  if is_whole "$place/$name"; then
    archive_flag=-XX:SharedArchiveFile=$place/$name
  elif [ ! -e "$place/$name.failed" ]; then
    (nice -n 19 bash "$TIDEMARK_HOME/libexec/archive-classes.sh" "$place" </dev/null >/dev/null 2>&1 &)
  fi
}
