# Watchdog process for one program of `coordctl run`: ends the processes of its sessions at the deadlines, or when coordctl has died.
# ProgramSessions.java says which sessions belong to a program. Each is written as ID:START, with the start time of its leader.
#
# `bash -s` reads this script from standard input, and then commands from coordctl, one per line:
#   sessions SESSION...  the sessions that coordctl knows
#   watch GROUP SIGNAL STOP TERM KILL STARTED OWN START
#                        start: the first process group, its stop signal, its time to stop after coordctl has died, the deadlines,
#                        1 if the program has started already, 1 if it runs as the user of coordctl, and the start time of its first process
#   ahead HUNDREDTHS     offset of coordctl's clock to /proc/uptime
#   until TERM KILL      new deadlines
#   signal NAME          send a signal to the first group
#   stop NAME KILL       send the stop signal to all groups, and set the deadline for KILL
#   done                 the first process of the group has ended: end the remaining ones
#   empty                like `done`, but coordctl has found no remaining process
# Output: `watching` once the group exists; `session SESSION` for each further session that it finds; `gone WHO` at the end. WHO is `guard`
# if a deadline ended the first process, `background` if a deadline ended only other processes, else `other`.
# The end of standard input means that coordctl has died.
#
# Times are hundredths of a second of /proc/uptime, which continues while the machine is suspended or coordctl is stopped.
# The watchdog holds a lock on the file PRIMARY_GUARD_LOCK while it lives.
# PRIMARY_GUARD_WORK is empty, or lists variables as NAME=VALUE: a process with all of them is work, even if it looks like a daemon.
# It inherits no variable of coordctl's caller: see SystemTool.java.
set -u
LC_ALL=C
trap "" INT TERM HUP QUIT USR1 USR2 PIPE

