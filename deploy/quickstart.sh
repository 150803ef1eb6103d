#!/bin/sh
# Demo of Coordinator on one machine: builds it, starts three nodes, an agent and a pool, and shows a failover.
# Usage: deploy/quickstart.sh --help
#
# Needs Linux, bash 4 with GNU coreutils or bash 5 with BusyBox, JDK 25 and Maven 3.10.
# /proc shows whether a process to be stopped belongs to the demo.

# This is a bash script, but only sh has the same path on every system. The caller's shell settings must not change the script.
# So sh starts it again with `bash -p`, which ignores BASH_ENV, options and exported functions.
# shellcheck shell=bash
{ set +aeux; } >/dev/null 2>&1
case $-:${BASH##*/} in *p*:*bash*) ;; *)
  unset -f test
  if test -x /bin/bash; then set -- /bin/bash -p -- "$0" "$@"; else set -- bash -p -- "$0" "$@"; fi
  exec "$@"
  ;;
esac
unset BASH_COMPAT CDPATH EXECIGNORE FUNCNEST GLOBIGNORE POSIXLY_CORRECT TMOUT
export -n BASHOPTS SHELLOPTS
# Basic tools come from the system, even if the PATH lacks them or has other programs of these names.
for tool in {/bin,/usr/bin}/{cat,cp,date,dirname,env,grep,id,mkdir,mv,readlink,realpath,rm,sed,setsid,sleep,stat,tail,timeout,tr}; do [[ ! -x $tool ]] || hash -p "$tool" "${tool##*/}"; done
set -euo pipefail

usage() {
  cat <<'EOF'
Usage: deploy/quickstart.sh [--dir DIR] [--port-base N] [--no-demo] [--no-build]
       deploy/quickstart.sh --stop | --clean [--dir DIR]

Builds Coordinator, and starts three nodes, an agent and a pool of three
instances on this machine. Then it kills the primary and the leader to show a
failover. The cluster keeps running. If it already runs, an agent or nodes that
are down are started again.

  --dir DIR      Folder for configuration, data, logs and process ids.
                 Default: .quickstart in the source tree.
  --port-base N  Use the loopback ports N to N+2, N+10 to N+12 and N+20 to N+22.
                 Default: 7400.
  --no-demo      Start only the three nodes.
  --no-build     Don't build.
  --stop         Stop the cluster and keep its data for the next start.
  --clean        Stop the cluster and remove the folder.
  --help         Show this.
EOF
}

# --- Arguments --------------------------------------------------------------------------------------------------------

here=$(cd -P "$(dirname "${BASH_SOURCE[0]}")" && pwd)
tree=$(dirname "$here")
dir=$tree/.quickstart
port_base=
demo=yes
build=yes
action=start

nodes=(n1 n2 n3)
instances=(instance-a instance-b instance-c)
# The lease is the default of all pools. The interval is shorter, so that the demo soon sees a renewal.
lease_seconds=120
check_in_interval=5s
# For a machine on which a crash costs the whole lease: the shortest one about which `coordctl doctor` doesn't warn.
short_lease_seconds=10
short_check_in_interval=1s
# The folder `run`, as the started processes see it. Its full name could be too long for a socket.
sockets=/proc/self/cwd/run

while (($#)); do
  case $1 in
    --dir | --port-base)
      if (($# < 2)) || [[ -z $2 ]]; then
        printf 'quickstart: %s needs a value; see --help\n' "$1" >&2
        exit 2
      fi
      if [[ $1 == --dir ]]; then dir=$2; else port_base=$2; fi
      shift
      ;;
    --no-demo) demo=no ;;
    --no-build) build=no ;;
    --stop) action=stop ;;
    --clean) action=clean ;;
    -h | --help)
      usage
      exit 0
      ;;
    *)
      printf 'quickstart: %s is not an option; see --help\n' "$1" >&2
      exit 2
      ;;
  esac
  shift
done

if [[ ${BASH_VERSINFO[5]} != *linux* || ! -r /proc/self/stat ]] || ((BASH_VERSINFO[0] < 4)); then
  cat >&2 <<'EOF'
quickstart: The demo needs Linux with /proc, and bash 4 or later. Start one node instead:
  mvn package -DskipTests
  deploy/bin/coordinator-server dev --lease-ttl 10s
See docs/guide/platforms.md.
EOF
  exit 1
fi

