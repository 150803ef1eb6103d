# Alerts for clusters of Coordinator. A cluster is a scrape job whose name contains "coordinator". Thresholds fit the default
# settings. Test changes with: promtool test rules alerts.test.yml
# severity: page now, ticket by the next morning, info for the team's chat.
groups:
  - name: coordinator-cluster
    rules:
      - alert: CoordinatorNoLeader
        expr: max by (job) (coordinator_raft_has_leader) == 0 or max by (job) (up{job=~".*coordinator.*"}) == 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }} has no leader"
          description: >-
            No node knows a leader, or no node responds. No lease is granted or renewed, and primaries stop when their leases end. Start
            the nodes that are down (coordctl cluster status). If a majority runs, check the network between their raft ports and
            their disks. See docs/operate/troubleshoot.md#no-leader.

      - alert: CoordinatorNodeDown
        expr: up{job=~".*coordinator.*"} == 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} doesn't respond"
          description: >-
            The next failure may stop the cluster. The node's log says why it ended. See
            docs/operate/troubleshoot.md#a-node-has-stopped.

      - alert: CoordinatorVoterUnheard
        expr: coordinator_raft_voter_heard == 0
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: "The leader {{ $labels.instance }} receives nothing from {{ $labels.node }}"
          description: >-
            The node is down, or can't reach the leader's raft port. Check the network and the certificate of the node.

      - alert: CoordinatorLinkBroken
        expr: coordinator_link_broken == 1
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} doesn't reach {{ $labels.node }}, although both run"
          description: >-
            The cluster may serve now, and stop when another node fails. Check routes and firewalls between the two nodes' raft
            addresses. See docs/reference/links.md#broken-links.

      - alert: CoordinatorSiteLossStopsCluster
        # One site is always needed if the nodes are in fewer than three. A node that is down may be in a further one.
        expr: >-
          min by (job, site_name) (coordinator_site_loss_keeps_quorum) == 0
          and on (job) count by (job) (
            max by (job, site_name) (coordinator_site_nodes) > 0 or max by (job) (coordinator_site_unknown_voters) > 0
          ) >= 3
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} would not survive the loss of {{ $labels.site_name }}"
          description: >-
            The nodes outside that site might have no quorum. coordctl doctor says why. See
            docs/reference/links.md#the-loss-of-a-site.

      - alert: CoordinatorSiteLossStopsPools
        expr: >-
          max by (job, site_name) (coordinator_site_loss_pools_without_standby) > 0
          and on (job) count by (job) (max by (job, site_name) (coordinator_site_nodes) > 0) >= 2
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} pools would have no primary without {{ $labels.site_name }}"
          description: >-
            They are paused, or have no eligible instance in another site. coordctl doctor names them. See
            docs/reference/links.md#the-loss-of-a-site.

      - alert: CoordinatorElections
        expr: max by (job) (max_over_time(coordinator_raft_term[15m]) - min_over_time(coordinator_raft_term[15m])) > 3
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} elections in 15 minutes"
          description: >-
            Leadership changes again and again. Causes are slow disks, paused machines, packet loss, or a short
            raft.election_timeout. See docs/operate/troubleshoot.md#slow-disk.

      - alert: CoordinatorNodeLags
        # Nodes are scraped at different times: the entries of half a minute don't count.
        expr: >-
          max by (job) (coordinator_raft_committed_index) - on (job) group_right () coordinator_raft_applied_index
          > on (job) group_left () (10000 + 30 * max by (job) (rate(coordinator_raft_committed_index[5m])))
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} is {{ $value }} entries behind"
          description: >-
            The node doesn't keep up with the log and couldn't replace another one. This is normal shortly after a restart.
            Otherwise check its processor and disk.

      - alert: CoordinatorSlowQuorum
        expr: histogram_quantile(0.99, sum by (job, le) (rate(coordinator_group_stage_seconds_bucket{stage="commit"}[5m]))) > 0.5
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: commits take {{ $value | humanizeDuration }}"
          description: >-
            Check-ins wait for the disks of a majority and the network between them. Compare coordinator_log_write_seconds of the
            nodes. See docs/operate/troubleshoot.md#slow-disk.

      - alert: CoordinatorTimeStandsStill
        expr: max by (job) (deriv(coordinator_cluster_time_seconds[2m])) < 0.5 and on (job) max by (job) (coordinator_pools{state="held"}) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }}: leases don't expire"
          description: >-
            Cluster time stands still, so a dead primary isn't replaced. Without a leader this is intended: start the missing nodes.
            With a leader, commits fail: collect a coordctl debug bundle, then restart the leader.

      - alert: CoordinatorVersionsDiffer
        expr: count by (job) (count by (job, version) (coordinator_build_info)) > 1
        for: 2h
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.job }}: nodes run {{ $value }} releases"
          description: >-
            An upgrade was started and not finished. See docs/operate/cluster.md#upgrade.

  - name: coordinator-pools
    rules:
      - alert: CoordinatorPoolsWithoutPrimary
        # The second metric stands in for nodes of releases that don't have the first.
        expr: >-
          max by (job) (coordinator_pools_without_primary
          or on (job, instance) sum by (job, instance) (coordinator_pools{state=~"vacant|designated"})) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} pools without a primary"
          description: >-
            coordctl pools lists them, coordctl explain POOL says why no instance is primary: none is live, or all are unelectable
            or cordoned, or the pool is paused. Idle pools, which all instances have left in order, don't count.

      - alert: CoordinatorRequiredPoolWithoutPrimary
        expr: max by (job, pattern) (coordinator_required_pools_without_primary) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }}: the required pool {{ $labels.pattern }} has no primary"
          description: >-
            A pool in pools.required has no primary, or doesn't exist; coordctl doctor says which. Start its instances. If the
            service has ended for good, change pools.required on every node.

      - alert: CoordinatorPoolsWithoutSuccessor
        expr: max by (job) (coordinator_pools_without_successor) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} pools without a successor"
          description: >-
            If the primary fails, no instance can take over. coordctl pools shows 0 SUCCESSORS. Start a second instance, or check
            why the others aren't electable.

      - alert: CoordinatorNoInstanceCanStart
        # The metric is 0 for a moment whenever the lease moves to the next host that will fail.
        expr: max by (job) (max_over_time(coordinator_pools_unable_to_start[1m])) > 0
        for: 3m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }}: in {{ $value }} pools, no instance can start the program"
          description: >-
            The primary has failed to start its program, and the other instances have failed too or have a doubt. coordctl doctor
            names the hosts and the reasons. See docs/guide/run.md#start-checks.

      - alert: CoordinatorPoolKeepsFailing
        expr: max by (job) (coordinator_pools_failing) > 0
        # A pool that has found a healthy instance is clear after two minutes and a check-in.
        for: 3m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }}: in {{ $value }} pools, one primary after the other fails"
          description: >-
            Their work crashes, or fails its start or its liveness check. coordctl doctor names the pools and the last reason.
            See docs/operate/troubleshoot.md#a-pool-keeps-failing.

      - alert: CoordinatorStartFailed
        expr: max by (job) (coordinator_host_problems{kind="start_failed"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} instances have failed to start their program"
          description: >-
            They are unelectable, or coordctl has exited. coordctl doctor names the hosts and the reasons. See
            docs/guide/run.md#start-checks.

      - alert: CoordinatorStartInDoubt
        expr: max by (job) (coordinator_host_problems{kind="start_doubted"}) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} instances may fail to start their program"
          description: >-
            A program, a user or a directory is missing, or the host can't start a process. A failover to it would probably fail.
            coordctl doctor names the hosts and the reasons. See docs/guide/run.md#start-checks.

      - alert: CoordinatorGroupNeedsRepair
        expr: max by (job, kind) (coordinator_host_problems{kind=~"part_down|start_refused"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} instances report {{ $labels.kind }}"
          description: >-
            A part of a primary's group doesn't work, or a host would refuse to start its group. coordctl doctor names the
            hosts and the reasons. See docs/reference/doctor.md#thresholds.

      - alert: CoordinatorJobsOverdue
        expr: max by (job) (coordinator_job_findings{kind="overdue"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} scheduled jobs are overdue"
          description: >-
            A due run has not started: its pool has no primary, the previous run hangs, or the job was removed. coordctl doctor
            names the jobs. See docs/guide/jobs.md#findings.

      - alert: CoordinatorJobRunsNotDone
        expr: max by (job, kind) (coordinator_job_findings{kind!="overdue"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} scheduled jobs with the finding {{ $labels.kind }}"
          description: >-
            The work of a due run may be missing or incomplete. coordctl doctor names the jobs, and the logs of their instances name
            the runs. See docs/guide/jobs.md#findings.

      - alert: CoordinatorJobFailed
        expr: max by (job, pool, job_name) (coordinator_job_needs_attention{kind=~"failed|failed_recently"}) > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: a run of the job {{ $labels.job_name }} in {{ $labels.pool }} has failed"
          description: >-
            coordctl jobs show POOL JOB lists the runs with instance and exit status. The alert lasts for a day, even if a later
            run succeeds. See docs/guide/jobs.md#findings.

      - alert: CoordinatorJobMisconfigured
        expr: max by (job, pool, job_name, kind) (coordinator_job_needs_attention{kind=~"not_run|differs|pause_ignored"}) > 0
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: {{ $labels.pool }} {{ $labels.job_name }} has the finding {{ $labels.kind }}"
          description: >-
            No primary runs the job, its instances differ in schedule, time zone or file, or one of them ignores its pause. That is
            normal during a rolling deployment. coordctl pool POOL names the instances. See docs/guide/jobs.md#findings.

      - alert: CoordinatorPrimariesLost
        expr: >-
          sum by (job) (increase(coordinator_pool_changes_total{kind="vacated",cause=~"expired|process_died|work_failed"}[10m]))
          > 2 + 0.05 * max by (job) (coordinator_pools{state="held"})
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }}: {{ $value | humanize }} primaries lost in 10 minutes"
          description: >-
            Many primaries died or stopped checking in at once: a rack, a network, or a new release of the application. The nodes
            log them with event=vacated, and the cause expired, process_died or work_failed.

      - alert: CoordinatorLateRenewals
        expr: >-
          sum by (job) (rate(coordinator_renewal_remaining_ratio_bucket{le="0.2"}[10m]))
          / sum by (job) (rate(coordinator_renewal_remaining_ratio_count[10m])) > 0.01
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: {{ $value | humanizePercentage }} of renewals come late"
          description: >-
            Primaries renew with less than a fifth of their lease left, and will be replaced if they become slower. Check their
            network, and whether they follow next_check_in_ms.

      - alert: CoordinatorDualClaim
        expr: sum by (job) (increase(coordinator_pool_changes_total{kind="dual_claim"}[1h])) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }}: two instances may act as primary"
          description: >-
            An instance reported an epoch that it never had. coordctl pools shows "dual claim" for the pool, coordctl pool POOL
            names the instance. Stop it. Look for a shared state file or a copied machine. Fencing protects the data meanwhile.

      - alert: CoordinatorDuplicateId
        expr: sum by (job) (increase(coordinator_pool_changes_total{kind="duplicate_id"}[1h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: two processes use one instance id"
          description: >-
            The later one continues, the other one must stop. The nodes log both with event=duplicate-id. Give one another id.

      - alert: CoordinatorUnsafeFailover
        expr: sum by (job) (increase(coordinator_pool_changes_total{cause="unsafe_now"}[1h])) > 0
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.job }}: a lease was moved without waiting for the old primary"
          description: >-
            An operator used --unsafe-now. If the old primary is alive, two instances act as primary until its lease ends. coordctl
            history POOL names the operator.

      - alert: CoordinatorPoolsPaused
        expr: max by (job) (coordinator_pools_paused) > 0
        for: 12h
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} pools are paused"
          description: >-
            Their primaries would not be replaced. coordctl pool POOL says who paused it; coordctl resume POOL ends it.

      - alert: CoordinatorPoolsLeftOut
        expr: max by (job) (coordinator_pools_left_out) > 0
        for: 15m
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.job }}: {{ $value }} pools have no metrics of their own"
          description: >-
            There are more pools than metrics.max_pools. Raise it, or set it to 0 and use the sums.

      - alert: CoordinatorCheckInsTurnedAway
        expr: sum by (job, outcome) (rate(coordinator_check_ins_total{outcome=~"overloaded|no_leader|node_stalled|outcome_unknown"}[2m])) > 0
        for: 2m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: {{ $value | humanize }} check-ins per second fail: {{ $labels.outcome }}"
          description: >-
            overloaded: the disks are too slow or the check-ins too many; use a longer check_in_interval. no_leader,
            outcome_unknown: see CoordinatorNoLeader and CoordinatorElections. Instances retry automatically.

  - name: coordinator-nodes
    rules:
      - alert: CoordinatorDiskSlow
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le) (rate(coordinator_log_write_seconds_bucket[5m]))) > 0.1
          or coordinator_log_write_longest_seconds > 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: disk writes take {{ $value | humanizeDuration }}"
          description: >-
            The disk of the node's log is slow. See docs/operate/troubleshoot.md#slow-disk.

      - alert: CoordinatorDiskHangs
        expr: coordinator_log_write_longest_seconds > 10
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }}: a disk write takes {{ $value | humanizeDuration }}"
          description: >-
            The disk hangs. The other nodes take over if their disks work; if all hang, check what they share.

      - alert: CoordinatorNodeStalled
        expr: max_over_time(coordinator_node_stalled[5m]) == 1
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} makes no progress"
          description: >-
            The other nodes serve its clients, but the cluster may not tolerate another failure. Its log names the cause
            in `event=stalled`; see "A node is stalled" in docs/operate/troubleshoot.md.

      - alert: CoordinatorLogLinesDropped
        expr: increase(coordinator_log_lines_dropped_total[10m]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} drops log lines"
          description: >-
            Its standard output is not read in time. Leases aren't affected. Check the log collector.

      - alert: CoordinatorSnapshotDamaged
        expr: increase(coordinator_snapshots_damaged_total[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has found a damaged snapshot"
          description: >-
            It was not used. Check the disk of this node, and that of the leader if the log has `event=snapshot-rejected`.

      - alert: CoordinatorDiskFull
        expr: coordinator_disk_free_bytes / (coordinator_disk_bytes > 0) < 0.1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of the disk is free"
          description: >-
            A node that can't write its log stops. Free space; never delete the data directory. See
            docs/operate/troubleshoot.md#a-node-has-stopped.

      - alert: CoordinatorDiskFull
        # Less than 5 % and 1 GiB are free, or the last tenth will be used up within an hour.
        expr: >-
          coordinator_disk_free_bytes / (coordinator_disk_bytes > 0) < 0.05 and coordinator_disk_free_bytes < 2 ^ 30
          or coordinator_disk_free_bytes / (coordinator_disk_bytes > 0) < 0.1
          and predict_linear(coordinator_disk_free_bytes[30m], 3600) < 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }}: only {{ $value | humanizePercentage }} of the disk is free"
          description: >-
            The disk is about to be full: it has less than 5 % and 1 GiB, or its last tenth will be used up within an hour.

      - alert: CoordinatorSnapshotsFail
        expr: increase(coordinator_snapshots_total{result="failed"}[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} can't write snapshots"
          description: >-
            Nothing is lost, but the log grows. Usually the disk is full or read-only: event=snapshot-failed has the reason.

      - alert: CoordinatorSnapshotOld
        expr: coordinator_raft_applied_index - on (job, instance) coordinator_snapshot_index > 5000000
        for: 30m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanize }} entries since the last snapshot"
          description: >-
            The next start takes longer. Look for event=snapshot-not-taken, or a large raft.snapshot_entries.

      - alert: CoordinatorCertificateExpires
        # A short-lived certificate counts only in the last quarter of its lifetime.
        expr: >-
          coordinator_certificate_end_timestamp_seconds - time() < 14 * 86400
          unless coordinator_certificate_warning_timestamp_seconds > time()
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: a certificate of {{ $labels.listener }} ends in {{ $value | humanizeDuration }}"
          description: >-
            When it expires, new connections fail. coordctl doctor says whether it is the node's own, an intermediate or an
            authority. Replace the files; no restart is needed. See docs/operate/tls.md#rotate.

      - alert: CoordinatorCertificateExpires
        # A short-lived certificate counts only in the last quarter of its warning.
        expr: >-
          coordinator_certificate_end_timestamp_seconds - time() < 7 * 86400
          unless coordinator_certificate_end_timestamp_seconds - time()
          > (coordinator_certificate_end_timestamp_seconds - coordinator_certificate_warning_timestamp_seconds) / 4
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }}: a certificate of {{ $labels.listener }} ends in {{ $value | humanizeDuration }}"
          description: >-
            The certificate is about to expire, or has expired. Renew it now, or remove it if it is an unused authority. See
            docs/operate/tls.md#rotate.

      - alert: CoordinatorCertificateFailing
        expr: coordinator_certificate_failing == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: the new certificate of {{ $labels.listener }} can't be used"
          description: >-
            The node continues with the old one, and would not start again. event=certificate-not-reloaded has the reason.

      - alert: CoordinatorAccessRulesDiffer
        expr: coordinator_access_differing_nodes > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has other access rules than {{ $value }} of the other nodes"
          description: >-
            A revoked token may still work on some nodes, or a new one may fail there. coordctl doctor names the nodes and
            the remedy.

      # A node that is new or was down has missed backups.
      - alert: CoordinatorBackupOverdue
        expr: >-
          time() - max by (job) (coordinator_backup_last_timestamp_seconds)
          > (max by (job) (coordinator_backup_max_age_seconds) > 0)
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The last backup of {{ $labels.job }} was saved {{ $value | humanizeDuration }} ago"
          description: >-
            A restore would lose all decisions since then. On the machine that saves them, see journalctl --unit
            'coordctl-backup@*'.

      - alert: CoordinatorBackupMissing
        expr: >-
          max by (job) (coordinator_backup_expected) == 1
          and max by (job) (coordinator_backup_last_timestamp_seconds) == 0
        for: 26h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} has a caller for backups, but no backup"
          description: >-
            The timer has never worked, or still has the connection file from before a restore. On its machine, see journalctl
            --unit 'coordctl-backup@*'.

      - alert: CoordinatorUpgradeBlocked
        expr: max by (job) (coordinator_upgrade_blocked) == 1
        for: 1h
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} can't finalize its upgrade"
          description: >-
            The week after the upgrade has passed, but the cluster still uses the old lease rules. A node has an older release, or is
            not reached. coordctl doctor names it.

      - alert: CoordinatorIssuerFailing
        expr: coordinator_issuers_failing > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} can't fetch the keys of a token issuer"
          description: >-
            The previous keys stay in use, also those that the issuer has withdrawn, and tokens with a new key are
            rejected. coordctl doctor names the issuer and the reason.

      - alert: CoordinatorIssuerKeysLeftOut
        expr: coordinator_issuer_keys_left_out > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} can't use {{ $value }} keys of token issuers"
          description: >-
            Tokens that are signed with these keys are rejected. event=issuer-keys-left-out names the keys and the reasons.

      - alert: CoordinatorWebhookFilesFailing
        expr: coordinator_webhook_files_failing == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }}: the changed files of webhook {{ $labels.webhook }} can't be used"
          description: >-
            The node continues with their previous content. event=webhook-files-not-read has the reason.

      - alert: CoordinatorWebhookLags
        expr: max by (job, webhook) (coordinator_webhook_lag_seconds) > 600
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: webhook {{ $labels.webhook }} is {{ $value | humanizeDuration }} behind"
          description: >-
            The receiver rejects events or is too slow; event=webhook-failing on the leader has the reason. Events are kept for
            give_up_after, at most 16,384.

      - alert: CoordinatorWebhookDeadLetters
        expr: >-
          sum by (job, webhook) (increase(coordinator_webhook_dead_letters_total[15m])) > 0
          or sum by (job, webhook) (increase(coordinator_webhook_missed_total[15m])) > 0
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: webhook {{ $labels.webhook }} lost {{ $value | humanize }} events"
          description: >-
            The receiver rejected them or was away for too long. event=webhook-dead-letter names each. The receiver
            gets a "missed" event and should read the current state.

  - name: coordinator-memory
    rules:
      - alert: CoordinatorStateGrows
        expr: max by (job) (coordinator_state_needed_bytes / (coordinator_state_budget_bytes > 0)) >= 0.7 < 0.85
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }}: the state needs {{ $value | humanizePercentage }} of its budget"
          description: >-
            Delete pools that are no longer needed, or raise -Xmx on all nodes. See docs/operate/sizing.md#the-budget-of-the-state.

      - alert: CoordinatorStateFull
        expr: max by (job) (coordinator_state_needed_bytes / (coordinator_state_budget_bytes > 0)) >= 0.85
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }}: the state needs {{ $value | humanizePercentage }} of its budget"
          description: >-
            From 90 % on, the cluster may refuse new pools and additional instances. Existing ones continue. Delete pools that are no
            longer needed, or raise -Xmx on all nodes. See docs/operate/sizing.md#the-budget-of-the-state.

      - alert: CoordinatorHeapFills
        expr: coordinator_heap_retained_ratio >= 0.8 < 0.9
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "The heap of {{ $labels.instance }} is {{ $value | humanizePercentage }} full after garbage collection"
          description: >-
            Connections and the state use most of it. Raise -Xmx on all nodes, and restart one after the other. See docs/operate/sizing.md.

      - alert: CoordinatorHeapFull
        expr: coordinator_heap_retained_ratio >= 0.9
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The heap of {{ $labels.instance }} is {{ $value | humanizePercentage }} full after garbage collection"
          description: >-
            The node is about to run out of memory, and the others hold the same state. Raise -Xmx on all nodes, and restart one after
            the other. See docs/operate/sizing.md.

      - alert: CoordinatorLimitReached
        expr: sum by (job, limit) (increase(coordinator_limit_reached_total{limit!~"state|session_instances"}[10m])) > 0
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.job }} keeps refusing requests at the limit {{ $labels.limit }}"
          description: >-
            The errors that the callers receive name the limit and the value. See docs/reference/limits.md.

      - alert: CoordinatorInstancesRefused
        expr: sum by (job, limit) (increase(coordinator_limit_reached_total{limit=~"state|session_instances"}[3m])) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.job }} keeps refusing instances at the limit {{ $labels.limit }}"
          description: >-
            The cluster, a pool or the session of an agent is full, so an application may have no primary. coordctl doctor names a full
            cluster or pool. See docs/reference/limits.md.
