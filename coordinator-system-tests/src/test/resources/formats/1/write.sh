#!/usr/bin/env bash
# Writes the files of a release: write.sh TREE OUTPUT, with the built tree of that release. Uses ports 7400 to 7412.
set -euo pipefail
tree=$(realpath "$1") out=$(realpath -m "$2")
ctl=$tree/deploy/bin/coordctl server=$tree/deploy/bin/coordinator-server url=http://127.0.0.1:7402/v1
export COORDINATOR_JAVA_OPTS=-Xmx256m
mkdir -p "$out"
work=$(mktemp -d)
pid= second=
trap '[[ -z $pid$second ]] || kill $pid $second; rm -rf "$work"' EXIT
printf 'whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw\n' >"$work/secret"
chmod 600 "$work/secret"
cat >"$work/node.yaml" <<YAML
node: {id: n1, data_dir: "$work/data"}
cluster:
  id: first-format
  nodes: [{id: n1, raft: "127.0.0.1:7401", api: "127.0.0.1:7400"}]
http: {listen: "127.0.0.1:7402"}
metrics: {max_pools: 100}
webhooks:
  - {name: pager, url: "http://127.0.0.1:7409/", secret_files: ["$work/secret"]}
YAML

start() {
  "$server" --config "$work/node.yaml" "$@" >>"$out/node.log" 2>&1 &
  pid=$!
  until curl -fs -m 2 -o "$work/ready" "$url/pools"; do
    kill -0 "$pid"
    sleep 0.2
  done
}
stop() {
  kill "$pid"
  wait "$pid" || true
  pid=
}
await_snapshot() { # Of all that has been written.
  local index
  index=$(curl -fsS "$url/pools" | jq -r .logIndex)
  for _ in {1..300}; do
    sleep 0.2
    compgen -G "$work/data/snapshot/snapshot_*" | awk -F_ -v wanted="$index" '$NF >= wanted + 0 { found = 1 } END { exit !found }' && return
  done
}
request() { # METHOD PATH [JSON]
  curl -sS --fail-with-body -m 10 -X "$1" -H "Content-Type: application/json" ${3:+-d "$3"} "$url/$2" >>"$out/responses"
  echo >>"$out/responses"
}
is_second_major() { "$ctl" cluster hold-upgrade --help 2>/dev/null | grep -q hold-upgrade; }
# So long that nothing expires while a test runs. Since 1.2.0, it leaves room for a cap below the highest TTL.
interval=3600000
! "$ctl" help site >/dev/null 2>&1 || interval=3000000
long="\"checkInIntervalMs\": \"$interval\", \"leaseTtlMs\": \"$((3 * interval))\""
long+=', "retentionMs": "2592000000", "drainTimeoutMs": "3600000"'
settings() { request PATCH "pools/$1/settings" "{$long${2:+, $2}}"; }
seq=0
check_in() { # POOL INSTANCE [MORE]
  seq=$((seq + 1))
  request POST "pools/$1/instances/$2:checkIn" "{\"incarnation\": \"7\", \"seq\": \"$seq\"${3:+, $3}}"
}
operate() { # PATH [MORE]
  request POST "pools/$1" "{\"requestedBy\": \"alice@laptop\", \"comment\": \"reason of ${1#*:}\"${2:+, $2}}"
}

"$server" bootstrap --config "$work/node.yaml"

# Since 1.0.0: a pool with checkpoints, one with a stated lease, and one with the record of a finished job.
newer_features() { # SUFFIX of the pools
  "$ctl" checkpoint --help >/dev/null 2>&1 || return 0
  local epoch
  settings "saved$1"
  check_in "saved$1" a
  epoch=$(curl -fsS "$url/pools/saved$1" | jq .pool.primary.epoch)
  check_in "saved$1" a "\"checkpointWrite\": {\"epoch\": $epoch, \"values\": {\"offset\": \"5000\", \"city\": \"Zürich\"}}"
  check_in "stated$1" a '"leaseTtlMs": "7200000"'
  settings "job$1"
  "$ctl" run --pool "job$1" --id a --state-dir "$work/state" --schedule '*/2 * * * * *' -- true >>"$out/run.log" 2>&1 &
  second=$!
  timeout 60 bash -c "until curl -fsS '$url/pools/job$1' | grep -q JOB_RESULT_OK; do sleep 0.2; done"
  kill "$second"
  wait "$second" || true
  second=
}

