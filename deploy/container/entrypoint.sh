#!/bin/bash -p
# Entry point of the container image. Arguments:
#   none     run a node. At its first start, wait for the other nodes of the new cluster
#   join     run a node that joins a running cluster at its first start
#   restore  run a node that restores /var/lib/coordinator/restore.backup at its first start, as soon as the file is there
#   COMMAND  run another command, such as: coordctl status

# The caller's shell settings must not change this script. With -p, bash ignores BASH_ENV, options and exported functions.
[[ $- == *p* ]] || exec "$BASH" -p -- "$0" "$@"
unset BASH_COMPAT CDPATH EXECIGNORE FUNCNEST GLOBIGNORE POSIXLY_CORRECT TMOUT
export -n BASHOPTS SHELLOPTS
# Basic tools come from the system, even if the PATH lacks them or has other programs of these names.
for tool in {/bin,/usr/bin}/{cat,env,sleep}; do [[ ! -x $tool ]] || hash -p "$tool" "${tool##*/}"; done
set -euo pipefail

# Sets `restore` to the arguments for `env` that restore the environment with which this shell has started. Bash changes
# variables such as SHELLOPTS, IFS and PS1, and so does this script. Only changed ones are listed, because every user can read arguments.
find_changes() {
  local LC_ALL=C entry
  local -A unchanged=()
  restore=(-u _ -u OLDPWD -u PWD -u SHLVL --)
  while IFS= read -r -d '' entry; do
    [[ $entry != [!=]*=* || $entry =~ ^(_|OLDPWD|PWD|SHLVL)= ]] || unchanged[$entry]=1
  done < <(cat /proc/self/environ)
  wait "$!" 2>/dev/null || true
  while IFS= read -r -d '' entry; do
    [[ $entry != [!=]*=* || -n ${unchanged[$entry]:-} ]] || restore+=("$entry")
  done </proc/self/environ
}

is_script_without_interpreter() { # FILE
  local LC_ALL=C start
  [[ -f $1 && -x $1 && -r $1 ]] || return 1
  # A null byte in the first line marks a binary file.
  if IFS= read -r -d '' -n 80 start <"$1" && [[ ${#start} -lt 80 && $start != *$'\n'* ]]; then return 1; fi
  [[ $start != '#!'* ]]
}

run_command() { # COMMAND...
  local file
  file=$(type -P -- "$1") || true
  # `env` would run such a script with sh.
  if is_script_without_interpreter "$file"; then set -- "$BASH" -- "$file" "${@:2}"; fi
  find_changes
  # `env` takes a first word with a `=` for a variable, even after `--`.
  [[ $1 != *=* ]] || set -- "$(command -pv nice)" -n 0 "$@"
  exec env "${restore[@]}" "$@"
}

config=/etc/coordinator/coordinator.yaml
case ${1:-} in
  '') create=(bootstrap --if-needed --wait) ;;
  join) create=(join) ;;
  restore) create=(restore) ;;
  *) run_command "$@" ;;
esac

# Half of the container's memory. COORDINATOR_JAVA_OPTS comes later and overrides it, but Java's own variables come earlier.
if [[ "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" != *-XX:MaxRAMPercentage=* ]]; then
  export COORDINATOR_JAVA_OPTS="-XX:MaxRAMPercentage=50 ${COORDINATOR_JAVA_OPTS:-}"
fi

if [[ ! -e $COORDINATOR_NODE_DATA_DIR/identity ]]; then
  # By default, process 1 ignores these signals. Bash runs a trap only while it waits for a background process.
  trap 'exit 143' TERM
  trap 'exit 130' INT
  if [[ ${create[0]} == restore ]]; then
    backup=/var/lib/coordinator/restore.backup
    # A file that is still being copied is rejected.
    until [[ -f $backup ]] && coordinator-server restore --config "$config" "$backup"; do
      sleep 2 &
      wait $!
    done
  else
    coordinator-server "${create[@]}" --config "$config" &
    wait $!
  fi
fi
# An image that was built without a container engine has no class archive. The node then keeps one in its volume.
export COORDINATOR_ARCHIVE=${COORDINATOR_ARCHIVE:-$COORDINATOR_NODE_DATA_DIR/classes}
exec coordinator-server --config "$config"
