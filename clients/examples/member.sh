#!/bin/bash -p
# Instance of a pool. Needs bash, curl, jq and Linux.
#
#     COORDINATOR_URLS=http://n1:7402,http://n2:7402,http://n3:7402 ./member.sh POOL INSTANCE
#
# Guide: docs/guide/clients.md To run a program only while this instance is primary, use `coordctl run`. It also stops
# programs that ignore TERM, and when it is killed itself.

# The caller's shell settings must not change this script. With -p, bash ignores BASH_ENV, options and exported functions.
[[ $- == *p* ]] || exec "$BASH" -p -- "$0" "$@"
unset BASH_COMPAT CDPATH EXECIGNORE FUNCNEST GLOBIGNORE POSIXLY_CORRECT TMOUT
export -n BASHOPTS SHELLOPTS
PATH=${PATH:+$PATH:}/usr/local/bin:/usr/bin:/bin
# Basic tools come from the system, even if the PATH lacks them or has other programs of these names.
for tool in {/bin,/usr/bin}/{grep,head,mktemp,od,rm,sed,shuf,sleep,tr}; do [[ ! -x $tool ]] || hash -p "$tool" "${tool##*/}"; done
set -u

# URLs are separated by commas or spaces; "http://" may be omitted. `docker --env-file` keeps quotes and carriage
# returns.
read -rd '' -a urls < <(tr ",\"'\r" '    ' <<<"${COORDINATOR_URLS:-http://localhost:7402}")
for i in "${!urls[@]}"; do
    while [[ ${urls[i]} == */ ]]; do urls[i]=${urls[i]%/}; done
    [[ ${urls[i]} == *://* ]] || urls[i]=http://${urls[i]}
done
if [[ $# != 2 || -z $1 || -z $2 || ${#urls[@]} == 0 ]]; then
    echo "usage: COORDINATOR_URLS=http://n1:7402,http://n2:7402 $0 POOL INSTANCE" >&2
    exit 2
fi
mapfile -t urls < <(shuf -e -- "${urls[@]}") # spreads the instances over the nodes
pool=$1 instance=$2
path=/v1/pools/$(jq -rn --arg n "$pool" '$n|@uri')/instances/$(jq -rn --arg n "$instance" '$n|@uri') || exit

incarnation=$(($(od -An -N7 -tu8 /dev/urandom) + 1)) # identifies this process
seq=0 nonce=0
holding= # epoch of the lease; 0: no lease; empty: unknown
valid_until=0
renew_by=0 # when the next renewal must be confirmed
interval=0 # between check-ins, by the last response
max_wait=16000 short_until=0 # of long polls; shorter for an hour after a proxy has ended one
cuts=0     # long polls in a row that ended early without a response
prompt=    # set if the next response must not be delayed
role=     # last logged role
failures= # failures logged since the last response
leaving=
child=
response=$(mktemp) || exit

begin_work() { # $1: fencing token, for every write. Starts the work and returns
    echo "primary epoch=$1"
}

end_work() { # stops the work before it returns, within the safety margin of the pool
    echo "standby"
}

log() { # leaves out the password of a URL
    sed -E 's|://[^/ @]*@|://|g' <<<"$pool/$instance: $*" >&2
}

# Sets $now, in milliseconds, from a monotonic clock that includes the time for which the machine was suspended. In some
# sandboxes the uptime follows the wall clock. If that is set back, a lease would last too long, so the time that timers
# measured counts too.
now=0 seen=
read_clock() { # $1: minimum of milliseconds since the last call, measured by a timer
    local up passed
    read -r up _ </proc/uptime
    up=$((10#${up%.*} * 1000 + 10#${up#*.} * 10))
    passed=$((up - ${seen:-up})) seen=$up
    ((passed > 0 && passed >= ${1:-0} - 20)) || passed=${1:-0}
    now=$((now + passed))
}

is_primary() { [[ -n $holding && $holding != 0 ]]; }

# Stops the work when the lease ends. Called at least every second, because timers stop while the machine is suspended.
guard() { # $1: as for read_clock
    read_clock "${1:-0}"
    ! is_primary || ((now < valid_until)) || stop
}

pause() { # $1: milliseconds
    local until=$((now + $1)) left
    while [[ -z $leaving ]] && (((left = until - now) > 0)); do
        is_primary && left=$((left < valid_until - now ? left : valid_until - now))
        left=$((left > 1000 ? 1000 : left > 10 ? left : 10))
        sleep "$((left / 1000)).$(printf %03d $((left % 1000)))" &
        child=$!
        wait "$child" || left=0 # a signal ended it
        child=
        guard "$left"
    done
}

stop() {
    if is_primary; then
        valid_until=0
        end_work
        holding=0 # only now, because 0 tells the cluster that the work has stopped
    fi
}

# $1: verb, $2: timeout in milliseconds, $3: body. Writes the response to the file $response and sets $status; 000: no
# response.
post() {
    local left=$2
    exec 3< <(
        exec curl -sS --max-time "$(($2 / 1000)).$(printf %03d $(($2 % 1000)))" -o "$response" -D "$response.head" \
            -w '%{http_code}\n' -H 'Content-Type: application/json' -d "$3" "${urls[0]}$path$1" 2>"$response.error"
    )
    child=$! status=
    until read -r -t 0.5 status <&3 || (($? <= 128)); do
        guard 500
        # Normally, curl ends by its own timeout.
        if [[ -n $leaving && $1 != :leave* ]] || (((left -= 500) < -5000)); then
            kill "$child" 2>/dev/null
            break
        fi
    done
    child=
    exec 3<&-
    guard
    status=${status:-000}
}

check_in() { # sets $after, the milliseconds until the next check-in
    local patience=20000 wait=0 query='' said sent answered reason epoch valid
    guard
    sent=$now # before the request is built, because the lease starts here
    seq=$((seq + 1)) # for every attempt, also a retry
    # Leaves a primary time to try another node before its lease ends.
    is_primary && patience=$(((valid_until - sent) / 2 < patience ? (valid_until - sent) / 2 : patience))
    patience=$((patience > 50 ? patience : 50))
    ((now < short_until)) || max_wait=16000
    [[ -z $holding || -n $prompt ]] || wait=$((patience * 8 / 10 < max_wait ? patience * 8 / 10 : max_wait))
    # A delayed renewal counts only when its response arrives. So no wait outlasts the interval.
    is_primary && wait=$((renew_by - sent < wait ? renew_by - sent : wait))
    ((wait < 100)) || query="?wait=${wait}ms"
    said="{\"incarnation\":\"$incarnation\",\"seq\":\"$seq\",\"nonce\":\"$nonce\"${holding:+,\"holdingEpoch\":\"$holding\"}}"
    post ":checkIn$query" "$patience" "$said"
    nonce=0 prompt=
    if [[ $status == 400 && -z $role ]] && grep -q '"INVALID_FIELD"' "$response"; then
        log "the cluster can never accept this instance: $(jq -r .message "$response")"
        exit 2
    elif [[ $status =~ ^(000|502|504)$ ]] && ((wait > 1000 && now - sent >= 1000 && now - sent < wait + 1000)) &&
        [[ -z $leaving ]] && ((++cuts > 1 || 10#$status == 504)); then # a node that fails looks the same, but only once
        max_wait=$((wait > 2000 ? wait / 2 : 1000)) short_until=$((now + 3600000)) cuts=0 prompt=1 after=0
        log "a request to ${urls[0]} was ended after $(((now - sent) / 1000)) s; long polls now last $((max_wait / 1000)) s"
        return
    elif [[ $status != 200 ]]; then
        missed
        return
    fi
    read -r answered reason epoch valid after nonce said \
        < <(jq -r '[.role,.reason,.epoch,.leaseValidMs,.nextCheckInMs,.nonce,.seq]|join(" ")' "$response" 2>/dev/null)
    if [[ ${said:-} != "$seq" ]]; then
        status="a response to another check-in"
        missed
        return
    fi
    missing=0 interval=$((now - sent + after))
    ((wait < 100 || now - sent < wait - 20)) || cuts=0
    [[ -z $failures ]] || log "${urls[0]} responds"
    failures=
    [[ $answered == "$role" ]] || log "${answered#ROLE_} (${reason#ROLE_REASON_})"
    role=$answered
    if [[ $role == ROLE_SUPERSEDED ]]; then
        leaving=superseded after=0 # so that the next process needn't wait for the end of this lease
    elif [[ $reason == ROLE_REASON_PROVE_INCARNATION ]]; then
        after=0
    elif [[ $role == ROLE_PRIMARY ]]; then
        [[ $epoch == "$holding" ]] || stop # can last long, so the clock is read after it
        read_clock
        if ((sent + valid <= now)) || [[ -n $leaving && $epoch != "$holding" ]]; then
            after=0 # the lease has ended already, or this instance is leaving
            return
        fi
        valid_until=$((sent + valid)) renew_by=$((now + after))
        # The next renewal is a long poll that ends when the interval does.
        wait=$((interval / 2 < max_wait ? interval / 2 : max_wait))
        ((wait < 100)) || after=$((after - wait))
        [[ $epoch == "$holding" ]] || { holding=$epoch && begin_work "$epoch"; }
    elif is_primary; then # DRAINING: must stop; any other role: the lease has ended
        stop
        after=0 # reports at once that the work has stopped
    else
        holding=0
        # The next check-in waits at the node for news.
        [[ $role == ROLE_STANDBY ]] && after=$((after < 1000 ? after : 1000))
    fi
}

without_tags() { # of the page of a proxy
    head -c 2000 | tr -s '\r\n\t ' ' ' | sed -E 's/.*<(title|h1)>([^<]*).*/\2/' | head -c 300
}

missing=0
missed() {
    local url=${urls[0]} why
    urls=("${urls[@]:1}" "$url") # the next node
    missing=$((missing < 6 ? missing + 1 : 6))
    after=$((50 * 2 ** missing + RANDOM % 100)) prompt=1
    # The clients of a failed node don't arrive at the next one at once. Primaries come first.
    local unit=$((interval / 15 < 1000 ? interval / 15 + 1 : 1000))
    if ((missing == 1)) && is_primary; then
        after=$((after + RANDOM % unit))
    elif ((missing == 1)); then
        after=$((after + unit + RANDOM % (4 * unit)))
    fi
    case $status in
        000 | a\ response* | 408 | 500 | 504) ;;
        429 | 503)
            local seconds
            seconds=$(sed -n 's/^[Rr]etry-[Aa]fter: *\([0-9]*\).*/\1/p' "$response.head")
            ((after = after > ${seconds:-0} * 1000 ? after : ${seconds:-0} * 1000))
            ;;
        *) after=5000 ;; # needs a correction by the operator
    esac
    ! is_primary || ((after <= (valid_until - now) / 8)) || after=$(((valid_until - now) / 8 + 25))
    if [[ -z $leaving && $failures != *" $url $status "* ]]; then
        failures+=" $url $status "
        case $status in
            000) why=$(head -n 1 "$response.error") ;;
            a\ response*) why=$status ;;
            *) why="$status: $(jq -r '.message // tostring' "$response" 2>/dev/null || without_tags <"$response")" ;;
        esac
        log "no check-in at $url: ${why:-timeout}"
    fi
}

trap 'rm -f "$response" "$response.head" "$response.error"' EXIT
trap 'leaving=${leaving:-1}; [[ -n $child ]] && kill "$child" 2>/dev/null' TERM INT
log "checking in at ${urls[*]}"
read_clock
while [[ -z $leaving ]]; do
    check_in
    pause "$after"
done
stop
# Without a response, the lease ends at its deadline. The nodes may be electing a leader, so this tries them for 5 s.
read_clock
for ((until = now + 5000; now < until; )); do
    seq=$((seq + 1))
    post :leave 2000 "{\"incarnation\":\"$incarnation\",\"seq\":\"$seq\"}"
    case $status in 200 | 400 | 401 | 403 | 404) break ;; esac
    urls=("${urls[@]:1}" "${urls[0]}")
    sleep 0.2
    read_clock 200
done
if [[ $leaving == superseded ]]; then
    echo "another process has replaced this instance" >&2
    exit 1
fi