# Since 1.1.0: a pool whose primary's process has died.
dead_process() { # SUFFIX of the pool
  "$ctl" help cron >/dev/null 2>&1 || return 0
  settings "died$1"
  check_in "died$1" a
  request POST "pools/died$1/instances/a:leave" '{"incarnation": "7", "seq": "1000", "processDied": true}'
}

# Since 1.2.0: a pool with a preferred site, a failed run, a stopped run and a hold of its jobs; and a cap of the TTL.
sites_and_job_reports() { # SUFFIX of the pool, CAP in ms
  "$ctl" help site >/dev/null 2>&1 || return 0
  local pool=reported$1 fields
  settings "$pool"
  check_in "$pool" a
  request POST policy:preferSite "{\"site\": \"ams\", \"prefix\": \"$pool\", \"requestedBy\": \"alice@laptop\"}"
  request POST policy:capLeaseTtl "{\"maxLeaseTtlMs\": \"$2\"}"
  fields=$(curl -fsS "$url/pools/$pool" | jq -c '.pool.primary.epoch as $epoch | "2026-01-01T00:00:00Z" as $due | {
    checkpointWrite: {epoch: $epoch, values: {"job/report": ({next: 4102444800} | tojson)}},
    jobReport: {
      jobs: [{name: "report", source: {title: "Nightly report", file: "/etc/crontab", line: 3}, timeLimitMs: 60000,
        stoppable: true, background: {epoch: $epoch, count: 1, firstDue: $due, lastDue: $due}}],
      incidents: [{job: "report", kind: "JOB_INCIDENT_KIND_FAILED", due: $due, exitStatus: 3}]}}')
  check_in "$pool" a "${fields:1:-1}"
  operate "$pool/jobs/report:stop"
  operate "$pool:holdJobs"
}

# Since 1.3.0: a pool whose instances report the new problems of a host, and one of them has left.
host_problems() { # SUFFIX of the pool
  "$ctl" help install >/dev/null 2>&1 || return 0
  local pool=troubled$1
  settings "$pool"
  check_in "$pool" a '"jobReport": {"problems": [
    {"kind": "HOST_PROBLEM_KIND_DAEMON_STAYS", "text": "a daemon stays"},
    {"kind": "HOST_PROBLEM_KIND_GUARD_STAND_IN", "text": "no native guard"}]}'
  check_in "$pool" b '"jobReport": {"problems": [{"kind": "HOST_PROBLEM_KIND_START_DOUBTED", "text": "the user is unknown"}]}'
  check_in "$pool" c '"jobReport": {"problems": [{"kind": "HOST_PROBLEM_KIND_START_FAILED", "text": "no such file"}]}'
  request POST "pools/$pool/instances/c:leave" '{"incarnation": "7", "seq": "1000"}'
}

# Since 1.4.0: a pool whose standby has found its service running.
work_on_standby() { # SUFFIX of the pool
  "$ctl" help force-start >/dev/null 2>&1 || return 0
  local pool=doubled$1
  settings "$pool"
  check_in "$pool" a
  check_in "$pool" b '"jobReport": {"problems": [{"kind": "HOST_PROBLEM_KIND_RAN_ON_STANDBY", "text": "worker.service was running"}]}'
}

# Since 1.5.0: the hosts of that pool also report the problems of a group.
group_problems() { # SUFFIX of the pool
  [[ $("$ctl" help install 2>/dev/null) == *--check-options* ]] || return 0
  check_in "doubled$1" a '"jobReport": {"problems": [{"kind": "HOST_PROBLEM_KIND_PART_DOWN", "text": "no web"}]}'
  check_in "doubled$1" c '"jobReport": {"problems": [
    {"kind": "HOST_PROBLEM_KIND_TERM_FAILED", "text": "crashed"},
    {"kind": "HOST_PROBLEM_KIND_START_REFUSED", "text": "no gate"}]}'
}

# Since 1.6.0: a pool in which the terms of two instances have failed, so that the third one is primary.
failed_terms() { # SUFFIX of the pool
  grep -qs coordinator_pools_failing "$tree/docs/reference/metrics.md" || return 0
  local instance
  settings "failed$1"
  check_in "failed$1" a '"priority": 2'
  check_in "failed$1" b '"priority": 1'
  check_in "failed$1" c
  for instance in a b; do
    check_in "failed$1" "$instance" '"priority": 1'
    check_in "failed$1" "$instance" '"release": true, "electable": false, "unelectableReason": "no database"'
    check_in "failed$1" "$instance" '"priority": 1'
  done
  check_in "failed$1" c
}

epoch_of() { curl -fsS "$url/pools/$1" | jq .pool.primary.epoch; }

