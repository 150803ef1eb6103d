# shellcheck shell=bash
# Stand-in for the guard, on hosts where that can't run. It speaks the protocol of src/main/c/README.md.
#
# A shell can't adopt orphans. So this knows only the program's session, and the sessions whose leaders it has seen as children of
# the program's processes. It follows environment.sh. PRIMARY_GUARD_START has the script that becomes the program.

report() { # WORD...
  echo "$*" >&21
}

# Sets `now`. In some sandboxes the uptime follows the wall clock. If that is set back, the deadlines move with it.
read_clock() {
  local before=$now
  read -r now _ </proc/uptime
  now=$((10#${now/./}))
  ((now >= before)) || stop_at=$((stop_at - before + now)) kill_at=$((kill_at - before + now))
}

# Sets `word` and `value` to the next command. Returns 1 if none arrives in time, and 2 at the end of the pipe.
read_command() { # SECONDS
  local piece=''
  IFS= read -r -d '' -t "$1" -u 20 piece
  local status=$?
  partial+=$piece
  ((status == 0)) || return $((status > 128 ? 1 : 2))
  word=${partial%% *} value=${partial#* } partial=''
}

connect() {
  exec 20<> <(:)
  exec 21<> <(:)
  read_command 60 || exit 2
  # From now on only coordctl can write commands, so its death ends them.
  exec 22</proc/self/fd/20
  exec 20<&22 22<&-
}

read_request() {
  until [[ $word == start ]]; do
    case $word in
      argument) arguments+=("$value") ;;
      variable) variables+=("$value") ;;
      user) read -r -a ids <<<"$value" ;;
      directory | optional-directory) directory_kind=$word directory=$value ;;
      ignore) ignored+=" $value" ;;
      open-files) open_files=$value ;;
      oom-score) oom_score=$value ;;
      daemons) declaration=$value ;;
      stop-signal) stop_signal=$value ;;
      stop-time) stop_time=$value ;;
      lock) lock=$value ;;
      mark) mark=$value ;;
      bash) ;;
      *) exit 2 ;;
    esac
    read_command 60 || exit 2
  done
  stop_at=${value% *} kill_at=${value#* }
}

