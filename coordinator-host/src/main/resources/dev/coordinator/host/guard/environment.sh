# shellcheck shell=bash
# Beginning of stand-in.sh and start.sh, which pass their environment on to a user's program. Run by `bash -p -c`, which ignores BASH_ENV, options and exported functions.
# This part removes the other settings of the caller. The program gets them back through `coordctl_find_changes`.
unset BASH_COMPAT CDPATH EXECIGNORE FUNCNEST GLOBIGNORE POSIXLY_CORRECT TMOUT "${!coordctl_@}"
export -n BASHOPTS SHELLOPTS
LC_ALL=C PATH=/usr/bin:/bin${PATH:+:$PATH}

# Sets coordctl_restore to the arguments for `env` that restore the environment with which this shell has started. Bash changes
# variables such as SHELLOPTS, IFS and PS1, and so does this script. Only changed ones are listed, because every user can read arguments.
coordctl_find_changes() {
  local entry
  local -A unchanged=()
  coordctl_restore=(-u _ -u OLDPWD -u PWD -u SHLVL --)
  while IFS= read -r -d '' entry; do
    [[ $entry != [!=]*=* || $entry =~ ^(_|OLDPWD|PWD|SHLVL)= ]] || unchanged[$entry]=1
  done < <(cat /proc/self/environ)
  wait "$!" 2>/dev/null || true
  while IFS= read -r -d '' entry; do
    [[ $entry != [!=]*=* || -n ${unchanged[$entry]:-} ]] || coordctl_restore+=("$entry")
  done </proc/self/environ
}