# Since 2.0.0: a pool whose work has failed twice and that has a newcomer, one whose primary has given way, and one in
# which a move waits for a job. The commands of the operator have conditions.
reports_of_work() { # SUFFIX of the pools
  is_second_major || return 0
  local pool=crashed$1 installed='"labels": {"coordinator/installed": "true"}' epoch
  settings "$pool"
  check_in "$pool" a "$installed"
  check_in "$pool" b '"work": {"startedEpoch": 0}'
  request POST "pools/$pool/instances/a:leave" '{"incarnation": "7", "seq": "1000", "work": {"failure": {"reason": "status 3"}}}'
  check_in "$pool" b '"work": {"startedEpoch": 0}'
  epoch=$(epoch_of "$pool")
  check_in "$pool" b "\"work\": {\"startedEpoch\": $epoch}"
  check_in "$pool" c
  check_in "$pool" b "\"release\": true, \"work\": {\"failure\": {\"epoch\": $epoch, \"reason\": \"IOException\"}}"
  check_in "$pool" c

  pool=gave-way$1
  settings "$pool"
  check_in "$pool" a
  check_in "$pool" b
  check_in "$pool" a '"work": {"failingParts": [{"job": "report", "reason": "status 4"}]}'
  check_in "$pool" a '"release": true'
  check_in "$pool" b
  operate "$pool/instances/a:cordon" # Or b would give way too, a minute later.
  check_in "$pool" b '"work": {"failingParts": [{"member": "web.service", "reason": "status 5"}]}'

  pool=awaiting$1
  settings "$pool"
  check_in "$pool" a
  check_in "$pool" b
  epoch=$(epoch_of "$pool")
  operate "$pool:updateCheckpoints" "\"values\": {\"offset\": \"1\"}, \"epoch\": $epoch"
  operate "$pool:switchOver" "\"epoch\": $epoch, \"successor\": \"b\""
  check_in "$pool" a '"work": {"awaitedJob": "backup"}'

  pool=insisting$1
  settings "$pool"
  check_in "$pool" a
  check_in "$pool" b
  operate "$pool:switchOver" '"interruptJobs": true'
}

# Into a snapshot.
start --set raft.snapshot_interval=10s
! is_second_major || request POST policy:capLeaseTtl '{"maxLeaseTtlMs": "10800000"}' # A new cluster has a lower cap.
settings held '"safetyMarginMs": "60000", "flapWindowMs": "7200000", "failback": false, "holdDownMs": "5000"'
check_in held a '"address": "10.0.0.1:80", "labels": {"zone": "z1", "size": "groß"}, "info": {"build": 17, "tags": ["x", 1.5, true]}'
check_in held b '"address": "10.0.0.2:80", "priority": 5'
check_in held c '"electable": false, "unelectableReason": "still loading"'
operate held:switchOver '"to": "b"'
check_in held a '"release": true'
check_in held b '"address": "10.0.0.2:80", "priority": 5'
settings paused
check_in paused a
check_in paused b
operate paused:pause
settings cordoned
check_in cordoned a
check_in cordoned b
operate cordoned/instances/b:cordon
settings evicted
check_in evicted a
check_in evicted b '"address": "10.0.0.2:80"'
operate evicted/instances/b:evict
settings scheduled
check_in scheduled a
check_in scheduled b
operate scheduled:scheduleSwitchOver "\"to\": \"b\", \"at\": \"$(date -u -d '+29 days' +%FT%TZ)\""
settings gone
request DELETE pools/gone
settings deleted
check_in deleted a
request DELETE pools/deleted
newer_features ''
dead_process ''
sites_and_job_reports '' 10700000
host_problems ''
work_on_standby ''
group_problems ''
failed_terms ''
reports_of_work ''
await_snapshot
stop