# In some sandboxes the uptime follows the wall clock. If that is set back, this clock continues, as coordctl's does.
ahead=${PRIMARY_GUARD_AHEAD:-0} seen=0
now() {
  local uptime rest
  read -r uptime rest </proc/uptime
  uptime=$((10#${uptime/./}))
  ((uptime >= seen)) || ahead=$((ahead + seen - uptime))
  seen=$uptime
  now=$((uptime + ahead))
}

# A process whose main thread has exited is shown as a zombie, but its other threads still work.
has_exited() { # FIELD... of /proc/PID/stat after the name: the first is the state, the 18th the number of threads
  [[ $1 == [ZX] ]] && ((${18:-1} <= 1))
}

# Looks for processes of the program among these. Sets `members` to their files, `groups` to their process groups, and `live` to whether
# one of them is no zombie. Adds each session whose leader is the child of a member, as under `su -c`: a signal may end that parent.
scan() { # /proc/PID/stat...
  local entry stat id grown=1
  local -a session_of=() files_of=() groups_of=() live_in=() parent_of=() start_of=() orphans_in=() older_in=() work_in=()
  for entry; do
    stat=''
    { IFS= read -r -d '' stat <"$entry"; } 2>/dev/null
    # shellcheck disable=SC2086 # State, parent, group, session and further numbers.
    set -- ${stat##*) }
    (($# >= 20 && ${4:-0} > 0)) || continue
    id=${stat%% *}
    # The id of a session that has ended may belong to another process by now.
    [[ ${sessions[id]:-${20}} == "${20}" ]] || unset 'sessions[id]'
    ((id != $4)) || parent_of[id]=$2 start_of[id]=${20}
    if ((${20} < first_start)); then
      older_in[$4]=1
    elif [[ -n ${PRIMARY_GUARD_WORK:-} && -z ${sessions[$4]:-} ]] && has_variables_of_work "$id"; then
      work_in[$4]=1
    elif ((adopts)) && [[ ! -O ${entry%/stat} ]] && has_mark "$id"; then
      orphans_in[$4]+=" $id:${31:-0}"
    fi
    session_of[id]=$4 files_of[$4]+=" $entry" groups_of[$4]+=" $3"
    [[ ${live_in[$4]:-} ]] || has_exited "$@" || live_in[$4]=1
  done
  for id in "${!work_in[@]}"; do
    [[ -n ${older_in[id]:-} ]] || add_session "$id" "${start_of[id]:-0}"
  done
  # What `su -c 'work &'` has left behind, in case coordctl was stopped or killed before it could look.
  for id in "${!orphans_in[@]}"; do
    [[ -z ${sessions[id]:-}${session_of[id]:-}${older_in[id]:-} ]] || continue
    for entry in ${orphans_in[id]}; do
      is_daemon "${entry%:*}" "${entry#*:}" || { add_session "$id" 0; break; }
    done
  done
  while ((grown)); do
    grown=0
    for id in "${!parent_of[@]}"; do
      entry=${session_of[${parent_of[id]}]:-0}
      [[ -z ${sessions[id]:-} && -n ${sessions[entry]:-} ]] || continue
      add_session "$id" "${start_of[id]}"
      grown=1
    done
  done
  members='' groups=() live=0
  for id in "${!sessions[@]}"; do
    members+=${files_of[id]:-} live=$((live | ${live_in[id]:-0}))
    # A command such as `timeout` creates a process group, but stays in the session.
    for entry in "$id" ${groups_of[id]:-}; do groups[entry]=1; done
  done
}
add_session() { # ID START
  sessions[$1]=$2
  ((!reports_sessions)) || echo "session $1:$2" 2>/dev/null
}
# Whether the process has the program's lock file or timer slack: see program.sh.
has_mark() { # PID
  local slack=0
  [[ ! /proc/$1/fd/9 -ef $PRIMARY_GUARD_LOCK ]] || return 0
  read -r slack 2>/dev/null <"/proc/$1/timerslack_ns"
  ((${slack:-0} == 50000 + group % 50000 + 1))
}
has_variables_of_work() { # PID
  local variable missing=" $PRIMARY_GUARD_WORK "
  while IFS= read -r -d '' variable; do
    [[ $variable != COORDINATOR_* ]] || missing=${missing/" $variable "/ }
  done 2>/dev/null <"/proc/$1/environ"
  [[ $missing == ' ' ]]
}
# As in ProgramSessions.java. Unlike a test with -ef, readlink doesn't hang if the directory is on a dead file server.
is_daemon() { # PID IGNORED_SIGNALS
  local variable
  ((($2 & 6) != 6)) && [[ $(readlink "/proc/$1/cwd") == / ]] || return 1
  while IFS= read -r -d '' variable; do
    [[ $variable != LOGNAME=* || $variable == LOGNAME=root ]] || return 1
  done 2>/dev/null <"/proc/$1/environ"
}

# Scans only the known processes, which is quick on a host with many others.
scan_known() {
  local id leaders=''
  for id in "${!sessions[@]}"; do [[ $members == *" /proc/$id/stat"* ]] || leaders+=" /proc/$id/stat"; done
  # shellcheck disable=SC2086 # Lists of files.
  scan $leaders $members
}
signal_groups() { # SIGNAL
  local each
  for each in "${!groups[@]}"; do kill -s "$1" -- "-$each" 2>/dev/null; done
}
# Sends a signal once to each process group of the program. It first looks for sessions, while their parents still live. KILL can't wait
# for that, so it begins with STOP, which ends the work at once and leaves the parents in place.
send() { # SIGNAL
  local known _
  ((!emptied)) || return 0
  if [[ $1 == KILL ]]; then
    scan_known
    for _ in 1 2 3; do
      known=${!groups[*]}
      signal_groups STOP
      scan /proc/[0-9]*/stat
      [[ ${!groups[*]} != "$known" ]] || break
    done
  else
    scan /proc/[0-9]*/stat
  fi
  signal_groups "$1"
}
# Whether the program has a live process. Zombies don't count, if /proc shows them.
lives() {
  local each
  ((!emptied)) || return 1
  scan_known
  ((live)) || scan /proc/[0-9]*/stat
  ((!live)) || return 0
  [[ -z $members ]] || return 1
  for each in "${!sessions[@]}"; do kill -s 0 -- "-$each" 2>/dev/null && return 0; done
  return 1
}
# While the program is being stopped, the sessions that this script has found stay.
set_sessions() { # SESSION...
  local each
  ((termed)) || sessions=()
  reports_sessions=1
  for each; do sessions[${each%:*}]=${each#*:}; done
}
# Whether the first process runs. While coordctl is stopped, one that has exited remains as a zombie.
first_runs() {
  local stat=''
  { IFS= read -r -d '' stat <"/proc/$group/stat"; } 2>/dev/null
  # shellcheck disable=SC2086 # A list of fields on purpose.
  if [[ -n $stat ]]; then ! has_exited ${stat##*) }; else kill -s 0 "$group" 2>/dev/null; fi
}

stop() { # SIGNAL KILL
  ((termed)) || send "$1"
  termed=1
  kill_at=$2
}

watch() { # GROUP SIGNAL STOP TERM KILL STARTED OWN START
  local tries stat='' fields
  group=$1 stop_signal=$2 stop_time=$3 term_at=$4 kill_at=$5 is_own_user=${7:-0} first_start=${8:-${sessions[$1]:-0}}
  # A coordctl of release 1.1.0 or older sends no sessions. It reads this script if its jar was upgraded while it was a standby.
  if ((!reports_sessions)); then
    IFS= read -r -d '' stat <"/proc/$group/stat"
    read -r -a fields <<<"${stat##*) }"
    sessions[group]=${fields[19]:-0}
  fi
  for ((tries = 0; tries < 200; tries++)); do
    if ((${6:-0})) || kill -s 0 -- "-$group" 2>/dev/null; then echo watching && return; fi
    sleep 0.01
  done
  exit 1
}

obey() { # WORD...
  case ${1:-} in
    sessions) set_sessions "${@:2}" ;;
    watch) watch "${@:2}" ;;
    ahead)
      now # First detects a step back of the clock, so that it isn't counted twice.
      ((ahead >= $2)) || ahead=$2
      ;;
    until) ((termed)) || { term_at=$2 kill_at=$3; } ;;
    signal) kill -s "$2" -- "-$group" 2>/dev/null ;;
    stop) asked=1 && stop "$2" "$3" ;;
    done | empty)
      [[ $1 == 'done' ]] || ((termed)) || emptied=1
      # The remaining processes may not know the stop signal of the first one: they get TERM.
      [[ $stop_signal == TERM ]] || termed=0
      finishing=1 asked=1
      now
      stop TERM $((now + stop_time < kill_at ? now + stop_time : kill_at))
      ;;
  esac
}

