#!/usr/bin/env bash
# archive-classes.sh [--server] [DIRECTORY]
# Makes the class-data archive that lets the command line start in half the time, for the Java that JAVA_HOME or PATH names;
# in lib/ unless a directory is named. An administrator who installs for others runs it once after unpacking and after each
# update of Java; otherwise the first command makes the archive in the background. Needs a Java runtime only.
#
# With --server it makes the archive of brokers and ZooKeeper instead, which they look for in lib/ and never make themselves.
# That runs a small cluster on loopback for some seconds.
#
# Each of its three runs of Java is killed after TIDEMARK_ARCHIVE_TIMEOUT seconds, by default 600.
set -euo pipefail
# shellcheck source=deploy/src/main/dist/libexec/launch.sh
. "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/launch.sh"

kind=cli
if [ "${1:-}" = --server ]; then
  kind=server
  shift
fi
[ "$kind" = server ] || class_path=$cli_class_path
find_java
place=${1:-$TIDEMARK_HOME/lib}
name=$(archive_name "$kind")
mkdir -p "$place"
# One at a time. A second command leaves its archive to the first; who asked for the servers' archive waits.
exec 9<"$place"
if command -v flock >/dev/null; then
  if [ "$kind" = server ]; then flock 9; else flock -n 9 || exit 0; fi
fi
if is_intact "$place/$name"; then exit 0; fi
if [ ! -w "$place" ]; then
  echo "${0##*/}: cannot write to $place: run this as a user who can" >&2
  exit 1
fi
rm -f "$place/$name"

fresh=$place/$name.$$
work=$(mktemp -d)
trap 'rm -rf "$fresh" "$work"' EXIT
# Java ends by itself on Ctrl-C, which would pass for a failure.
trap 'exit 130' INT
# A Java that hangs would keep the lock for ever. Without --foreground it would not get Ctrl-C.
limit=${TIDEMARK_ARCHIVE_TIMEOUT:-600}
java_wrapper=(timeout --foreground --signal=KILL "$limit")

# run MAIN_CLASS ARGUMENT JVM_FLAGS...: as the processes run that will use the archive.
run() (
  if [ "$kind" = cli ]; then launch_cli_main "$1" "${@:3}" -- ${2:+"$2"}; fi
  archive_flags=("${@:3}")
  TIDEMARK_LOG_DIR=$work TIDEMARK_HEAP_OPTS='' TIDEMARK_OPTS='' launch_server_main training -Xmx1g "$1" ${2:+"$2"}
)

# A JVM trusts the archive's contents, and a short one would end it: so it is read in full once, and fsynced.
make_archive() {
  local tool=io.tidemark.cli.Tidemark
  if [ "$kind" = server ]; then
    run io.tidemark.testkit.ServerTraining '' -XX:AOTMode=record "-XX:AOTConfiguration=$work/aot" &&
      run "$tool" '' -XX:AOTMode=create "-XX:AOTConfiguration=$work/aot" "-XX:AOTCache=$fresh" &&
      run "$tool" --version "-XX:AOTCache=$fresh" -XX:AOTMode=on -XX:+VerifySharedSpaces
  else
    # A static archive in two steps, for a dynamic one takes no classes of the age of picocli's.
    run io.tidemark.cli.start.ArchiveTraining '' -XX:TieredStopAtLevel=1 "-XX:DumpLoadedClassList=$work/classes" &&
      run "$tool" '' -Xshare:dump "-XX:SharedClassListFile=$work/classes" "-XX:SharedArchiveFile=$fresh" &&
      run "$tool" --version "-XX:SharedArchiveFile=$fresh" -Xshare:on -XX:+VerifySharedSpaces
  fi && sync "$fresh"
}

status=0
make_archive </dev/null >/dev/null 2>&1 || status=$?
if [ "$status" != 0 ]; then
  [ "$status" != 137 ] || echo "${0##*/}: Java was killed; its time limit is $limit s (TIDEMARK_ARCHIVE_TIMEOUT)" >&2
  # No command tries again for these jars and this Java.
  : >"$place/$name.failed"
  echo "${0##*/}: $java could not create a class-data archive; Tidemark works without it, and starts more slowly" >&2
  exit 1
fi
cksum <"$fresh" >"$place/$name.sum"
sync "$place/$name.sum"
mv -f "$fresh" "$place/$name"
# Those of earlier jars and other versions of Java; a few stay, for who changes between them.
find "$place" -maxdepth 1 \( -name "$kind-*.jsa*" -o -name "$kind-*.aot*" \) ! -name '*.sum' -printf '%T@ %p\n' |
  sort -rn | tail -n +4 | cut -d ' ' -f 2- | while IFS= read -r old; do rm -f "$old" "$old.sum"; done