# Into the log behind that snapshot.
start
settings bootstrapping '"minCandidates": 3, "bootstrapWaitMs": "0"'
check_in bootstrapping a
settings vacant
check_in vacant a
operate vacant/instances/a:cordon
check_in vacant a '"release": true'
settings draining
check_in draining a
check_in draining b
operate draining:switchOver
settings designated
check_in designated a
check_in designated b
operate designated:failOver '"unsafeNow": true'
settings claimed
check_in claimed a
check_in claimed b '"holdingEpoch": "4711"'
settings superseded
check_in superseded a
request POST pools/superseded/instances/a:leave '{"incarnation": "7", "seq": "1000"}'
request POST pools/superseded/instances/a:checkIn '{"incarnation": "8", "seq": "1"}'
check_in held b '"address": "10.0.0.2:81", "priority": 6, "labels": {"zone": "z2"}'
operate held/instances/a:cordon '"forMs": "86400000"'
request PATCH pools/untouched/settings '{"minCandidates": 2}'
newer_features -in-log
dead_process -in-log
sites_and_job_reports -in-log 10600000
host_problems -in-log
work_on_standby -in-log
group_problems -in-log
failed_terms -in-log
reports_of_work -in-log
# A second node, added and removed.
sed -e 's/id: n1, data_dir: "[^"]*/&2/; s/{id: n1/{id: n2/g; s/:740\([0-2]\)"/:741\1"/g' "$work/node.yaml" >"$work/n2.yaml"
"$server" join --config "$work/n2.yaml"
"$server" --config "$work/n2.yaml" >>"$out/n2.log" 2>&1 &
second=$!
until "$ctl" cluster add n2 --api 127.0.0.1:7410 --raft 127.0.0.1:7411 --endpoints 127.0.0.1:7400 --requested-by alice; do sleep 1; done
"$ctl" cluster remove n2 --endpoints 127.0.0.1:7400 --requested-by alice --comment 'not needed'
kill "$second"
wait "$second" || true
second=
"$ctl" backup save --endpoints 127.0.0.1:7400 "$out/state.backup"
stop

# The responses of this release itself, after a restart and after a restore, by path; without fields that change with time.
cp -a "$work/data" "$out/data"
responses() { # PATH...
  local pool path
  ! curl -fs -o /dev/null "$url/policy" || set -- "$@" /v1/policy
  for pool in $(curl -fsS "$url/pools" | jq -r '.pools[].name'); do
    set -- "$@" "/v1/pools/$pool/instances" "/v1/pools/$pool/history?limit=1000"
    ! curl -fs -o /dev/null "$url/pools/$pool/checkpoints" || set -- "$@" "/v1/pools/$pool/checkpoints"
  done
  for path; do
    curl -fsS "http://127.0.0.1:7402$path" | jq --arg path "$path" '{($path): del(.logIndex)}'
  done | jq -s --indent 1 'add | walk(if type == "object" then
    del(.leaseRemainingMs, .remainingMs, .lastCheckInAgoMs, .liveForMs, .callOffInMs, .grantsNothingForMs, .overdue, .heldForMs)
    | if .cause == "CHANGE_CAUSE_RECOVERED" then del(.time) else . end else . end)'
}
start
responses /v1/pools /v1/cluster/changes /.well-known/jwks.json >"$out/started.json"
curl -fsS http://127.0.0.1:7402/metrics | grep '^# TYPE coordinator_' | sort >"$out/metrics.txt"
stop
rm -r "$work/data"
sed -i "s/id: first-format/id: $("$server" new-cluster-id --restore "$out/state.backup")/" "$work/node.yaml"
"$server" restore --config "$work/node.yaml" "$out/state.backup"
start
responses /v1/pools >"$out/restored.json"
stop

# Since 2.0.0: two clusters that containers have created, and that outwait a lost one. The second has a snapshot.
folders=(data)
if is_second_major; then
  sed -i "/^cluster:/{n; s/id: .*/id: first-format/}" "$work/node.yaml"
  for folder in automatic-in-log automatic; do
    rm -r "$work/data"
    "$server" bootstrap --wait --config "$work/node.yaml"
    start --set raft.snapshot_interval=10s
    check_in waiting a
    [[ $folder == *-in-log ]] || await_snapshot
    stop
    cp -a "$work/data" "$out/$folder"
    folders+=("$folder")
  done
fi

# Every start creates these again.
rm -rf "$out"/*/{lock,native} "$out"/*/log/{LOCK,LOG*}
# The protobuf files, without comments and imports.
cat >"$work/Protos.java" <<'JAVA'
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;

class Protos {
    public static void main(String[] files) throws Exception {
        var own = FileDescriptorSet.newBuilder();
        for (var file : FileDescriptorSet.parseFrom(System.in).getFileList()) {
            if (file.getPackage().startsWith("coordinator.")) own.addFile(file.toBuilder().clearSourceCodeInfo());
        }
        own.build().writeTo(System.out);
    }
}
JAVA
java -cp "$(echo "$tree"/coordinator-server/target/dist/lib/protobuf-java-[0-9]*.jar)" "$work/Protos.java" \
  <"$tree/coordinator-proto/target/classes/dev/coordinator/protos.binpb" >"$out/protos.binpb"
(cd "$out" && jar --create --no-manifest --file files.zip "${folders[@]}" state.backup protos.binpb)