# Absolute path without links, also if it doesn't exist yet. The realpath of BusyBox has no option for that.
resolve() {
  local path=$1 parent
  [[ $path == /* ]] || path=$PWD/$path
  if realpath "$path" 2>/dev/null; then return; fi
  parent=$(resolve "$(dirname "$path")")
  while [[ $path == */ ]]; do path=${path%/}; done
  case ${path##*/} in
    .) printf '%s\n' "$parent" ;;
    ..) dirname "$parent" ;;
    *) printf '%s\n' "${parent%/}/${path##*/}" ;;
  esac
}
dir=$(resolve "$dir")
marker=$dir/.coordinator-quickstart

# Variables and profiles of the caller must not change the settings of the demo.
node_java_opts="-Xmx192m -Xms32m ${COORDINATOR_JAVA_OPTS:-}"
instance_java_opts="-Xmx64m ${COORDCTL_JAVA_OPTS:-}"
for variable in ${!COORDINATOR_@} ${!COORDCTL_@}; do
  unset "$variable"
done
export XDG_CONFIG_HOME=$dir

# --- Output -----------------------------------------------------------------------------------------------------------

bold='' green='' red='' plain=''
if [[ -t 1 && -z ${NO_COLOR:-} && ${TERM:-dumb} != dumb ]]; then
  bold=$'\e[1m' green=$'\e[32m' red=$'\e[31m' plain=$'\e[0m'
fi
steps=0
culprit=
started=()
finished=no

step() {
  steps=$((steps + 1))
  printf '\n%s%d. %s%s\n' "$bold" "$steps" "$1" "$plain"
}

say() {
  printf '   %s\n' "$@"
}

show() {
  printf '   %s%s%s\n' "$green" "$1" "$plain"
}

