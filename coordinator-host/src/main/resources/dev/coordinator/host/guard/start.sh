# shellcheck shell=bash
# Becomes the program, for stand-in.sh. It follows environment.sh, already runs as the program's user, and has these arguments:
#   IGNORED    numbers of the signals that the program ignores, separated by spaces
#   KIND       `directory`, `optional-directory`, or empty to stay in the current one
#   DIRECTORY
#   COMMAND...

fail() { # STATUS TEXT
  echo "failed ${2//$'\n'/?}" >&21
  echo "coordctl: $2" >&2
  exit "$1"
}

# Bash can't export some variables, such as UID, so `env` sets those. So it does with those that it would otherwise restore.
set_variables() {
  local coordctl_carrier coordctl_entry coordctl_restored=" ${coordctl_restore[*]%%=*} "
  for coordctl_carrier in "${!PRIMARY_GUARD_VARIABLE_@}"; do
    coordctl_entry=${!coordctl_carrier}
    unset "$coordctl_carrier"
    [[ $coordctl_entry != PATH=* ]] || coordctl_path=${coordctl_entry#*=}
    [[ ${coordctl_entry%%=*} != *[![:alnum:]_]* && $coordctl_restored != *" ${coordctl_entry%%=*} "* ]] &&
      command export "${coordctl_entry?}" 2>/dev/null || coordctl_restore+=("$coordctl_entry")
  done
}

change_directory() { # KIND DIRECTORY
  [[ -n $1 ]] || return 0
  [[ $1 == directory || -d $2 ]] || set -- "$1" /
  cd -- "$2" 2>/dev/null || fail 1 "can't change to the directory $2"
  coordctl_restore+=("PWD=$PWD")
}

# Lets bash run the command if it is a script without a `#!` line. `env` would choose sh.
choose_interpreter() {
  local name=${coordctl_command[0]} file start
  file=$(PATH=${coordctl_path:-/bin:/usr/bin} type -P -- "$name")
  [[ -n $file || -e $name ]] || fail 127 "can't run $name: No such file or directory"
  [[ -f $file && -x $file ]] || fail 126 "can't run $name: Permission denied"
  [[ -r $file ]] || return 0
  # A null byte in the first line marks a binary file.
  if IFS= read -r -d '' -n 80 start <"$file" && [[ ${#start} -lt 80 && $start != *$'\n'* ]]; then return 0; fi
  [[ $start == '#!'* ]] || coordctl_command=("$BASH" -- "$file" "${coordctl_command[@]:1}")
}

# Java blocks QUIT in child processes, and bash can't unblock a signal. A recent `env` can. Otherwise `sh` does on some systems, after it has
# waited for a process; but it drops variables with a dot in their names.
unblock_quit() { # IGNORED
  local options=(--default-signal=QUIT)
  [[ " $1 " != *" 3 "* ]] || options+=(--ignore-signal=QUIT)
  if "${coordctl_env[0]}" "${options[@]}" true 2>/dev/null; then
    coordctl_env+=("${options[@]}")
  else
    coordctl_env=(sh -c '/usr/bin/env true; exec "$@"' sh "${coordctl_env[@]}")
  fi
}

coordctl_path=${PATH#/usr/bin:/bin} coordctl_path=${coordctl_path#:}
coordctl_command=("${@:4}") coordctl_env=("$(type -P env)")
coordctl_find_changes
unblock_quit "$1"
set_variables
change_directory "$2" "$3"
choose_interpreter
# `env` takes a first word with a `=` for a variable, even after `--`.
[[ ${coordctl_command[0]} != *=* ]] || coordctl_command=("$(type -P nice)" -n 0 "${coordctl_command[@]}")
# shellcheck disable=SC2086 # A list of words on purpose.
[[ -z $1 ]] || trap '' $1
exec "${coordctl_env[@]}" "${coordctl_restore[@]}" "${coordctl_command[@]}" 21>&-
