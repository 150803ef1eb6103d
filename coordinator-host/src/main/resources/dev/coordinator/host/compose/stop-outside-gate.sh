#!/bin/sh
# Stops the containers of a project that run outside its slice, where the guard can't kill them. The guard and the backstop run
# it at each stop, and have their proof only when it succeeds. A Docker that doesn't respond can't prevent that.
#
# Arguments: CGROUPS IDS KILL_TIME FOLDER PROJECT SERVICES [COMMAND...]
#   IDS        a file with the containers that coordctl has seen. Docker is asked for newer ones, except those of "compose run"
#   KILL_TIME  the file in which the guard records its time to kill
#   PROJECT    its name; may be empty
#   SERVICES   its active services, separated by spaces
#   COMMAND    runs at the same time, and must succeed too
set -u
cgroups=$1 known=$2 kill_time=$3 folder=$4 project=$5 services=$6
shift 6
"$@" &
other=$!
exec 2>/dev/null # The shell would log "Killed" for each command that exceeds its time.

# Prints the cgroups with a process of the container with this id, or of all containers.
running() { # [ID]
    for cgroup in "$cgroups"/*.slice/docker-*.scope "$cgroups"/*.slice/*.slice/docker-*.scope \
        "$cgroups"/*.slice/*.slice/*.slice/docker-*.scope; do
        case $cgroup in
            */docker-${1:-}*) read -r state <"$cgroup/cgroup.events" && [ "$state" = 'populated 1' ] && echo "$cgroup" ;;
        esac
    done
}

# Prints the seconds that the containers get to stop in order: Docker's default, unless the lease ends before.
grace() {
    left=10
    if [ -e "$kill_time" ]; then
        read -r now _ </proc/uptime
        left=$((($(od -An -td8 "$kill_time") + 0) / 100 - ${now%.*} - 2))
    fi
    echo $((left < 0 ? 0 : left > 10 ? 10 : left))
}

# Fails if a container still had a process.
kill_running() {
    status=0
    for id in $ids; do
        cgroup=$(running "$id")
        [ -z "$cgroup" ] || { echo 1 >"$cgroup/cgroup.kill"; status=1; }
    done
    return "$status"
}

ids=''
[ ! -e "$known" ] || read -r ids <"$known"
# At the end of the lease, the kill waits for no daemon.
[ -z "$ids" ] || [ "$(grace)" != 0 ] || kill_running
label=label=com.docker.compose
# A question would start a Docker that the operator has stopped.
if [ -n "$ids$(running)" ] && timeout -s KILL 2 systemctl --quiet is-active docker.service; then
    listed=$(timeout -s KILL 2 docker --context default ps --no-trunc --format '{{.Label "com.docker.compose.service"}}={{.ID}}' \
        --filter "$label.oneoff=False" --filter "$label.project${project:+=$project}" --filter "$label.project.working_dir=$folder")
    for container in $listed; do
        case " $services " in
            *" ${container%=*} "*) ids="$ids ${container#*=}" ;;
        esac
    done
    seconds=$(grace)
    # Docker must learn of the stop, because it would restart a container that was only killed.
    # shellcheck disable=SC2086 # Each id is a word.
    [ -z "$ids" ] || timeout -s KILL $((${seconds:-0} + 2)) docker --context default stop -t "${seconds:-0}" $ids >/dev/null
fi

kill_running
result=$?
wait "$other" && exit "$result"
