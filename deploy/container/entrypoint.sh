#!/usr/bin/env bash
# Entry point of the container image. Arguments:
#   none     run a node. At its first start, wait for the other nodes of the new cluster
#   join     run a node that joins a running cluster at its first start
#   restore  run a node that restores /var/lib/coordinator/restore.backup at its first start, as soon as the file is there
#   COMMAND  run another command, such as: coordctl status
set -euo pipefail

config=/etc/coordinator/coordinator.yaml
case ${1:-} in
  '') create=(bootstrap --if-needed --wait) ;;
  join) create=(join) ;;
  restore) create=(restore) ;;
  *) exec "$@" ;;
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
exec coordinator-server --config "$config"