act_by_the_clock() {
  # All runs of a job share the lock file, which marks their orphans. So those count only when all runs must end.
  ((asked || now < term_at)) || adopts=$is_own_user
  if ((now >= kill_at)); then
    ((asked || emptied)) || ! first_runs || by=guard
    send KILL
    note_background
    # coordctl may stay stopped for hours. An empty session stays empty.
    lives || emptied=1
  elif ((now >= term_at && !termed)); then
    ! first_runs || by=guard
    stop "$stop_signal" "$kill_at"
    note_background
  fi
}
# Call it after a signal at a deadline.
note_background() {
  ((asked || !live)) || [[ $by == guard ]] || by=background
}

outlive_coordctl() {
  local last
  finishing=1
  now
  stop "$stop_signal" $((now + stop_time < kill_at ? now + stop_time : kill_at))
  # A process that survives KILL keeps the lock, so that a restarted coordctl starts no second program on this host.
  # If the watchdog itself was stopped, its deadlines may be long past.
  last=$(((now > kill_at ? now : kill_at) + 500))
  while lives && ((now < last)); do
    ((now < kill_at)) || send KILL
    sleep 0.02
    now
  done
  exit 0
}

# Waits while the next deadline is more than two seconds away, and returns 0 with a command in `line`. The watchdog spends its life here.
#
# It can't sleep until the deadline, because the timeout of `read` stands still while the machine is suspended. Reading the uptime is its
# main cost, so it does that once a second, and whenever the wall clock shows another second, as it does after a suspension.
rest() {
  local uptime second _ calm_until=$((term_at - ahead - 200))
  while second=${EPOCHSECONDS:-unknown} && read -r uptime _ </proc/uptime; do
    uptime=$((10#${uptime/./}))
    ((uptime >= seen && uptime < calm_until)) || return 1
    seen=$uptime
    for _ in 1 2 3 4 5; do
      IFS= read -r -t 0.2 line && return 0
      (($? > 128 && !${#line})) || { carry=$line; return 1; }
      [[ ${EPOCHSECONDS:-} == "$second" ]] || break
    done
  done
  return 1
}

main() {
  local now=0 line='' carry='' pause next
  group='' stop_signal=TERM stop_time=0 term_at=0 kill_at=0 termed=0 asked=0 finishing=0 by=other
  sessions=() members='' groups=() live=0 emptied=0 reports_sessions=0 adopts=0 is_own_user=0 first_start=0
  exec 9<"$PRIMARY_GUARD_LOCK" && flock -s 9 || exit 1
  while :; do
    line=''
    if [[ -n $group && -z $carry ]] && ((!termed && !finishing)) && rest; then
      # shellcheck disable=SC2086 # A list of words on purpose.
      obey $line
      continue
    fi
    now
    pause=50
    # Pending commands come first: if the watchdog has started slowly, they contain later deadlines.
    if [[ -n $group ]] && ! read -r -t 0; then
      act_by_the_clock
      next=$((termed ? kill_at : term_at))
      pause=$((next - now < 1 ? 2 : next - now < 20 ? next - now : 20))
    fi
    if ((finishing)); then
      lives || { echo "gone $by"; exit 0; }
      pause=2
    fi
    # A process that has survived KILL for a second may do so for hours.
    ((!termed || now < kill_at + 100)) || pause=90
    # A timeout may split a line: the rest follows with the next read.
    if IFS= read -r -t "0.$((pause / 10))$((pause % 10))" line; then
      # shellcheck disable=SC2086 # A list of words on purpose.
      obey $carry$line
      carry=''
    elif (($? > 128)); then
      carry+=$line
    else
      adopts=$is_own_user
      [[ -n $group ]] && lives && outlive_coordctl
      exit 0
    fi
  done
}

main
exit
