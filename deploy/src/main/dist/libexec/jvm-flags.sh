# shellcheck shell=bash disable=SC2034
# The JVM flags that all processes share, and those that depend on the host: on its memory, and on how its temporary directory is mounted.

# java_version JAVA: prints the major version, or nothing. The release file has it without the cost of starting a JVM;
# a wrapper script, as version managers install, has no such file.
java_version() {
  local release=${1%/bin/java}/release
  if [ -r "$release" ]; then
    sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$release"
  else
    { "$1" -version 2>&1 || true; } | sed -n 's/^[a-z]* version "\([0-9]*\).*/\1/p'
  fi
}

# The codecs and Netty load native code, and protobuf and Netty use sun.misc.Unsafe. Java warns of each unless it is allowed.
access_flags=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)

# Until the JDK's updates of November 2026, malformed text can make the compiled Base64 decoder write past its array
# (CVE-2026-114938). Our own code checks text first; this flag covers libraries. HotSpot knows it on every architecture.
safety_flags=(-XX:-UseBASE64Intrinsics)

# memory_mib JAVA: prints the memory of the machine or the container as that Java sees it, or nothing. It is the size of a
# heap that may take all. Of the user's flags only those about detection are passed on: an agent must not start twice.
memory_mib() {
  local word detection=()
  for word in ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${TIDEMARK_OPTS:-} ${_JAVA_OPTIONS:-}; do
    case $word in -XX:MaxRAM=* | -XX:[+-]UseContainerSupport) detection+=("$word") ;; esac
  done
  if [[ $(env -u JAVA_TOOL_OPTIONS -u JDK_JAVA_OPTIONS -u _JAVA_OPTIONS "$1" "${detection[@]}" -Xint -Xms8m -XX:+UseSerialGC \
    -XX:-UsePerfData -XX:MaxRAMPercentage=100 -XX:MinRAMPercentage=100 -XX:+PrintCommandLineFlags -version 2>/dev/null) =~ -XX:MaxHeapSize=([0-9]+) ]]; then
    echo $((BASH_REMATCH[1] >> 20))
  fi
}

# can_execute_in DIRECTORY: whether a file can be written there and then executed, which noexec denies to root too.
can_execute_in() {
  local probe status=1
  probe=$(mktemp "$1/.tidemark-XXXXXX" 2>/dev/null) || return 1
  if echo >"$probe" && chmod u+x "$probe" && [ -x "$probe" ]; then status=0; fi 2>/dev/null
  rm -f "$probe"
  return "$status"
}

# Sets tmpdir_flags. Native libraries are unpacked into java.io.tmpdir and loaded from there. If that directory is missing,
# read-only, full or noexec, the first usable one of the others replaces it. CACHE_DIRECTORY is systemd's.
find_tmpdir_flags() {
  local wanted=/tmp cache=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/tidemark word place
  tmpdir_flags=()
  for word in ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${TIDEMARK_OPTS:-}; do
    if [[ $word = -Djava.io.tmpdir=* ]]; then wanted=${word#*=}; fi
  done
  if can_execute_in "$wanted"; then return 0; fi
  for place in "${CACHE_DIRECTORY:-}" "${TMPDIR:-}" /tmp /var/tmp "${XDG_RUNTIME_DIR:-}" "$cache" "${TIDEMARK_LOG_DIR:-}"; do
    if [ "$place" = "$cache" ]; then
      # Under sudo HOME may be another user's, who could replace a library before it is loaded.
      { [ -O "${cache%/*/*}" ] && mkdir -p "$cache" && [ -O "$cache" ]; } 2>/dev/null || continue
    fi
    if [ -n "$place" ] && can_execute_in "$place"; then
      tmpdir_flags=("-Djava.io.tmpdir=$place")
      return 0
    fi
  done
}