# The variables of a crontab must not apply to the programs that change the user, and every user can read arguments. So they
# travel in variables of other names.
start_program() {
  local as_user=() groups i coordctl_restore=()
  if ((${#ids[@]})); then
    groups=${ids[*]:2}
    as_user=("$(type -P setpriv)" "--reuid=${ids[0]}" "--regid=${ids[1]}" "--groups=${groups// /,}" --)
  fi
  coordctl_find_changes
  (
    trap - INT QUIT # A command in the background would ignore them.
    for i in "${!variables[@]}"; do export "PRIMARY_GUARD_VARIABLE_$i=${variables[i]}"; done
    [[ -z $open_files ]] || ulimit -S -n "$open_files"
    [[ -z $oom_score ]] || echo "$oom_score" >/proc/self/oom_score_adj
    exec env -u PRIMARY_GUARD_SCRIPT -u PRIMARY_GUARD_START "${coordctl_restore[@]}" "$(type -P setsid)" "${as_user[@]}" \
      "$BASH" -p -c "$PRIMARY_GUARD_START" coordctl "$ignored" "$directory_kind" "$directory" "${arguments[@]}" 20<&- 22<&-
  ) <&0 &
  first=$!
  sessions[first]=0
  report started "$first"
  exec </dev/null 2>/dev/null
}

# Sets `groups` to the process groups of the program's live processes, and adds the sessions that these have started.
look() {
  local file stat id has_grown=1 reported=${!sessions[*]} list=''
  local -a session_of=() groups_in=() parent_of=() start_of=()
  for file in /proc/[0-9]*/stat; do
    stat=''
    IFS= read -r -d '' stat <"$file"
    # shellcheck disable=SC2086 # State, parent, group, session and further numbers.
    set -- ${stat##*) }
    # A process whose main thread has exited is shown as a zombie, but its other threads still work.
    if (($# < 20 || $4 <= 0)) || { [[ $1 == [ZX] ]] && ((${18} <= 1)); }; then continue; fi
    id=${stat%% *}
    session_of[id]=$4 groups_in[$4]+=" $3"
    ((id != $4)) || parent_of[id]=$2 start_of[id]=${20}
  done
  for id in "${!sessions[@]}"; do
    ((sessions[id])) || sessions[id]=${start_of[id]:-0}
    # The id of a session that has ended may belong to another process by now.
    [[ ${start_of[id]:-${sessions[id]}} == "${sessions[id]}" ]] || unset 'sessions[id]'
  done
  while ((has_grown)); do
    has_grown=0
    for id in "${!parent_of[@]}"; do
      [[ -z ${sessions[id]:-} && -n ${sessions[${session_of[${parent_of[id]}]:-0}]:-} ]] || continue
      sessions[id]=${start_of[id]} has_grown=1
    done
  done
  groups=()
  for id in "${!sessions[@]}"; do
    [[ -z ${groups_in[id]:-} ]] || list+=" $id:${sessions[id]}"
    for file in ${groups_in[id]:-}; do groups[file]=1; done
  done
  [[ ${!sessions[*]} == "$reported" ]] || ((${#sessions[@]} > 100)) || report "sessions$list"
}

signal_work() { # SIGNAL
  local group
  for group in "${!groups[@]}"; do kill "-$1" -- "-$group"; done
  # The first process may not have created its group yet.
  [[ -n $status || -n ${groups[first]:-} ]] || kill "-$1" "$first"
}

signal_first_group() { # "SIGNAL [MEMBER]"
  if [[ $1 == *' '* ]]; then kill "-${1% *}" "${1#* }"; else kill "-$1" -- "-$first"; fi
}

obey_commands() { # SECONDS to wait for the first
  local timeout=$1 result
  ((is_connected)) || { sleep "$timeout"; return; }
  while read_command "$timeout"; result=$?; ((result == 0)); do
    case $word in
      until) ((is_stopping || !stop_at)) || stop_at=${value% *} kill_at=${value#* } ;;
      stop) stop_at=0 kill_at=${value#* } && { ((is_stopping)) || stop_signal=${value% *}; } ;;
      signal) [[ -n $status ]] || signal_first_group "$value" ;;
    esac
    timeout=0.001
  done
  if ((result == 2)); then
    read_clock
    is_connected=0 stop_at=0 kill_at=$((now + stop_time < kill_at ? now + stop_time : kill_at))
  fi
}

begin_stop() {
  is_stopping=1 stopped=program stop_began=$now
  [[ -z $status ]] || stopped=leftovers
  ((now >= kill_at)) || { signal_work "$stop_signal"; signal_work CONT; }
}

report_exit() {
  has_reported_exit=1
  report exited "$status" "$stopped"
  # The other processes may not know the stop signal of the first one.
  ((!is_stopping || stop_signal == 15)) || signal_work TERM
}

# A zombie counts too: after a timeout of `read`, bash 5.2 may keep SIGCHLD blocked, and then reaps no child until `wait`.
has_exited() { # PROCESS
  local id=$1 stat=''
  IFS= read -r -d '' stat <"/proc/$id/stat"
  # shellcheck disable=SC2086 # State, parent, group, session and further numbers.
  set -- ${stat##*) }
  if (($# < 20)); then
    ! kill -0 "$id" && [[ ! -e /proc/$id ]]
  else
    [[ $1 == [ZX] ]] && ((${18} <= 1))
  fi
}

# Sets `status` if the first process has exited.
check_first_process() {
  [[ -z $status ]] && has_exited "$first" || return 0
  wait "$first"
  status=$? next_look=0
  [[ $declaration != keep ]] || ((is_stopping)) || sessions=()
  # A daemon that it has just forked may still be on its way into a session of its own.
  ((is_stopping)) || { look && ((${#groups[@]})) && ((now + 10 < stop_at)) && sleep 0.1; }
}

follow_program() {
  local pause=1 deadline next_look=0
  while :; do
    printf -v pause '0.%02d' "$pause"
    obey_commands "$pause"
    read_clock
    check_first_process
    if ((now >= stop_at)) || { [[ -n $status ]] && ((now >= next_look)); }; then
      look
      [[ -z $status ]] || ((${#groups[@]})) || return
      read_clock
      next_look=$((now + 50))
      ((is_stopping || now < stop_at)) || begin_stop
      ((!is_stopping || now < kill_at)) || { signal_work KILL; killed_after=${killed_after:-$((now - stop_began))}; }
      [[ -z $status ]] || ((has_reported_exit)) || report_exit
    fi
    deadline=$((is_stopping ? kill_at : stop_at))
    pause=$((now > deadline + 100 ? 90 : deadline - now < 2 ? 2 : is_stopping || deadline - now < 10 ? 2 : 10))
  done
}

main() {
  local now=0 stop_at=0 kill_at=0 word='' value='' partial='' is_connected=1 is_stopping=0 has_reported_exit=0
  local arguments=() variables=() ids=() directory_kind='' directory='' ignored='' open_files='' declaration=''
  local stop_signal=15 stop_time=0 lock='' mark=0 first=0 status='' stopped=nothing sessions=() groups=()
  local stop_began=0 killed_after='' oom_score=''
  # Unlike ignored signals, handlers don't pass on to the program.
  trap : INT TERM HUP QUIT USR1 USR2 PIPE
  connect
  read_request
  [[ -z $lock ]] || { exec 22<"$lock" && flock -s 22; } || exit 1
  report guard $$
  obey_commands 0.001
  read_clock
  if ((now < stop_at)); then
    start_program
    follow_program
  fi
  ((!mark)) || printf ' ' | dd "of=$lock" bs=1 "seek=$mark" conv=notrunc 2>/dev/null
  [[ -z $killed_after ]] || report killed "$killed_after"
  report ended "${status:-126}" "$stopped"
}

main
