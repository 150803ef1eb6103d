# Watchdog process for one program of `coordctl run`: ends the processes of its session at the deadlines, or when coordctl has died.
#
# `bash -s` reads this script from standard input, and then commands from coordctl, one per line:
#   watch GROUP SIGNAL STOP TERM KILL
#                        start: the first process group and id of the session, its stop signal, its time to stop after coordctl has died, and the deadlines
#   ahead HUNDREDTHS     offset of coordctl's clock to /proc/uptime
#   until TERM KILL      new deadlines
#   signal NAME          send a signal to the first group
#   stop NAME KILL       send the stop signal to all groups, and set the deadline for KILL
#   done                 the first process of the group has ended: end the remaining ones
# Output: `watching` once the group exists; `gone WHO` at the end, where WHO is `guard` if a deadline ended the first process, else `other`.
# The end of standard input means that coordctl has died.
#
# Times are hundredths of a second of /proc/uptime, which continues while the machine is suspended or coordctl is stopped.
# The watchdog and the program hold a lock on the file PRIMARY_GUARD_LOCK while they live.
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

# Looks for processes of the session among these. Sets `members` to their files, `others` to their process groups except the first,
# and `live` to whether one of them is no zombie. A command such as `timeout` creates a process group, but stays in the session.
scan() { # /proc/PID/stat...
  local entry stat
  members=() others=' ' live=0
  for entry; do
    stat=''
    { IFS= read -r -d '' stat <"$entry"; } 2>/dev/null
    [[ $stat == *" $group "* ]] || continue
    # shellcheck disable=SC2086 # State, parent, group, session and further numbers.
    set -- ${stat##*) }
    [[ ${4:-} == "$group" ]] || continue
    members+=("$entry")
    has_exited "$@" || live=1
    [[ $3 == "$group" || $others == *" $3 "* ]] || others+="$3 "
  done
}

# Sends a signal once to each process group of the session. The known ones come first, because a host may have many processes.
send() { # SIGNAL
  local each sent
  ((!emptied)) || return 0
  kill -s "$1" -- "-$group" 2>/dev/null
  scan ${members[@]+"${members[@]}"}
  sent=$others
  for each in $sent; do kill -s "$1" -- "-$each" 2>/dev/null; done
  scan /proc/[0-9]*/stat
  for each in $others; do [[ $sent == *" $each "* ]] || kill -s "$1" -- "-$each" 2>/dev/null; done
}

# Whether the session has a live process. Zombies don't count, if /proc shows them.
lives() {
  ((!emptied)) || return 1
  scan ${members[@]+"${members[@]}"}
  ((live)) || scan /proc/[0-9]*/stat
  ((live)) || { [[ -z ${members[*]+any} ]] && kill -s 0 -- "-$group" 2>/dev/null; }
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

watch() { # GROUP SIGNAL STOP TERM KILL
  local tries
  group=$1 stop_signal=$2 stop_time=$3 term_at=$4 kill_at=$5
  for ((tries = 0; tries < 200; tries++)); do
    kill -s 0 -- "-$group" 2>/dev/null && { echo watching; return; }
    sleep 0.01
  done
  exit 1
}

obey() { # WORD...
  case ${1:-} in
    watch) watch "${@:2}" ;;
    ahead)
      now # First detects a step back of the clock, so that it isn't counted twice.
      ((ahead >= $2)) || ahead=$2
      ;;
    until) ((termed)) || { term_at=$2 kill_at=$3; } ;;
    signal) kill -s "$2" -- "-$group" 2>/dev/null ;;
    stop) asked=1 && stop "$2" "$3" ;;
    done)
      # The remaining processes may not know the stop signal of the first one: they get TERM.
      [[ $stop_signal == TERM ]] || termed=0
      finishing=1 asked=1
      now
      stop TERM $((now + stop_time < kill_at ? now + stop_time : kill_at))
      ;;
  esac
}

act_by_the_clock() {
  if ((now >= kill_at)); then
    ((asked || emptied)) || ! first_runs || by=guard
    send KILL
    # coordctl may stay stopped for hours. An empty session stays empty.
    lives || emptied=1
  elif ((now >= term_at && !termed)); then
    ! first_runs || by=guard
    stop "$stop_signal" "$kill_at"
  fi
}

outlive_coordctl() {
  local last
  finishing=1
  now
  stop "$stop_signal" $((now + stop_time < kill_at ? now + stop_time : kill_at))
  # A process that survives KILL keeps the lock, so that no other run starts on this host.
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
  members=() others=' ' live=0 emptied=0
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
    # A timeout may split a line: the rest follows with the next read.
    if IFS= read -r -t "0.$((pause / 10))$((pause % 10))" line; then
      # shellcheck disable=SC2086 # A list of words on purpose.
      obey $carry$line
      carry=''
    elif (($? > 128)); then
      carry+=$line
    else
      [[ -n $group ]] && lives && outlive_coordctl
      exit 0
    fi
  done
}

main
exit
