# shellcheck shell=bash
# Sourced with $root set to the repository, after build-tools/setup.sh: provides the released version, which the compatibility tests
# compare with, and buf. Both are kept in the user's cache, because neither changes.

: "${root:?}"
readonly release_commit=1dc6bbf1 buf_version=1.75.0
readonly cache=${XDG_CACHE_HOME:-${HOME:-$root/target}/.cache}/tidemark-build

# Exports TIDEMARK_RELEASE: the release's sources, with its distribution in dist/. Fails if this clone lacks the commit.
provide_release() {
  local release=$cache/release-$release_commit work
  if [ ! -d "$release" ]; then
    if ! git -C "$root" cat-file -e "$release_commit^{commit}" 2>/dev/null; then
      say "the release, commit $release_commit, is not in this clone: try git fetch --unshallow"
      return 1
    fi
    say "building the release, commit $release_commit, once (log: target/release.log)"
    mkdir -p "$cache" && work=$(mktemp -d "$release.XXXXXX") || return
    if ! (logged release.log build_release "$work"); then
      rm -rf "$work"
      return 1
    fi
    # Another clone may have finished the same build meanwhile.
    mv -T "$work" "$release" 2>/dev/null || rm -rf "$work"
  fi
  export TIDEMARK_RELEASE=$release
}

build_release() (
  git -C "$root" archive "$release_commit" | tar -x -C "$1" && cd "$1" &&
    mvn -B -ntp -pl deploy -am package -Dmaven.test.skip=true -Denforcer.skip=true -Dtidemark.skip.tarball=true \
      -Dtidemark.errorprone.more=-XepDisableAllChecks 9<&- &&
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
  if ! command -v npm >/dev/null; then
    [ "$(id -u)" = 0 ] || { echo "needs buf or npm on PATH"; exit 1; }
    apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -yq --no-install-recommends npm || exit
  fi
  mkdir -p "$cache" && work=$(mktemp -d "$1.XXXXXX") || exit
  trap 'rm -rf "$work"' EXIT
  machine=$(uname -m)
  cd "$work" && npm pack --silent "@bufbuild/buf-linux-${machine/x86_64/x64}@$buf_version" &&
    tar -xzf ./*.tgz package/bin/buf && chmod +x package/bin/buf && mv package/bin/buf "$1"
)

# Outside continuous integration, tests whose tool is missing are skipped and counted so.
offer_release() {
  local provide
  for provide in provide_release provide_buf; do
    "$provide" && continue
    [ -z "${CI:-}" ] || exit 69
    say "skipping some compatibility checks against the release"
  done
}
