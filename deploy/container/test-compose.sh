#!/usr/bin/env bash
# Builds the image with the Dockerfile, starts the demo with Compose, and kills the primary of its pool.
#
#   deploy/container/test-compose.sh [ARCHIVE [DEBIAN]]
#
#   ARCHIVE  the release archive; default: that of the last build
#   DEBIAN   root of an existing Debian with the programs below, which stays unchanged; default: a new one
#
#   ENGINE   variable: podman (default) or docker
#   IMAGE    variable that names the file of an image to load, in place of the Dockerfile's
#
# Needs root, debootstrap, iproute2 and a few minutes. The engine runs in the new Debian, with a network of its own. That Debian
# is also the base of the image. Prometheus and Grafana aren't started, because their images come from a registry.
set -euo pipefail
engine=${ENGINE:-podman}
case $engine in
  podman) programs=aardvark-dns,crun,netavark,nftables,podman,podman-compose compose=(podman-compose) ;;
  docker) programs=docker-cli,docker-compose,docker.io compose=(docker compose) ;;
  *) echo "ENGINE must be podman or docker, not $engine." >&2 && exit 2 ;;
esac
file=deploy/container/compose.yaml
services=(n1 n2 n3 instance-a instance-b instance-c)

if [[ ${1:-} != --inside ]]; then
  here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
  archive=${1:-$(echo "$here"/../../coordinator-dist/target/coordinator-*.tar.gz)}
  work=$(mktemp -d)
  running=
  clean() {
    # Ends the first process, and with it all others of the test.
    [[ -z $running ]] || pkill -KILL --parent "$running" || true
    wait
    # The engines leave their control groups. Those in use can't be removed.
    find /sys/fs/cgroup -depth -type d \( -path '*/libpod_parent*' -o -path "*/${work##*/}*" \) -exec rmdir {} \; 2>/dev/null || true
    rm -rf --one-file-system "$work"
  }
  trap clean EXIT
  chmod 755 "$work"

  debian=${2:-$work/debian}
  if [[ ! -d $debian ]]; then
    printf '== Create a Debian 13 in %s\n' "$debian"
    debootstrap --variant=minbase --include="curl,openjdk-25-jre-headless,iptables,$programs" \
      trixie "$debian" >"$work/log" 2>&1 || { tail -n 30 "$work/log" && exit 1; }
  fi
  mkdir -p "$work"/{changes,work,root,containers,product}
  tar -xzf "$archive" -C "$work/product" --strip-components 1
  [[ -z ${IMAGE:-} ]] || cp "$IMAGE" "$work/product/image.tar"
  export debian work
  unshare --mount --net --pid --ipc --uts --fork --kill-child --mount-proc "${BASH_SOURCE[0]}" --inside &
  running=$!
  wait "$running"
  running=
  exit
fi

# --- Process 1 of the test ------------------------------------------------------------------------------------------------

ip link set lo up
mount -t overlay overlay -o "lowerdir=$debian,upperdir=$work/changes,workdir=$work/work" "$work/root"
cd "$work/root"
mount -t proc proc proc
# Settings of the kernel are read-only, except those of this network.
for folder in proc/sys proc/sys/net; do mount --bind "$folder" "$folder"; done
mount -o remount,bind,ro "$PWD/proc/sys"
mount -t sysfs sysfs sys
mount --rbind /sys/fs/cgroup sys/fs/cgroup
# crun rejects a mixture of both versions.
! mountpoint --quiet sys/fs/cgroup/unified || umount sys/fs/cgroup/unified
for folder in dev run; do mount -t tmpfs -o mode=0755 tmpfs "$folder"; done
# Copies, because crun changes the owner of dev/null.
cp -a /dev/{null,zero,full,random,urandom,tty} dev/
mkdir dev/{pts,shm,mqueue}
mount -t devpts -o newinstance,ptmxmode=0666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
mkdir -p var/lib/containers srv/{debian,product}
mount --bind "$work/containers" var/lib/containers
mount --bind "$debian" srv/debian
mount --bind "$work/product" srv/product
pivot_root . mnt
export HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin
hash -r
umount --lazy /mnt
cd /srv/product

step() { printf '\n== %s\n' "$*"; }

quietly() { # COMMAND...
  "$@" >/tmp/log 2>&1 || {
    tail -n 30 /tmp/log >&2
    exit 1
  }
}

compose() {
  quietly "${compose[@]}" -f "$file" "$@"
}

container() { # SERVICE
  "$engine" ps --quiet --filter "label=com.docker.compose.service=$1"
}

coordctl() {
  "$engine" exec "$(container n1)" coordctl "$@"
}

# await WHAT COMMAND...: repeats the command until it succeeds, for four minutes at most.
await() {
  local what=$1 end=$((SECONDS + 240))
  shift
  until "$@" >/dev/null 2>&1; do
    if ((SECONDS > end)); then
      printf 'FAILED: timed out. Expected: %s\n' "$what" >&2
      "$engine" ps --all >&2
      exit 1
    fi
    sleep 0.5
  done
}

primary() {
  coordctl pool demo | awk '$1 == "Primary" { print $2 }'
}

if [[ $engine == docker ]]; then
  step "Start Docker"
  dockerd --data-root /var/lib/containers --cgroup-parent "${work##*/}" >/tmp/dockerd.log 2>&1 &
  await "Docker responds" docker info
  docker --version
  docker compose version
fi

if [[ -f image.tar ]]; then
  step "Load the image"
  "$engine" load -i image.tar
else
  step "Build the image"
  tar -c -C /srv/debian --exclude=./proc --exclude=./var . | quietly "$engine" import - docker.io/library/eclipse-temurin:25-jre-noble
  quietly "$engine" build -t coordinator -f deploy/container/Dockerfile .
fi

step "Start the demo"
compose up -d "${services[@]}"
await "the cluster works" coordctl status
coordctl status
is_healthy() {
  [[ $(docker inspect --format '{{.State.Health.Status}}' "$(container n1)") == healthy ]]
}
if [[ $engine == docker ]]; then # Podman needs systemd for health checks.
  await "the health check passes" is_healthy
  await "the console is published" curl -fsS http://localhost:7402/
fi
has_primary() {
  [[ $(primary) == instance-? ]]
}
await "the pool has a primary" has_primary

old=$(primary)
step "Kill $old, the primary"
"$engine" kill "$(container "$old")"
killed=$SECONDS
has_another() {
  has_primary && [[ $(primary) != "$old" ]]
}
await "another instance is primary" has_another
echo "$(primary) became primary after $((SECONDS - killed)) s."
compose down
