# Waits until the watchdog watches this process, and then becomes the program of `coordctl run`. Follows environment.sh, and has these arguments:
#   LOCK     the file that the program keeps locked; its line ends with WORD once the program may start
#   WORD     the start token
#   PARENT   process id of coordctl; this script exits if coordctl has died
#   IGNORED  numbers of the signals that coordctl's caller ignores, separated by spaces
#   LAST     0, or the number of last arguments of coordctl that are the command: they may contain bytes that Java can't pass on
#   COMMAND...
# For the run of a job, coordctl sets coordctl_leaves_unlocked before this script. A daemon that the run starts would keep the lock forever.

# Java blocks QUIT in child processes, and bash can't unblock a signal. A recent `env` can. Otherwise `sh` does on some systems, after it has waited
# for a process; but it drops variables with a dot in their names.
unblock_quit() { # IGNORED
  local line blocked=0 options=(--default-signal=QUIT)
  while IFS= read -r line; do
    [[ $line != SigBlk:* ]] || blocked=16#${line##*[[:blank:]]}
  done <"/proc/$$/status"
  ((blocked & 4)) || return 0
  [[ " $1 " != *" 3 "* ]] || options+=(--ignore-signal=QUIT)
  if env "${options[@]}" true 2>/dev/null; then
    coordctl_env+=("${options[@]}")
  else
    coordctl_env=(sh -c '/usr/bin/env true; exec "$@"' sh "${coordctl_env[@]}")
  fi
}

# Lets bash run the command if it is a script without a `#!` line. `env` would choose sh.
choose_interpreter() {
  local callers_path=${PATH#/usr/bin:/bin} file start
  file=$(PATH=${callers_path#:} type -P -- "${coordctl_command[0]}")
  [[ -f $file && -x $file && -r $file ]] || return 0
  # A null byte in the first line marks a binary file.
  if IFS= read -r -d '' -n 80 start <"$file" && [[ ${#start} -lt 80 && $start != *$'\n'* ]]; then return 0; fi
  [[ $start == '#!'* ]] || coordctl_command=("$BASH" -- "$file" "${coordctl_command[@]:1}")
}

prepare() { # LOCK WORD PARENT IGNORED LAST COMMAND...
  local lock=$1 word=$2 parent=$3 ignored=$4 last=$5 line stat silent='' pause=5
  shift 5
  coordctl_command=("$@") coordctl_env=(env)
  coordctl_find_changes
  while :; do
    IFS= read -r line <"$lock"
    IFS= read -r stat <"/proc/$$/stat"
    stat=${stat##*) ? }
    [[ ${stat%% *} == "$parent" ]] || return 1
    [[ $line != *" $word" ]] || break
    # Many jobs may wait here at once on a busy host. So the pauses grow, and start no process: they read from a pipe that stays empty.
    [[ -n $silent ]] || { exec {silent}<> <(:) && wait "$!" 2>/dev/null; }
    printf -v line '0.%03d' $((pause = pause < 160 ? pause * 5 / 4 : 200))
    read -r -t "$line" -u "$silent" || (($? > 128)) || sleep 0.02 </dev/null
  done
  [[ -z $silent ]] || exec {silent}<&-
  if ((last)); then
    coordctl_command=()
    while IFS= read -r -d '' line; do
      coordctl_command+=("$line")
    done <"/proc/$parent/cmdline"
    coordctl_command=("${coordctl_command[@]: -last}")
  fi
  # Marks all processes of the program. `sudo su -` drops their variables and open files, but keeps the timer slack: by how many
  # nanoseconds the kernel may delay a timer. The default is 50,000. Only root can read the mark, and stop work of other users.
  ((EUID)) || { echo $((50000 + $$ % 50000 + 1)) >"/proc/$$/timerslack_ns"; } 2>/dev/null
  choose_interpreter
  coordctl_set_command "${coordctl_command[@]}"
  unblock_quit "$ignored"
  # A signal that arrives before the program has started must not end this script. Handlers end with exec; ignored signals stay ignored.
  trap : HUP USR1 USR2 WINCH
  # shellcheck disable=SC2086 # A list of words on purpose.
  [[ -z $ignored ]] || trap '' $ignored
}

exec 9<"$1" && { ((${coordctl_leaves_unlocked:-0})) || flock -s 9; } && prepare "$@" || exit 126
exec "${coordctl_env[@]}" "${coordctl_restore[@]}" "${coordctl_command[@]}"
