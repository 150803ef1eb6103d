#!/usr/bin/env bash
# Runs the container image without a container engine: a node, then a cluster of three that loses its leader and a disk,
# grows to five nodes and shrinks again, and is restored from a backup.
# Usage, as root: deploy/container/test.sh [IMAGE.tar]
#
# Each container has its own process ids, mounts and read-only root, and the user, environment and entry point of the
# image. They share a network of their own. An image without a base (-Djib.from.image=scratch) uses the programs of this
# machine. Needs util-linux, iproute2, curl and jq.
set -euo pipefail

here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
tar=${1:-$here/../../coordinator-image/target/jib-image.tar}

fail() {
  printf 'FAILED: %s\n' "$1" >&2
  [[ -z ${work:-} ]] || tail -n 15 "$work"/*.log >&2
  exit 1
}

# --- In a container -----------------------------------------------------------------------------------------------------

# The first process of container $name: mounts its file systems and becomes the program.
if [[ ${1:-} == --container ]]; then
  shift
  root=$work/$name.root
  mkdir -p "$root"
  mount --bind "$work/image" "$root"
  mount -o remount,bind,ro "$root"
  if [[ -n $base ]]; then
    mount --bind "$base/usr" "$root/usr"
    mount -t overlay overlay -o "lowerdir=$work/image/etc:$base/etc" "$root/etc"
  fi
  mount -t proc proc "$root/proc"
  mount --rbind /dev "$root/dev"
  mount -t tmpfs -o mode=1777,noexec tmpfs "$root/tmp"
  mount --bind "$work/$name.data" "$root/var/lib/coordinator"
  unset work name base
  exec chroot "$root" setpriv --reuid "${user%:*}" --regid "${user#*:}" --clear-groups --bounding-set=-all \
    --no-new-privs env -u user "$@"
fi

# --- In a network of its own --------------------------------------------------------------------------------------------

if [[ ${1:-} != --test ]]; then
  [[ -f $tar ]] || fail "there is no $tar. Create it: mvn package -Pimage -DskipTests"
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  export work
  # All processes and mounts end with this command.
  unshare --mount --net --pid --fork --kill-child --mount-proc "${BASH_SOURCE[0]}" --test "$(realpath "$tar")"
  exit
fi
tar=$2
ip link set lo up

# --- The image ----------------------------------------------------------------------------------------------------------

mkdir "$work/tar" "$work/image"
tar -xf "$tar" -C "$work/tar"
while read -r layer; do
  tar --warning=no-unknown-keyword -xvzf "$work/tar/$layer" -C "$work/image"
done < <(jq -r '.[0].Layers[]' "$work/tar/manifest.json") >"$work/files"
twice=$(sed -n '\|^opt/coordinator/.*\.jar$|p' "$work/files" | sort | uniq -d)
[[ -z $twice && ! -e $work/image/app/libs ]] || fail "the image has libraries twice: ${twice:-in /app/libs}"
config=$work/tar/$(jq -r '.[0].Config' "$work/tar/manifest.json")
mapfile -t entrypoint < <(jq -r '.config.Entrypoint[]' "$config")
mapfile -t variables < <(jq -r '.config.Env[]' "$config")
user=$(jq -r .config.User "$config")
[[ $user =~ ^[1-9][0-9]*:[1-9][0-9]*$ ]] || fail "the user of the image is \"$user\", not a number above 0"
mkdir -p "$work/image"/{proc,dev,tmp}
base=
if [[ ! -e $work/image/usr ]]; then
  # Overlays and bind mounts of this machine's programs. /bin, /lib and so on are links into /usr.
  base=/.
  mkdir "$work/image/usr"
  cp -a /bin /sbin /lib* "$work/image"
fi
export user base

# --- Containers ---------------------------------------------------------------------------------------------------------

declare -A process=()

# start NAME VARIABLE=VALUE...: starts a node, with the arguments in `arguments`.
arguments=()
start() {
  local name=$1
  shift
  mkdir -p "$work/$name.data"
  chmod 0777 "$work/$name.data"
  env -i "${variables[@]}" "$@" work="$work" base="$base" user="$user" name="$name" \
    unshare --mount --pid --fork --kill-child "${BASH_SOURCE[0]}" --container "${entrypoint[@]}" "${arguments[@]}" \
    >>"$work/$name.log" 2>&1 &
  process[$name]=$!
}

# Process 1 of a container, as seen from here.
first() {
  pgrep -P "${process[$1]}"
}

# inside NAME COMMAND...: like `docker exec`.
inside() {
  local pid environment
  pid=$(first "$1")
  shift
  mapfile -d '' -t environment <"/proc/$pid/environ"
  nsenter --target "$pid" --mount --pid --root --wd setpriv --reuid "${user%:*}" --regid "${user#*:}" --clear-groups \
    env -i "${environment[@]}" "$@"
}

# stop NAME SIGNAL STATUS: sends the signal and checks the exit status.
stop() {
  local status=0
  kill -s "$2" "$(first "$1")"
  wait "${process[$1]}" || status=$?
  ((status == $3)) || fail "$1 ended with status $status after $2, not with $3"
}

# await WHAT COMMAND...: repeats the command until it succeeds, for three minutes at most, because machines that test are busy.
await() {
  local what=$1 end=$((SECONDS + 180))
  shift
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < end)) || fail "timed out. Expected: $what"
    sleep 0.2
  done
  printf 'ok: %s\n' "$what"
}

# answer WHAT COMMAND...: like await, but prints the output of the run that succeeded.
answer() {
  await "$1" keep_output "${@:2}" >&2
  cat "$work/output"
}

keep_output() {
  "$@" >"$work/output"
}

# epoch_at NAME: checks in at that node, and prints the epoch.
epoch_at() {
  answer "$1 answers a check-in" inside "$1" coordctl check-in demo a -o json | jq -r .epoch
}

is_healthy() {
  inside "$1" curl -fsS --unix-socket /tmp/http.sock http://localhost/readyz
}

logged() {
  grep -q -- "$2" "$work/$1.log"
}

# --- One node, with the defaults of the image ---------------------------------------------------------------------------

alone=(COORDINATOR_NODE_ID=alone COORDINATOR_CLUSTER_ID=alone COORDINATOR_INSECURE=true
  COORDINATOR_CLUSTER_NODES='[{id: alone, raft: "127.0.0.1:7401", api: "127.0.0.1:7400"}]')
has_archive() {
  compgen -G "$work/alone.data/classes/*.jsa"
}
uses_archive() {
  grep -q '/classes/.*\.jsa$' "/proc/$(first alone)/maps"
}
start alone "${alone[@]}"
await "a node starts without a configuration file" is_healthy alone
! inside alone touch /opt/file 2>/dev/null || fail "the root file system is writable"
epoch_at alone >/dev/null
await "it creates a class archive in its volume" has_archive
stop alone TERM 143
start alone "${alone[@]}"
await "it starts again with its data" is_healthy alone
uses_archive || fail "the node doesn't use its class archive"
await "it has kept the pool" inside alone coordctl pool demo
stop alone TERM 143
echo "ok: TERM ends it with status 143"

chmod g+w "$work"/alone.data/classes/*.jsa
start alone "${alone[@]}"
await "it starts if other users can write its archive" is_healthy alone
! uses_archive || fail "the node uses an archive that other users can write"
stop alone TERM 143

# --- A development node ---------------------------------------------------------------------------------------------------

# Like a published port, 127.0.0.9 doesn't reach a node that listens on 127.0.0.1.
arguments=(coordinator-server dev --data /var/lib/coordinator)
start dev
await "a development node starts" curl -fsS http://127.0.0.1:7402/readyz
! curl -fs http://127.0.0.9:7402/readyz || fail "the development node listens on other addresses by default"
stop dev TERM 143
arguments+=(--all-interfaces)
start dev
await "on request, it serves HTTP on other addresses" curl -fsS -H 'Host: localhost:7402' http://127.0.0.9:7402/v1/pools
await "and gRPC" inside dev coordctl --endpoints 127.0.0.9:7400 check-in demo a
stop dev TERM 143
arguments=()

# --- Three nodes --------------------------------------------------------------------------------------------------------

nodes='[{id: n1, raft: "127.0.0.1:7401", api: "127.0.0.1:7400"},
  {id: n2, raft: "127.0.0.2:7401", api: "127.0.0.2:7400"}, {id: n3, raft: "127.0.0.3:7401", api: "127.0.0.3:7400"}]'
start_node() { # NAME VARIABLE=VALUE...
  local host=127.0.0.${1#n}
  start "$1" COORDINATOR_NODE_ID="$1" COORDINATOR_CLUSTER_ID=three COORDINATOR_CLUSTER_NODES="$nodes" \
    COORDINATOR_API_LISTEN="$host:7400" COORDINATOR_RAFT_LISTEN="$host:7401" COORDINATOR_HTTP_LISTEN="$host:7402" \
    COORDINATOR_ARCHIVE=manual "${@:2}"
}
leader() {
  inside "$1" coordctl status -o json | jq -er '.leaderId | select(length > 0)'
}
for node in n1 n2 n3; do start_node "$node"; done
for node in n1 n2 n3; do await "$node is ready" is_healthy "$node"; done

await "the lease outlasts this test" inside n1 coordctl pool set demo --lease-ttl 10m
[[ $(epoch_at n1) == @(0|null) ]] || fail "a cluster that may replace a lost one has granted a lease at once"
inside n1 coordctl --timeout 2m failover demo --unsafe-now --yes --no-wait
epoch=$(epoch_at n1)
((epoch > 10 ** 15)) || fail "epochs don't begin at the clock"
old=$(answer "there is a leader" leader n1)
survivors=(n1 n2 n3)
survivors=("${survivors[@]/$old/}")
read -r other third <<<"${survivors[*]}"
kill -s KILL "$(first "$old")"
wait "${process[$old]}" || true
has_new_leader() {
  local now
  now=$(leader "$other") && [[ $now != "$old" ]]
}
await "another node than $old becomes leader" has_new_leader
[[ $(epoch_at "$third") == "$epoch" ]] || fail "the primary lost its lease"

# A node without its data must not vote again, not even while the others are down.
rm -rf "$work/$old.data" "$work/$old.log"
for node in "$other" "$third"; do stop "$node" TERM 143; done
start_node "$old"
await "$old, whose data is lost, waits for the others" logged "$old" "only \[\] did"
for node in "$other" "$third"; do start_node "$node"; done
await "they refuse $old" logged "$old" "already had a data directory"
inside "$old" coordinator-server join --config /etc/coordinator/coordinator.yaml
await "$old waits to be added" logged "$old" event=started
host=127.0.0.${old#n}
inside "$other" coordctl --timeout 2m cluster replace "$old" "$old" --api "$host:7400" --raft "$host:7401"
await "$old is ready again" is_healthy "$old"

# --- Five nodes and back, as docs/operate/kubernetes.md describes it ------------------------------------------------------

has_nodes() {
  (($(inside n1 coordctl status -o json | jq '.nodes | length') == $1))
}
arguments=(join)
for node in n4 n5; do
  host=127.0.0.${node#n}
  nodes="[{id: $node, raft: \"$host:7401\", api: \"$host:7400\"}]" start_node "$node"
  await "$node waits to be added" logged "$node" event=started
  inside n1 coordctl --timeout 2m cluster add "$node" --api "$host:7400" --raft "$host:7401"
  await "$node is ready" is_healthy "$node"
done
arguments=()
await "the cluster has five nodes" has_nodes 5
for node in n5 n4; do inside n1 coordctl --timeout 2m cluster remove "$node"; done
await "the cluster has three nodes again" has_nodes 3
[[ $(epoch_at n1) == "$epoch" ]] || fail "the primary lost its lease"

# --- Restore --------------------------------------------------------------------------------------------------------------

inside n1 coordctl --timeout 2m backup save /var/lib/coordinator/cluster.backup
id=$(inside n1 coordinator-server new-cluster-id --restore /var/lib/coordinator/cluster.backup)
for node in n1 n2 n3; do stop "$node" TERM 143; done
arguments=(restore)
for node in n1 n2 n3; do
  start_node "$node" COORDINATOR_CLUSTER_ID="$id" COORDINATOR_NODE_DATA_DIR=/var/lib/coordinator/restored
done
for node in n1 n2 n3; do
  head -c 100 "$work/n1.data/cluster.backup" >"$work/$node.data/restore.backup" # As if it were still being copied.
  await "$node rejects an incomplete backup" logged "$node" restore.backup
  cp "$work/n1.data/cluster.backup" "$work/$node.data/restore.backup"
done
for node in n1 n2 n3; do await "$node is restored" is_healthy "$node"; done
[[ $(answer "n1 shows the pool" inside n1 coordctl pool demo) == *quiet* ]] || fail "the pool was not restored"
for node in n1 n2 n3; do stop "$node" TERM 143; done
echo "All passed."
