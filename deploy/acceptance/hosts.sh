# shellcheck shell=bash
# Hosts for the acceptance run: containers that boot their own systemd from overlays of one bare Debian, and are reached by ssh.

readonly hosts_cache=${TIDEMARK_ACCEPTANCE_CACHE:-/var/cache/tidemark-acceptance}
readonly image=$hosts_cache/trixie
readonly subnet=10.77.0

# The Debian mirror that this machine's apt uses.
mirror() {
  # shellcheck disable=SC2016 # A field of apt's, not a command.
  apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p
}

# The hosts have no way out, so what the playbooks install is downloaded into apt's cache, and left uninstalled.
make_image() {
  [ ! -e "$image.ready" ] || return 0
  local mirror=${DEBIAN_MIRROR:-$(mirror)} isolated=(unshare --mount --pid --fork --kill-child)
  [[ $mirror = http* ]] || { say "apt names no Debian mirror: run apt-get update, or set DEBIAN_MIRROR"; exit 69; }
  say "making a bare Debian 13 in $image (once, some minutes)"
  rm -rf --one-file-system "$image"
  mkdir -p "$image/etc/dpkg/dpkg.cfg.d"
  echo force-unsafe-io >"$image/etc/dpkg/dpkg.cfg.d/unsafe-io"
  logged debootstrap.log "${isolated[@]}" debootstrap --variant=minbase \
    --include=systemd,systemd-sysv,dbus,openssh-server,python3,python3-apt,ca-certificates trixie "$image" "$mirror"
  apt-config dump | sed -nE '/^Acquire::(https?::Proxy|Check-)/p' >"$image/etc/apt/apt.conf.d/90acquire"
  logged debootstrap.log "${isolated[@]}" chroot "$image" sh -ec 'apt-get clean; apt-get update -o Acquire::Languages=none
    apt-get install -y --download-only --no-install-recommends openjdk-21-jre-headless openjdk-25-jre-headless prometheus'
  : >"$image/etc/machine-id"
  : >"$image/etc/resolv.conf"
  touch "$image.ready"
}

# isolate COMMAND...: runs it with processes, mounts, a network and control groups of its own, and $work as its directory.
# When it ends, however it ends, the kernel ends all that it started.
isolate() {
  work=$(mktemp -d "$hosts_cache/run.XXXXXX")
  cgroup=$(findmnt -nfo TARGET -t cgroup2)$(sed -n 's/^0:://p' /proc/self/cgroup)/tidemark-${work##*/}
  trap clean_up EXIT
  mkdir "$cgroup"
  (
    echo "$BASHPID" >"$cgroup/cgroup.procs"
    TIDEMARK_ACCEPTANCE_WORK=$work exec setpriv --pdeathsig KILL unshare --net --cgroup --pid --mount-proc --kill-child "$@"
  ) &
  wait $!
}

clean_up() {
  trap '' INT TERM
  [ ! -d "$cgroup" ] || remove_cgroup "$cgroup"
  rm -rf --one-file-system "$work"
}

# Kills its processes.
remove_cgroup() {
  echo 1 >"$1/cgroup.kill"
  await 60 grep -q 'populated 0' "$1/cgroup.events"
  find "$1" -depth -type d -delete
}

# await SECONDS COMMAND...: until the command succeeds; only the last attempt is heard.
await() {
  local deadline=$((SECONDS + $1))
  shift
  while [ "$SECONDS" -lt "$deadline" ]; do
    if "$@" >/dev/null 2>&1; then return 0; fi
    sleep 1
  done
  "$@"
}

# Inside of isolate, before the first host.
make_network() {
  mount -t tmpfs tmpfs /run
  mount -t tmpfs tmpfs /sys/fs/cgroup
  mount -t cgroup2 cgroup2 /sys/fs/cgroup
  printf '127.0.0.1 localhost\n%s operator\n' "$subnet.1" >"$work/hosts"
  mount --bind "$work/hosts" /etc/hosts
  ip link set lo up
  ip link add switch address 02:00:00:00:00:01 up type bridge
  ip address add "$subnet.1/24" dev switch
  ssh-keygen -q -t ed25519 -N '' -f "$work/key"
  echo "* $(cat "$image/etc/ssh/ssh_host_ed25519_key.pub")" >"$work/known_hosts"
  printf '%s\n' 'User root' 'BatchMode yes' 'ConnectTimeout 10' "IdentityFile $work/key" "UserKnownHostsFile $work/known_hosts" \
    'ControlMaster auto' 'ControlPersist 1h' 'ControlPath /run/ssh-%h' >"$work/ssh_config"
}

# boot HOST...: returns when all answer.
boot() {
  local host
  for host; do
    plug "$host"
    mkdir -p "$work/$host"/{upper,work,root}
    mount -t overlay overlay -o "lowerdir=$image,upperdir=$work/$host/upper,workdir=$work/$host/work" "$work/$host/root"
    install -D -m 600 "$work/key.pub" "$work/$host/root/root/.ssh/authorized_keys"
    echo "$host" >"$work/$host/root/etc/hostname"
  done
  power_on "$@"
}

power_on() {
  local host
  for host; do
    mkdir "/sys/fs/cgroup/$host"
    ip link set "$host" master switch
    (
      echo "$BASHPID" >"/sys/fs/cgroup/$host/cgroup.procs"
      exec systemd-nspawn --boot --directory "$work/$host/root" --machine "$host" --register=no --keep-unit --link-journal=no \
        --resolv-conf=off --bind-ro "$work/hosts:/etc/hosts" --network-namespace-path "/run/netns/$host"
    ) >>"$work/$host/console.log" 2>&1 &
    disown
  done
  for host; do await 90 on "$host" true; done
}

# The cable goes first: a machine without power closes no connection. What it had in the page cache survives here.
power_off() {
  local host
  for host; do
    on -q -O exit "$host"
    ip link set "$host" nomaster
    remove_cgroup "/sys/fs/cgroup/$host"
  done
}

plug() {
  local address
  address=$subnet.$(wc -l <"$work/hosts")
  echo "$address $1" >>"$work/hosts"
  ip netns add "$1"
  ip link add "$1" up type veth peer name eth0 netns "$1"
  ip -n "$1" address add "$address/24" dev eth0
  ip -n "$1" link set eth0 up
  ip -n "$1" link set lo up
}

# connect_from HOST NUMBER: gives the host a second address, which ends in this number, and has its connections leave from there.
connect_from() {
  ip -n "$1" address add "$subnet.$2/32" dev eth0
  ip -n "$1" route replace "$subnet.0/24" dev eth0 src "$subnet.$2"
}

# on HOST COMMAND...
on() { ssh -n -F "$work/ssh_config" "$@"; }

# keep_logs DIRECTORY
keep_logs() {
  local console host
  for console in "$work"/*/console.log; do
    host=$(basename "${console%/*}")
    mkdir -p "$1/$host"
    cp "$console" "$work/$host"/root/var/log/tidemark*/*.log "$1/$host" 2>/dev/null || true
    on "$host" journalctl >"$1/$host/journal.log" || true
  done
}
