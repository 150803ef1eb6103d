#!/bin/bash -p
# Reads and writes the checkpoints of a pool, for a program of `coordctl run`. That puts it into a directory with these files:
#   values       "PID MAY_BE_OLD", then "NAME VALUE" per checkpoint, escaped for printf %b. Exists while the instance is primary
#   ID.request   epoch, names and values, each ended by a null byte
#   ID.reply     an empty line if the write is confirmed, otherwise why not
# The caller's shell settings must not change this script. With -p, bash ignores BASH_ENV, options and exported functions.
[[ $- == *p* ]] || exec "$BASH" -p -- "$0" "$@"
unset BASH_COMPAT CDPATH EXECIGNORE FUNCNEST GLOBIGNORE POSIXLY_CORRECT TMOUT
export -n BASHOPTS SHELLOPTS
LC_ALL=C PATH=/usr/bin:/bin${PATH:+:$PATH}
set -u
directory=${0%/*}
# The jobs of a crontab share a pool. The names of each begin with its scope, which it doesn't see.
scope=
[[ ${COORDINATOR_CHECKPOINT_SCOPE:-} != "$0:"* ]] || scope=${COORDINATOR_CHECKPOINT_SCOPE#"$0:"}

fail() { # STATUS MESSAGE
  echo "checkpoint: $2" >&2
  exit "$1"
}

write() { # NAME VALUE...
  local id=$directory/$$-$RANDOM$RANDOM reply
  # The stop signal reaches the whole process group, and a write that has begun should learn its result.
  trap '' TERM INT QUIT HUP USR1 USR2
  { printf '%s\0' "${COORDINATOR_EPOCH:-0}" "$@" >"$id.new" && mv "$id.new" "$id.request"; } || fail 1 "nothing was written"
  until [[ -e $id.reply ]]; do
    [[ -d /proc/$coordctl && -e $0 ]] || fail 1 "OUTCOME_UNKNOWN: coordctl has ended"
    sleep 0.02
  done
  reply=$(<"$id.reply")
  rm -f "$id.reply"
  [[ -z $reply ]] || fail 1 "$reply"
}

main() { # ARGUMENT...
  local line may_be_old coordctl pairs=()
  { exec 3<"$directory/values" && read -r coordctl may_be_old <&3; } 2>/dev/null || fail 1 "NOT_PRIMARY: there are no checkpoints"
  case ${1:-}:$# in
    get:2)
      while IFS= read -r line <&3; do
        [[ $line != "$scope$2 "* ]] || printf '%b\n' "${line#* }"
      done
      ;;
    list:1)
      while IFS= read -r line <&3; do
        [[ $line != "$scope"* ]] || printf '%s\n' "${line#"$scope"}"
      done
      ;;
    may-be-old:1) echo "$may_be_old" ;;
    set:*)
      (($# >= 3 && $# % 2)) || fail 2 "usage: set NAME VALUE [NAME VALUE]..."
      shift
      while (($#)); do
        pairs+=("$scope$1" "$2")
        shift 2
      done
      write "${pairs[@]}"
      ;;
    *) fail 2 "usage: get NAME | set NAME VALUE [NAME VALUE]... | list | may-be-old" ;;
  esac
}

main "$@"