# fail PROBLEM [REMEDY...]: exits; the EXIT trap stops what was started.
fail() {
  printf '\n%squickstart: %s%s\n' "$red" "$1" "$plain" >&2
  shift
  (($# == 0)) || printf '  %s\n' "$@" >&2
  exit 1
}

now_millis() {
  if ((BASH_VERSINFO[0] >= 5)); then printf '%d' $((${EPOCHREALTIME//[!0-9]/} / 1000)); else date +%s%3N; fi
}

# millis_of 2026-03-02T02:41:17.250. The date of BusyBox knows neither the T nor fractions.
millis_of() {
  local whole=${1%.*}
  printf '%s%s' "$(date -d "${whole/T/ }" +%s)" "${1##*.}"
}

# 3456 is "3.4 s", and 78 is "0.07 s".
seconds() {
  if (($1 < 1000)); then
    printf '0.%02d s' $(($1 / 10))
  else
    printf '%d.%d s' $(($1 / 1000)) $(($1 % 1000 / 100))
  fi
}

# --- Processes, by recorded id ----------------------------------------------------------------------------------------

# Start time of a process, in kernel ticks. It differs if another process has received the id.
start_time() {
  local stat fields
  { stat=$(<"/proc/$1/stat"); } 2>/dev/null || return 1
  read -r -a fields <<<"${stat##*) }"
  # A zombie has ended.
  [[ ${fields[0]} != [ZX] ]] || return 1
  printf '%s' "${fields[19]}"
}

command_line() {
  { tr '\0' ' ' <"/proc/$1/cmdline"; } 2>/dev/null || true
}

# Text that the command line of this demo's process contains.
signature() {
  case $1 in
    n?) printf -- '--config %s' "$dir/$1.yaml" ;;
    agent) printf -- 'agent --sockets %s --endpoints %s' "$sockets" "$endpoints" ;;
    *) printf -- ' demo %s ' "$1" ;;
  esac
}

# Id of the recorded process if it still runs. Removes a stale record.
pid_of() {
  local file=$dir/run/$1.pid pid='' began='' words
  [[ -f $file ]] || return 1
  read -r pid began <"$file" || true
  if [[ ! $pid =~ ^[0-9]+$ || $(start_time "$pid") != "$began" ]]; then
    rm -f -- "$file"
    return 1
  fi
  # The command line is empty for a moment, while a launch script replaces itself with Java.
  words=$(command_line "$pid")
  [[ -z $words || $words == *"$(signature "$1")"* ]] && printf '%s' "$pid"
}

runs() {
  pid_of "$1" >/dev/null
}

running() {
  local name
  for name in "$@"; do
    if runs "$name"; then printf '%s ' "$name"; fi
  done
}

# Starts a process that outlives this script and ignores Ctrl-C in this terminal.
launch() {
  local name=$1 pid tries
  shift
  culprit=$name
  log_start[$name]=$(log_lines "$name")
  (cd "$dir" && trap '' HUP && exec "$@" </dev/null >>"$dir/log/$name.log" 2>&1) &
  pid=$!
  disown "$pid"
  # Recorded before anything can fail, so that it is always stopped.
  printf '%s %s\n' "$pid" "$(start_time "$pid" || true)" >"$dir/run/$name.pid"
  started+=("$name")
  # Until exec it is a copy of this script, which pid_of doesn't recognize.
  for ((tries = 100; tries > 0; tries--)); do
    if runs "$name" || ! start_time "$pid" >/dev/null; then return 0; fi
    sleep 0.02
  done
}

# stop_all SECONDS NAME...: sends TERM, and KILL to processes that still run after that time.
stop_all() {
  local patience=$1 name pid tries
  shift
  for name in "$@"; do
    if pid=$(pid_of "$name"); then kill -TERM "$pid" 2>/dev/null || true; fi
  done
  for ((tries = patience * 10; tries > 0; tries--)); do
    [[ -n $(running "$@") ]] || return 0
    sleep 0.1
  done
  for name in "$@"; do
    if pid=$(pid_of "$name"); then
      say "$name doesn't stop: kill -9 $pid"
      kill -KILL "$pid" 2>/dev/null || true
    fi
  done
  for ((tries = 50; tries > 0; tries--)); do
    [[ -n $(running "$@") ]] || return 0
    sleep 0.1
  done
}

stop_everything() {
  stop_all 6 "${instances[@]}"
  stop_all 15 agent "${nodes[@]}"
}

killed_at=0
kill_hard() {
  local pid
  pid=$(pid_of "$1") || fail "$1 has ended unexpectedly." "See $dir/log/$1.log"
  killed_at=$(now_millis)
  kill -KILL "$pid"
}

# --- Logs -------------------------------------------------------------------------------------------------------------

declare -A log_start=()

log_lines() {
  local lines=()
  if [[ -f $dir/log/$1.log ]]; then mapfile -t lines <"$dir/log/$1.log"; fi
  printf '%d' "${#lines[@]}"
}

# Lines that a process has logged since its mark.
log_since() {
  local lines=()
  if [[ -f $dir/log/$1.log ]]; then mapfile -t -s "${log_start[$1]:-0}" lines <"$dir/log/$1.log"; fi
  ((${#lines[@]} == 0)) || printf '%s\n' "${lines[@]}"
}

mark_logs() {
  local name
  for name in "${instances[@]}"; do
    log_start[$name]=$(log_lines "$name")
  done
}

# find_event NAME EVENT: sets `line` to the last line with this event that the instance has logged since its mark.
find_event() {
  local each
  line=
  while IFS= read -r each; do
    if [[ $each =~ ^[0-9T:.-]+\ +$2(\ |$) ]]; then line=$each; fi
  done < <(log_since "$1")
  [[ -n $line ]]
}

# find_text NAME TEXT: sets `line` to the rest of the line, from this text on, if the process has logged it since its mark.
find_text() {
  local log
  log=$(log_since "$1")
  [[ $log == *"$2"* ]] || return 1
  line=$2${log#*"$2"}
  line=${line%%$'\n'*}
}

# --- Waiting, with timeouts -------------------------------------------------------------------------------------------

# await SECONDS WHAT COMMAND...: waits until the command succeeds. Fails if $culprit has ended.
await() {
  local seconds=$1 what=$2 end
  shift 2
  end=$(($(now_millis) + seconds * 1000))
  until "$@"; do
    if [[ -n $culprit ]] && ! runs "$culprit"; then fail "$culprit has ended. Expected: $what."; fi
    (($(now_millis) < end)) || fail "Timed out after $seconds s. Expected: $what." "$(load)"
    sleep 0.05
  done
}

# Load of the machine, the usual reason for a timeout.
load() {
  local average
  read -r average _ </proc/loadavg
  printf 'The load average is %s on %s processors. If the machine is busy, try again later.' "$average" "$(nproc)"
}

# --- The cluster ------------------------------------------------------------------------------------------------------

api_port() {
  case $1 in
    n1) printf '%d' "$port_base" ;;
    n2) printf '%d' $((port_base + 10)) ;;
    n3) printf '%d' $((port_base + 20)) ;;
  esac
}

coordctl() {
  "$here/bin/coordctl" "$@" --endpoints "$endpoints"
}

# Sets leader, term and reachable (number of nodes) from the status of the cluster.
leader=
term=0
reachable=0
read_status() {
  local json
  json=$(coordctl status -o json --timeout 10s 2>/dev/null) || return 1
  [[ $json =~ \"leaderId\":\ *\"(n[123])\" ]] || return 1
  leader=${BASH_REMATCH[1]} reachable=0
  while [[ $json =~ \"(term)\":\ *\"([0-9]+)\"|\"reachable\":\ *true ]]; do
    if [[ -z ${BASH_REMATCH[1]} ]]; then
      reachable=$((reachable + 1))
    elif ((BASH_REMATCH[2] > term)); then
      term=${BASH_REMATCH[2]}
    fi
    json=${json#*"${BASH_REMATCH[0]}"}
  done
}

has_leader() {
  read_status && [[ $leader != "${1:-}" ]]
}

all_respond() {
  read_status && ((reachable == ${#nodes[@]}))
}

write_configuration() {
  local node each port
  port=$(api_port "$1")
  {
    printf '# Written by deploy/quickstart.sh; deploy/coordinator.example.yaml explains every key.\n'
    printf 'node:\n  id: %s\n  data_dir: "%s"\n' "$1" "$dir/data/$1"
    printf 'cluster:\n  id: %s\n  nodes:\n' "$2"
    for node in "${nodes[@]}"; do
      each=$(api_port "$node")
      printf '    - id: %s\n      raft: 127.0.0.1:%d\n      api: 127.0.0.1:%d\n' "$node" $((each + 1)) "$each"
    done
    printf 'http:\n  listen: 127.0.0.1:%d\n' $((port + 2))
    printf 'shutdown:\n  grace: 2s\n'
  } >"$dir/$1.yaml"
}

# Removes the data of an earlier start that failed.
make_cluster() {
  local cluster node said
  rm -rf -- "$dir/data"
  mkdir -p "$dir/data"
  said=$("$here/bin/coordinator-server" new-cluster-id 2>&1) || fail "Can't create a cluster id." "$said"
  cluster=$said
  for node in "${nodes[@]}"; do
    write_configuration "$node" "$cluster"
    said=$("$here/bin/coordinator-server" bootstrap --config "$dir/$node.yaml" 2>&1) ||
      fail "Can't create the data directory of $node." "$said"
  done
  printf '%s\n' "$cluster" >"$dir/cluster-id"
}

start_node() {
  COORDINATOR_JAVA_OPTS=$node_java_opts launch "$1" "$here/bin/coordinator-server" --config "$dir/$1.yaml"
}

start_nodes() {
  local node began
  step "Start three nodes"
  began=$(now_millis)
  [[ -f $dir/cluster-id ]] || make_cluster
  for node in "${nodes[@]}"; do
    start_node "$node"
    say "$node  API 127.0.0.1:$(api_port "$node")  HTTP 127.0.0.1:$(($(api_port "$node") + 2))  process $(pid_of "$node" || printf '(ended)')"
  done
  # By their logs, because each call of coordctl would take processor time from the starting nodes.
  for culprit in "${nodes[@]}"; do
    await 180 "the start of $culprit" find_text "$culprit" event=started
  done
  await 180 "a leader, and a response of all nodes" all_respond
  show "$leader became leader in term $term, $(seconds $(($(now_millis) - began))) after the start."
  culprit=
}

# Restarts the nodes of a running cluster that are down.
start_nodes_again() {
  local node down=()
  for node in "${nodes[@]}"; do
    if ! runs "$node"; then down+=("$node"); fi
  done
  ((${#down[@]})) || return 0
  for node in "${down[@]}"; do
    start_node "$node"
    say "$node was restarted: process $(pid_of "$node" || printf '(ended)')"
  done
  culprit=${down[0]}
  await 180 "a response of all nodes" all_respond
  culprit=
}

# --- The agent and the application ------------------------------------------------------------------------------------

instance_endpoints=unix:$sockets/api.sock
# Why no agent reports a crash; empty if one does.
unwatched=

start_agent() {
  COORDCTL_JAVA_OPTS=$instance_java_opts launch agent "$here/bin/coordctl" agent --sockets "$sockets" --endpoints "$endpoints"
  culprit=
}

agent_listens_or_has_ended() {
  find_text agent "listening for gRPC" || ! runs agent
}

# The demo also works without an agent, for example on a file system without sockets.
await_agent() {
  await 60 "the agent listens" agent_listens_or_has_ended
  if ! runs agent; then
    instance_endpoints=$endpoints
    unwatched="the agent has ended; see $dir/log/agent.log"
  elif find_text agent "the agent can't watch processes"; then
    unwatched=$line
  fi
}

# Restarts the agent if it is down, and a running instance needs it.
start_agent_again() {
  local name pid
  ! runs agent || return 0
  for name in "${instances[@]}"; do
    if pid=$(pid_of "$name") && [[ $(command_line "$pid") == *" $instance_endpoints"* ]]; then
      start_agent
      await_agent
      say "The agent was restarted: process $(pid_of agent || printf '(ended)')"
      return
    fi
  done
}

# coordctl.jar contains the Java client.
client_jar=$tree/coordinator-cli/target/coordctl.jar

compile_application() {
  local said
  find_jdk || fail "The demo needs JDK 25 or later." "$where_to_get_jdk" "Or start only the nodes: --no-demo"
  said=$("$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -cp "$client_jar" -d "$dir/classes" \
    "$tree/clients/examples/DemoInstance.java" 2>&1) || fail "Can't compile the application of the demo." "$said"
}

start_instance() {
  # shellcheck disable=SC2206 # A list of words.
  local options=(-XX:TieredStopAtLevel=1 -XX:-UsePerfData -Xlog:disable $instance_java_opts)
  launch "$1" "$JAVA_HOME/bin/java" "${options[@]}" -Dio.netty.transport.noNative=true \
    -cp "$client_jar:classes" DemoInstance demo "$1" "$instance_endpoints"
}

# --- The demo ---------------------------------------------------------------------------------------------------------

primary=
epoch=0

# Whether an instance has become primary since the marks. Sets primary, epoch and line.
has_primary() {
  local name
  for name in "${instances[@]}"; do
    if find_event "$name" PRIMARY && [[ $line =~ epoch=([0-9]+) ]] && ((BASH_REMATCH[1] > epoch)); then
      primary=$name epoch=${BASH_REMATCH[1]}
      return 0
    fi
  done
  return 1
}

is_standby() {
  find_event "$1" STANDBY && [[ $line == *" primary=$primary epoch=$epoch"* ]]
}

# renewed_after MILLIS: whether the cluster reports the same primary and epoch as the instances, and a lease that was
# renewed after this time.
renewed_after() {
  local json asked
  asked=$(now_millis)
  json=$(coordctl pool demo -o json --timeout 30s 2>/dev/null) || return 1
  [[ $json =~ \"primary\":\ *\{[[:space:]]*\"instanceId\":\ *\"$primary\",[[:space:]]*\"epoch\":\ *\"$epoch\" ]] || return 1
  [[ $json =~ \"leaseRemainingMs\":\ *\"([0-9]+)\" ]] && ((asked + BASH_REMATCH[1] - lease_seconds * 1000 > $1))
}

# Like renewed_after, but ends the demo if an instance has logged a change of the primary since the marks.
primary_continues_after() {
  local name events
  for name in "${instances[@]}"; do
    # A standby may log the earlier change of the primary only now.
    events='(PRIMARY|SUPERSEDED)'
    [[ $name != "$primary" ]] || events='(PRIMARY|STANDBY|SUPERSEDED)'
    if find_event "$name" "$events"; then
      culprit=$name
      fail "The primary changed with the leader." \
        "On a busy machine, an election can last longer than a lease of $lease_seconds s." \
        "Try again: deploy/quickstart.sh --stop, then start."
    fi
  done
  renewed_after "$1"
}

show_start_of_demo() {
  local name said
  step "Start an agent, and three instances of the pool \"demo\""
  start_agent
  compile_application
  await_agent
  if [[ -z $unwatched ]]; then
    say "The instances declare that their work ends with their process, so the agent watches them."
    say "They check in every $check_in_interval. The primary's lease lasts $lease_seconds s, which is the default."
  else
    lease_seconds=$short_lease_seconds check_in_interval=$short_check_in_interval
    say "On this machine, a crash costs the whole lease, because $unwatched."
    say "The instances check in every $check_in_interval. The primary's lease lasts only $lease_seconds s, to keep the demo short."
  fi
  said=$(coordctl pool set demo --check-in-interval "$check_in_interval" --lease-ttl "${lease_seconds}s" --timeout 60s 2>&1) ||
    fail "The cluster rejected the settings of the pool." "$said"
  for name in "${instances[@]}"; do
    start_instance "$name"
  done
  culprit=${instances[0]}
  # If the machine was restarted during an earlier demo, its lease has to end first.
  await 180 "an instance becomes primary" has_primary
  show "$primary is primary, epoch $epoch."
  for name in "${instances[@]}"; do
    culprit=$name
    if [[ $name != "$primary" ]]; then
      await 30 "$name becomes standby" is_standby "$name"
      say "$name is standby."
    fi
  done
  culprit=
}

show_failover() {
  local killed=$primary before=$epoch took
  step "Kill the primary: kill -9 $(pid_of "$primary" || true) ($primary)"
  if [[ -z $unwatched ]] && find_text "$killed" "no agent watches this process"; then
    say "$killed has warned: $line."
  fi
  mark_logs
  kill_hard "$killed"
  await $((lease_seconds + 60)) "another instance becomes primary" has_primary
  took=$(($(millis_of "${line%% *}") - killed_at))
  show "$primary became primary $(seconds "$took") later, epoch $epoch. The lease lasts $lease_seconds s."
  # Nothing else ends a lease that early.
  if [[ -z $unwatched ]] && ((took < lease_seconds * 1000 / 2)); then
    say "The kernel confirmed that $killed had exited, so the agent ended its lease."
  else
    say "The old lease had to end first. Without a report of the agent, $killed might have been alive."
  fi

  step "Restart $killed"
  start_instance "$killed"
  await 60 "$killed becomes standby" is_standby "$killed"
  show "$killed is standby. $primary stays primary."
  culprit=
  ((epoch > before)) || fail "The epoch has not risen: $before, then $epoch." "This is a bug. Please report it."
}

show_leader_change() {
  local killed
  await 30 "a leader" has_leader
  killed=$leader
  step "Kill the leader of the cluster: kill -9 $(pid_of "$leader" || true) ($leader)"
  mark_logs
  kill_hard "$killed"
  await 60 "another leader" has_leader "$killed"
  show "$leader became leader in term $term, within $(seconds $(($(now_millis) - killed_at)))."
  await 60 "$primary renews its lease of epoch $epoch with the new leader" primary_continues_after "$(now_millis)"
  show "$primary is still primary in epoch $epoch. Its check-ins continued."

  step "Restart $killed"
  start_node "$killed"
  await 180 "a response of $killed" all_respond
  show "All ${#nodes[@]} nodes respond. $leader is the leader in term $term."
  culprit=
}

# --- Build and checks -------------------------------------------------------------------------------------------------

newest_in() {
  shopt -s globstar nullglob
  local file newest=$1
  for file in "$tree"/pom.xml "$tree"/coordinator-*/pom.xml "$tree"/coordinator-*/src/main/**/*; do
    if [[ -f $file && $file -nt $newest ]]; then newest=$file; fi
  done
  shopt -u globstar nullglob
  printf '%s' "$newest"
}

# Reason for a build; empty if everything is up to date.
why_build() {
  local stamp=$tree/coordinator-cli/target/quickstart-built jar=$tree/coordinator-cli/target/coordctl.jar newest
  if [[ ! -f $jar ]] || ! compgen -G "$tree/coordinator-server/target/dist/lib/coordinator-server-*.jar" >/dev/null; then
    printf 'not built yet'
    return
  fi
  if [[ ! -f $stamp || $jar -nt $stamp ]]; then stamp=$jar; fi
  newest=$(newest_in "$stamp")
  if [[ $newest != "$stamp" ]]; then printf '%s has changed' "${newest#"$tree"/}"; fi
}

where_to_get_jdk="Install the package openjdk-25-jdk-headless, or get it from https://adoptium.net and set JAVA_HOME to it."

# Sets JAVA_HOME to a JDK 25 or later, also for Maven, or fails.
find_jdk() {
  local javac said
  for javac in ${JAVA_HOME:+"$JAVA_HOME/bin/javac"} javac /usr/lib/jvm/*/bin/javac; do
    said=$("$javac" -J-XshowSettings:properties -version 2>&1) || continue
    if [[ $said =~ javac\ ([0-9]+) ]] && ((BASH_REMATCH[1] >= 25)) && [[ $said =~ java\.home\ =\ ([^$'\n']+) ]]; then
      export JAVA_HOME=${BASH_REMATCH[1]}
      return
    fi
  done
  return 1
}

need_build_tools() {
  local said
  find_jdk || fail "The build needs JDK 25 or later." "$where_to_get_jdk"
  said=$(mvn -B --version 2>&1) || true
  if [[ ! $said =~ Maven\ ([0-9]+)\.([0-9]+) ]] || ((BASH_REMATCH[1] * 1000 + BASH_REMATCH[2] < 3010)); then
    fail "The build needs Maven 3.10 or later." "Put it into PATH, and run this again."
  fi
}

need_space() {
  local megabytes=$1 folder=$2 what=$3 free
  free=$(($(stat -f -c '%a * %S' -- "$folder") >> 20))
  ((free >= megabytes)) ||
    fail "Only $free MB are free in $folder; $what needs about $megabytes MB." "Free space and run this again."
}

build_if_needed() {
  local why began pid
  step "Build"
  if [[ $build == no ]]; then
    say "Skipped because of --no-build."
    return
  fi
  why=$(why_build)
  if [[ -z $why ]]; then
    say "Everything is built and up to date."
    return
  fi
  need_build_tools
  need_space 500 "$tree" "building"
  say "Reason: $why." "The first build downloads libraries, which can last minutes."
  began=$(now_millis)
  culprit=build
  (cd "$tree" && exec mvn -B -q -Dmaven.test.skip=true -Dcyclonedx.skip -Dmanual.skip package -pl coordinator-server,coordinator-cli -am) </dev/null >"$dir/log/build.log" 2>&1 &
  pid=$!
  builder=$pid
  while kill -0 "$pid" 2>/dev/null; do
    if [[ -n $bold ]]; then printf '\r   Building ... %d s ' $((($(now_millis) - began) / 1000)); fi
    sleep 0.5
  done
  builder=
  if [[ -n $bold ]]; then printf '\r\e[K'; fi
  wait "$pid" || fail "The build failed."
  : >"$tree/coordinator-cli/target/quickstart-built"
  culprit=
  show "Built in $(seconds $(($(now_millis) - began)))."
}

is_busy() {
  (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null
}

# Process that listens on a port, if ss or lsof shows it.
who_listens() {
  local said=''
  if type -P ss >/dev/null; then
    said=$(ss -Hltnp "sport = :$1" 2>/dev/null || true)
    if [[ $said =~ \(\"([^\"]+)\",pid=([0-9]+) ]]; then
      printf ', by process %s (%s)' "${BASH_REMATCH[2]}" "${BASH_REMATCH[1]}"
    fi
  elif type -P lsof >/dev/null; then
    said=$(lsof -nP -t -iTCP:"$1" -sTCP:LISTEN 2>/dev/null || true)
    if [[ -n $said ]]; then printf ', by process %s' "${said%%$'\n'*}"; fi
  fi
}

check_ports() {
  local node port busy=()
  for node in "${nodes[@]}"; do
    for port in $(($(api_port "$node"))) $(($(api_port "$node") + 1)) $(($(api_port "$node") + 2)); do
      if is_busy "$port"; then busy+=("port $port is in use$(who_listens "$port")"); fi
    done
  done
  ((${#busy[@]} == 0)) || fail "Ports are in use. Nothing was started." "${busy[@]}" \
    "Stop these processes, or choose other ports: --port-base 17400"
}

# --- The folder -------------------------------------------------------------------------------------------------------

is_ours() {
  [[ -f $marker ]]
}

choose_ports() {
  local stored=''
  # The ports are fixed once the cluster exists.
  if is_ours && [[ -f $dir/cluster-id ]]; then read -r stored <"$marker" || true; fi
  if [[ -n $stored && -n $port_base && $stored != "$port_base" ]]; then
    fail "The cluster in $dir uses the ports from $stored." "Omit --port-base, or remove the cluster first: --clean"
  fi
  port_base=${port_base:-${stored:-7400}}
  if [[ ! $port_base =~ ^[0-9]{4,5}$ ]] || ((10#$port_base < 1024 || 10#$port_base > 65513)); then
    fail "--port-base must be from 1024 to 65513, not $port_base."
  fi
  port_base=$((10#$port_base))
  endpoints=127.0.0.1:$port_base,127.0.0.1:$((port_base + 10)),127.0.0.1:$((port_base + 20))
}

open_folder() {
  if [[ $dir == *[\"\\]* || $dir == *[[:cntrl:]]* ]]; then
    fail "The folder's name contains a quote, a backslash or a control character: $dir"
  fi
  if [[ -e $dir ]] && ! is_ours && [[ ! -d $dir || -n $(ls -A -- "$dir") ]]; then
    fail "$dir exists and was not created by this script." "Choose another folder: --dir DIR"
  fi
  mkdir -p "$dir/log" "$dir/run" || fail "Can't create $dir."
  printf '%d\n' "$port_base" >"$marker"
}

# Only one quickstart at a time. Replaces the lock of a process that has ended.
lock() {
  local other=''
  if ! (set -o noclobber && printf '%s\n' "$$" >"$dir/lock") 2>/dev/null; then
    read -r other <"$dir/lock" || true
    if [[ $other =~ ^[0-9]+$ && $(command_line "$other") == *quickstart.sh* ]]; then
      fail "Another quickstart uses $dir: process $other."
    fi
    printf '%s\n' "$$" >"$dir/lock"
  fi
  locked=yes
}

# --- Exit -------------------------------------------------------------------------------------------------------------

locked=no
builder=

leave() {
  local status=$? name servers_started=() instances_started=()
  trap - EXIT INT TERM HUP
  set +e
  [[ -z $builder ]] || kill "$builder" 2>/dev/null
  if [[ $finished == no && $action == start ]]; then
    if [[ -n $culprit && -n $(log_since "$culprit") ]]; then
      printf '\n  Last lines of %s:\n' "$dir/log/$culprit.log" >&2
      log_since "$culprit" | tail -n 15 >&2
    fi
    if ((${#started[@]})); then
      for name in "${started[@]}"; do
        if [[ $name == instance-* ]]; then instances_started+=("$name"); else servers_started+=("$name"); fi
      done
      stop_all 6 "${instances_started[@]}"
      stop_all 10 "${servers_started[@]}"
      printf '\n  All started processes were stopped. The logs are in %s.\n' "$dir/log" >&2
    fi
    ((status != 0)) || status=1
  fi
  [[ $locked == no ]] || rm -f -- "$dir/lock"
  exit "$status"
}
trap leave EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

show_next_steps() {
  local again=
  if [[ $dir != "$tree/.quickstart" ]]; then again=" --dir $(printf '%q' "$dir")"; fi
  printf '\n%sTry next%s\n' "$bold" "$plain"
  # shellcheck disable=SC2016 # The user's shell expands it.
  printf '  export PATH=%q:$PATH\n' "$here/bin"
  printf '  export COORDCTL_ENDPOINTS=%s\n' "$endpoints"
  printf '  %-32s %s\n' \
    "coordctl status" "nodes and leader" \
    "coordctl pool demo" "primary, its reason, and its successor" \
    "coordctl history demo" "each change of the primary, and its cause" \
    "coordctl doctor" "what needs attention" \
    "coordctl watch" "changes as they happen" \
    "coordctl join demo instance-d" "another instance, in this terminal"
  printf '  tail -f %q/instance-*.log\n' "$dir/log"
  printf '  curl http://127.0.0.1:%d/v1/pools/demo\n' $((port_base + 2))
  printf '  open http://127.0.0.1:%d/ in a browser\n' $((port_base + 2))
  printf '\nThe cluster keeps running. To stop it, or to remove it:\n'
  printf '  %q --stop%s\n  %q --clean%s\n' "$here/quickstart.sh" "$again" "$here/quickstart.sh" "$again"
}

start() {
  local alive began
  choose_ports
  open_folder
  lock
  alive=$(running "${nodes[@]}")
  if [[ -n $alive ]]; then
    printf 'The cluster in %s already runs: %s\n\n' "$dir" "$alive$(running agent "${instances[@]}")"
    start_nodes_again
    start_agent_again
    coordctl status || true
    show_next_steps
    finished=yes
    return
  fi
  stop_everything
  printf 'Demo with three nodes. Its files are in %s\n' "$dir"
  began=$(now_millis)
  check_ports
  need_space 200 "$dir" "running"
  build_if_needed
  start_nodes
  if [[ $demo == yes ]]; then
    show_start_of_demo
    show_failover
    show_leader_change
  fi
  finished=yes
  printf '\nDone in %s.\n' "$(seconds $(($(now_millis) - began)))"
  show_next_steps
}

stop() {
  if ! is_ours; then
    printf '%s contains no quickstart.\n' "$dir"
    return
  fi
  choose_ports
  lock
  if [[ -z $(running "${nodes[@]}" agent "${instances[@]}") ]]; then
    printf 'No process of %s runs.\n' "$dir"
    return
  fi
  printf 'Stopping: %s\n' "$(running "${instances[@]}" agent "${nodes[@]}")"
  stop_everything
  printf 'Stopped. The next start continues with the data in %s.\n' "$dir"
}

clean() {
  if [[ ! -e $dir ]]; then
    printf '%s does not exist.\n' "$dir"
    return
  fi
  is_ours || fail "$dir was not created by this script, so it is not removed."
  choose_ports
  lock
  stop_everything
  local left
  left=$(running "${nodes[@]}" agent "${instances[@]}")
  [[ -z $left ]] || fail "$dir is not removed, because these processes still run: $left"
  rm -rf -- "$dir"
  printf 'Stopped, and removed %s.\n' "$dir"
}

"$action"
