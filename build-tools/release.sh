# shellcheck shell=bash
# Sourced with $root set to the repository, after build-tools/setup.sh: provides the released versions, which the compatibility tests
# compare with, and buf. They are kept in the user's cache, because none of them changes.

: "${root:?}" "${cache:?}"
# Oldest first. Release.java of system-tests names the same commits.
readonly release_commits=(1dc6bbf1 0082c5d4 3f3b5f43) buf_version=1.76.0

# Exports TIDEMARK_RELEASES: a directory with a release-COMMIT for each release. Fails if one could not be provided.
provide_releases() {
  local commit status=0
  export TIDEMARK_RELEASES=$cache
  for commit in "${release_commits[@]}"; do
    provide_release "$commit" || status=1
  done
  return "$status"
}

# provide_release COMMIT: fills $cache/release-COMMIT with its sources, and its distribution in dist/. Fails if this clone lacks the commit.
provide_release() {
  local release=$cache/release-$1 work
  [ ! -d "$release" ] || return 0
  if ! git -C "$root" cat-file -e "$1^{commit}" 2>/dev/null; then
    say "the release $1 is not in this clone: try git fetch --unshallow"
    return 1
  fi
  say "building the release $1, once (log: target/release-$1.log)"
  mkdir -p "$cache" && work=$(mktemp -d "$release.XXXXXX") || return
  if ! (logged "release-$1.log" build_release "$1" "$work"); then
    rm -rf "$work"
    return 1
  fi
  # Another clone may have finished the same build meanwhile.
  mv -T "$work" "$release" 2>/dev/null || rm -rf "$work"
}

# build_release COMMIT DIRECTORY. The profile library compiles with plain javac; the first release lacks it, and only turns the checks off.
# Releases after the third have the file VERSION. Their sources come without git here, so the build is told that it is that release.
build_release() (
  git -C "$root" archive "$1" | tar -x -C "$2" && cd "$2" || exit
  [ ! -f VERSION ] || TIDEMARK_BUILD_VERSION=$(<VERSION)
  export TIDEMARK_BUILD_VERSION
  mvn -B -ntp -pl deploy -am package -Dmaven.test.skip=true -Dtidemark.main.only -Denforcer.skip=true -Dtidemark.skip.tarball=true \
    -Plibrary -Dmaven.javadoc.skip=true -Dmaven.source.skip=true -Dtidemark.errorprone.more=-XepDisableAllChecks 9<&- &&
    mv deploy/target/tidemark-*/ dist && rm -rf ./*/target
)

# Exports TIDEMARK_BUF: the buf on PATH, or else the one from its makers' npm package.
provide_buf() {
  local buf
  if ! buf=$(command -v buf); then
    buf=$cache/buf-$buf_version
    [ -x "$buf" ] || (logged buf.log download_buf "$buf") || return
  fi
  export TIDEMARK_BUF=$buf
}

download_buf() (
  command -v npm >/dev/null || { echo "needs buf or npm on PATH"; exit 1; }
  mkdir -p "$cache" && work=$(mktemp -d "$1.XXXXXX") || exit
  trap 'rm -rf "$work"' EXIT
  machine=$(uname -m)
  cd "$work" && npm pack --silent "@bufbuild/buf-linux-${machine/x86_64/x64}@$buf_version" &&
    tar -xzf ./*.tgz package/bin/buf && chmod +x package/bin/buf && mv package/bin/buf "$1"
)

# Outside continuous integration, tests whose tool is missing are skipped and counted so.
offer_releases() {
  local provide
  for provide in provide_releases provide_buf; do
    "$provide" && continue
    [ -z "${CI:-}" ] || exit 69
    say "skipping some compatibility checks against the releases"
  done
}
