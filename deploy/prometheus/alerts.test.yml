# Tests of the alerts: promtool test rules alerts.test.yml
rule_files:
  - alerts.yml

evaluation_interval: 15s

tests:
  # A cluster that is well, with an occasional lost primary and an old failure: no alert.
  - interval: 15s
    input_series:
      - series: 'up{job="coordinator", instance="n1"}'
        values: '1x120'
      - series: 'coordinator_raft_has_leader{job="coordinator", instance="n1"}'
        values: '1x120'
      - series: 'coordinator_raft_term{job="coordinator", instance="n1"}'
        values: '4x120'
      - series: 'coordinator_raft_committed_index{job="coordinator", instance="n1"}'
        values: '0+900x120'
      - series: 'coordinator_raft_applied_index{job="coordinator", instance="n1"}'
        values: '0+900x120'
      - series: 'coordinator_snapshot_index{job="coordinator", instance="n1"}'
        values: '0x120'
      - series: 'coordinator_cluster_time_seconds{job="coordinator", instance="n1"}'
        values: '0+15x120'
      - series: 'coordinator_pools{job="coordinator", instance="n1", state="held"}'
        values: '40x120'
      - series: 'coordinator_pools{job="coordinator", instance="n1", state="vacant"}'
        values: '0x120'
      - series: 'coordinator_pools{job="coordinator", instance="n1", state="designated"}'
        values: '0x120'
      - series: 'coordinator_pools_without_successor{job="coordinator", instance="n1"}'
        values: '0x120'
      - series: 'coordinator_pools_paused{job="coordinator", instance="n1"}'
        values: '0x120'
      - series: 'coordinator_pools_left_out{job="coordinator", instance="n1"}'
        values: '0x120'
      - series: 'coordinator_pool_changes_total{job="coordinator", instance="n1", kind="vacated", cause="expired"}'
        values: '0+0x60 1+0x60'
      - series: 'coordinator_pool_changes_total{job="coordinator", instance="n1", kind="dual_claim", cause="none"}'
        values: '0x120'
      - series: 'coordinator_check_ins_total{job="coordinator", instance="n1", outcome="standby"}'
        values: '0+100x120'
      - series: 'coordinator_check_ins_total{job="coordinator", instance="n1", outcome="no_leader"}'
        values: '7x120'
      - series: 'coordinator_renewal_remaining_ratio_bucket{job="coordinator", instance="n1", le="0.2"}'
        values: '0x120'
      - series: 'coordinator_renewal_remaining_ratio_count{job="coordinator", instance="n1"}'
        values: '0+100x120'
      - series: 'coordinator_log_write_seconds_bucket{job="coordinator", instance="n1", le="0.005"}'
        values: '0+99x120'
      - series: 'coordinator_log_write_seconds_bucket{job="coordinator", instance="n1", le="+Inf"}'
        values: '0+99x120'
      - series: 'coordinator_log_write_longest_seconds{job="coordinator", instance="n1"}'
        values: '0.02x120'
      - series: 'coordinator_group_stage_seconds_bucket{job="coordinator", instance="n1", stage="commit", le="0.005"}'
        values: '0+99x120'
      - series: 'coordinator_group_stage_seconds_bucket{job="coordinator", instance="n1", stage="commit", le="+Inf"}'
        values: '0+99x120'
      - series: 'coordinator_disk_free_bytes{job="coordinator", instance="n1"}'
        values: '60x120'
      - series: 'coordinator_disk_bytes{job="coordinator", instance="n1"}'
        values: '100x120'
      - series: 'coordinator_snapshots_total{job="coordinator", instance="n1", result="failed"}'
        values: '1x120'
      - series: 'coordinator_certificate_end_timestamp_seconds{job="coordinator", instance="n1", listener="api"}'
        values: '7776000x120'
      - series: 'coordinator_certificate_failing{job="coordinator", instance="n1", listener="api"}'
        values: '0x120'
      - series: 'coordinator_build_info{job="coordinator", instance="n1", version="1.0.0"}'
        values: '1x120'
      - series: 'up{job="coordinator", instance="n2"}'
        values: '1x120'
      - series: 'coordinator_raft_has_leader{job="coordinator", instance="n2"}'
        values: '1x120'
      - series: 'coordinator_raft_term{job="coordinator", instance="n2"}'
        values: '4x120'
      - series: 'coordinator_raft_committed_index{job="coordinator", instance="n2"}'
        values: '0+900x120'
      - series: 'coordinator_raft_applied_index{job="coordinator", instance="n2"}'
        values: '0+900x120'
      - series: 'coordinator_snapshot_index{job="coordinator", instance="n2"}'
        values: '0x120'
      - series: 'coordinator_cluster_time_seconds{job="coordinator", instance="n2"}'
        values: '0+15x120'
      - series: 'coordinator_pools{job="coordinator", instance="n2", state="held"}'
        values: '40x120'
      - series: 'coordinator_pools{job="coordinator", instance="n2", state="vacant"}'
        values: '0x120'
      - series: 'coordinator_pools{job="coordinator", instance="n2", state="designated"}'
        values: '0x120'
      - series: 'coordinator_pools_without_successor{job="coordinator", instance="n2"}'
        values: '0x120'
      - series: 'coordinator_pools_paused{job="coordinator", instance="n2"}'
        values: '0x120'
      - series: 'coordinator_pools_left_out{job="coordinator", instance="n2"}'
        values: '0x120'
      - series: 'coordinator_pool_changes_total{job="coordinator", instance="n2", kind="vacated", cause="expired"}'
        values: '0+0x60 1+0x60'
      - series: 'coordinator_pool_changes_total{job="coordinator", instance="n2", kind="dual_claim", cause="none"}'
        values: '0x120'
      - series: 'coordinator_check_ins_total{job="coordinator", instance="n2", outcome="standby"}'
        values: '0+100x120'
      - series: 'coordinator_check_ins_total{job="coordinator", instance="n2", outcome="no_leader"}'
        values: '7x120'
      - series: 'coordinator_renewal_remaining_ratio_bucket{job="coordinator", instance="n2", le="0.2"}'
        values: '0x120'
      - series: 'coordinator_renewal_remaining_ratio_count{job="coordinator", instance="n2"}'
        values: '0+100x120'
      - series: 'coordinator_log_write_seconds_bucket{job="coordinator", instance="n2", le="0.005"}'
        values: '0+99x120'
      - series: 'coordinator_log_write_seconds_bucket{job="coordinator", instance="n2", le="+Inf"}'
        values: '0+99x120'
      - series: 'coordinator_log_write_longest_seconds{job="coordinator", instance="n2"}'
        values: '0.02x120'
      - series: 'coordinator_group_stage_seconds_bucket{job="coordinator", instance="n2", stage="commit", le="0.005"}'
        values: '0+99x120'
      - series: 'coordinator_group_stage_seconds_bucket{job="coordinator", instance="n2", stage="commit", le="+Inf"}'
        values: '0+99x120'
      - series: 'coordinator_disk_free_bytes{job="coordinator", instance="n2"}'
        values: '60x120'
      - series: 'coordinator_disk_bytes{job="coordinator", instance="n2"}'
        values: '100x120'
      - series: 'coordinator_snapshots_total{job="coordinator", instance="n2", result="failed"}'
        values: '1x120'
      - series: 'coordinator_certificate_end_timestamp_seconds{job="coordinator", instance="n2", listener="api"}'
        values: '7776000x120'
      - series: 'coordinator_certificate_failing{job="coordinator", instance="n2", listener="api"}'
        values: '0x120'
      - series: 'coordinator_build_info{job="coordinator", instance="n2", version="1.0.0"}'
        values: '1x120'
      - series: 'up{job="coordinator", instance="n3"}'
        values: '1x120'
      - series: 'coordinator_raft_has_leader{job="coordinator", instance="n3"}'
        values: '1x120'
      - series: 'coordinator_raft_term{job="coordinator", instance="n3"}'
        values: '4x120'
      - series: 'coordinator_raft_committed_index{job="coordinator", instance="n3"}'
        values: '0+900x120'
      - series: 'coordinator_raft_applied_index{job="coordinator", instance="n3"}'
        values: '0+900x120'
      - series: 'coordinator_snapshot_index{job="coordinator", instance="n3"}'
        values: '0x120'
      - series: 'coordinator_cluster_time_seconds{job="coordinator", instance="n3"}'
        values: '0+15x120'
      - series: 'coordinator_pools{job="coordinator", instance="n3", state="held"}'
        values: '40x120'
      - series: 'coordinator_pools{job="coordinator", instance="n3", state="vacant"}'
        values: '0x120'
      - series: 'coordinator_pools{job="coordinator", instance="n3", state="designated"}'
        values: '0x120'
      - series: 'coordinator_pools_without_successor{job="coordinator", instance="n3"}'
        values: '0x120'
      - series: 'coordinator_pools_paused{job="coordinator", instance="n3"}'
        values: '0x120'
      - series: 'coordinator_pools_left_out{job="coordinator", instance="n3"}'
        values: '0x120'
      - series: 'coordinator_pool_changes_total{job="coordinator", instance="n3", kind="vacated", cause="expired"}'
        values: '0+0x60 1+0x60'
      - series: 'coordinator_pool_changes_total{job="coordinator", instance="n3", kind="dual_claim", cause="none"}'
        values: '0x120'
      - series: 'coordinator_check_ins_total{job="coordinator", instance="n3", outcome="standby"}'
        values: '0+100x120'
      - series: 'coordinator_check_ins_total{job="coordinator", instance="n3", outcome="no_leader"}'
        values: '7x120'
      - series: 'coordinator_renewal_remaining_ratio_bucket{job="coordinator", instance="n3", le="0.2"}'
        values: '0x120'
      - series: 'coordinator_renewal_remaining_ratio_count{job="coordinator", instance="n3"}'
        values: '0+100x120'
      - series: 'coordinator_log_write_seconds_bucket{job="coordinator", instance="n3", le="0.005"}'
        values: '0+99x120'
      - series: 'coordinator_log_write_seconds_bucket{job="coordinator", instance="n3", le="+Inf"}'
        values: '0+99x120'
      - series: 'coordinator_log_write_longest_seconds{job="coordinator", instance="n3"}'
        values: '0.02x120'
      - series: 'coordinator_group_stage_seconds_bucket{job="coordinator", instance="n3", stage="commit", le="0.005"}'
        values: '0+99x120'
      - series: 'coordinator_group_stage_seconds_bucket{job="coordinator", instance="n3", stage="commit", le="+Inf"}'
        values: '0+99x120'
      - series: 'coordinator_disk_free_bytes{job="coordinator", instance="n3"}'
        values: '60x120'
      - series: 'coordinator_disk_bytes{job="coordinator", instance="n3"}'
        values: '100x120'
      - series: 'coordinator_snapshots_total{job="coordinator", instance="n3", result="failed"}'
        values: '1x120'
      - series: 'coordinator_certificate_end_timestamp_seconds{job="coordinator", instance="n3", listener="api"}'
        values: '7776000x120'
      - series: 'coordinator_certificate_failing{job="coordinator", instance="n3", listener="api"}'
        values: '0x120'
      - series: 'coordinator_build_info{job="coordinator", instance="n3", version="1.0.0"}'
        values: '1x120'
      - series: 'coordinator_raft_voter_heard{job="coordinator", instance="n1", node="n2"}'
        values: '1x120'
      - series: 'coordinator_raft_voter_heard{job="coordinator", instance="n1", node="n3"}'
        values: '1x120'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []

  # An election of a few seconds causes no alert, one of a minute does.
  - interval: 15s
    input_series:
      - series: 'coordinator_raft_has_leader{job="coordinator", instance="n1"}'
        values: '1x4 0 1x10 0x10'
      - series: 'coordinator_raft_has_leader{job="coordinator", instance="n2"}'
        values: '1x4 0 1x10 0x10'
      - series: 'coordinator_raft_has_leader{job="coordinator", instance="n3"}'
        values: '1x4 0 1x10 0x10'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m15s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="CoordinatorNoLeader"}', value: 1}

  # All nodes are down, so no node reports that there is no leader.
  - interval: 15s
    input_series:
      - series: 'up{job="coordinator", instance="n1"}'
        values: '1 1 0x20'
      - series: 'up{job="coordinator", instance="n2"}'
        values: '1 1 0x20'
      - series: 'up{job="coordinator", instance="n3"}'
        values: '1 1 0x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 45s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="CoordinatorNoLeader"}', value: 1}
          - {labels: '{alertname="CoordinatorNodeDown"}', value: 3}

  # One node is down for long, another only for a moment.
  - interval: 15s
    input_series:
      - series: 'up{job="coordinator", instance="n1"}'
        values: '1x40'
      - series: 'up{job="coordinator", instance="n2"}'
        values: '1 1 0x40'
      - series: 'up{job="coordinator", instance="n3"}'
        values: '1 1 0 0 1x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="CoordinatorNodeDown"}', value: 1}

  # A node from which the leader receives nothing.
  - interval: 15s
    input_series:
      - series: 'coordinator_raft_voter_heard{job="coordinator", instance="n1", node="n2"}'
        values: '1x40'
      - series: 'coordinator_raft_voter_heard{job="coordinator", instance="n1", node="n3"}'
        values: '1 0x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="CoordinatorVoterUnheard"}', value: 1}

  # In three sites, a link breaks and a pool loses its standby in the other site.
  - interval: 1m
    input_series:
      - series: 'coordinator_site_nodes{job="coordinator", instance="n1", site_name="fra"}'
        values: '1x60'
      - series: 'coordinator_site_nodes{job="coordinator", instance="n1", site_name="ams"}'
        values: '1x60'
      - series: 'coordinator_site_nodes{job="coordinator", instance="n1", site_name="hel"}'
        values: '1x60'
      - series: 'coordinator_site_loss_keeps_quorum{job="coordinator", instance="n1", site_name="fra"}'
        values: '1x10 0x50'
      - series: 'coordinator_site_loss_pools_without_standby{job="coordinator", instance="n1", site_name="fra"}'
        values: '0x10 1x50'
      - series: 'coordinator_link_broken{job="coordinator", instance="n1", node="n3"}'
        values: '0x10 1x50'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="CoordinatorLinkBroken"}', value: 1}
          - {labels: '{alertname="CoordinatorSiteLossStopsCluster"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{alertname="CoordinatorLinkBroken"}', value: 1}
          - {labels: '{alertname="CoordinatorSiteLossStopsCluster"}', value: 1}
          - {labels: '{alertname="CoordinatorSiteLossStopsPools"}', value: 1}

  # The third site is down, and the other nodes have restarted since and don't know its name. Then it is removed.
  - interval: 1m
    input_series:
      - series: 'coordinator_site_nodes{job="coordinator", instance="n1", site_name="fra"}'
        values: '2x30'
      - series: 'coordinator_site_nodes{job="coordinator", instance="n1", site_name="ams"}'
        values: '2x30'
      - series: 'coordinator_site_unknown_voters{job="coordinator", instance="n1"}'
        values: '1x15 0x15'
      - series: 'coordinator_site_loss_keeps_quorum{job="coordinator", instance="n1", site_name="fra"}'
        values: '0x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="CoordinatorSiteLossStopsCluster"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []

  # A cluster in one site is not meant to survive its loss.
  - interval: 1m
    input_series:
      - series: 'coordinator_site_nodes{job="coordinator", instance="n1", site_name="fra"}'
        values: '1x60'
      - series: 'coordinator_site_loss_keeps_quorum{job="coordinator", instance="n1", site_name="fra"}'
        values: '1x10 0x50'
      - series: 'coordinator_site_loss_pools_without_standby{job="coordinator", instance="n1", site_name="fra"}'
        values: '0x10 1x50'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples: []

  # Repeated elections. A single one causes no alert.
  - interval: 15s
    input_series:
      - series: 'coordinator_raft_term{job="coordinator", instance="n1"}'
        values: '4x60 5x60 6 7 8 9x60'
      - series: 'coordinator_raft_term{job="coordinator", instance="n2"}'
        values: '4x60 5x60 6 7 8 9x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 32m
        exp_samples:
          - {labels: '{alertname="CoordinatorElections"}', value: 1}

  # A node that has stopped reading a log that grows by 60 entries a second.
  - interval: 15s
    input_series:
      - series: 'coordinator_raft_committed_index{job="coordinator", instance="n1"}'
        values: '0+900x200'
      - series: 'coordinator_raft_applied_index{job="coordinator", instance="n1"}'
        values: '0+900x200'
      - series: 'coordinator_raft_committed_index{job="coordinator", instance="n2"}'
        values: '0+900x200'
      - series: 'coordinator_raft_applied_index{job="coordinator", instance="n2"}'
        values: '0+900x20 18000x180'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="CoordinatorNodeLags"}', value: 1}

  # A busy log whose nodes are scraped 15 s apart: no lag.
  - interval: 15s
    input_series:
      - series: 'coordinator_raft_committed_index{job="coordinator", instance="n1"}'
        values: '60000+60000x60'
      - series: 'coordinator_raft_applied_index{job="coordinator", instance="n1"}'
        values: '60000+60000x60'
      - series: 'coordinator_raft_committed_index{job="coordinator", instance="n2"}'
        values: '0+60000x60'
      - series: 'coordinator_raft_applied_index{job="coordinator", instance="n2"}'
        values: '0+60000x60'
      - series: 'coordinator_snapshot_index{job="coordinator", instance="n1"}'
        values: '0+60000x60'
      - series: 'coordinator_snapshot_index{job="coordinator", instance="n2"}'
        values: '0+60000x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: []

  # Two commits in a hundred take a second.
  - interval: 15s
    input_series:
      - series: 'coordinator_group_stage_seconds_bucket{job="coordinator", instance="n1", stage="commit", le="0.5"}'
        values: '0+98x60'
      - series: 'coordinator_group_stage_seconds_bucket{job="coordinator", instance="n1", stage="commit", le="1"}'
        values: '0+100x60'
      - series: 'coordinator_group_stage_seconds_bucket{job="coordinator", instance="n1", stage="commit", le="+Inf"}'
        values: '0+100x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="CoordinatorSlowQuorum"}', value: 1}

  # Time stands still while leases are held; without leases it may.
  - interval: 15s
    input_series:
      - series: 'coordinator_cluster_time_seconds{job="coordinator", instance="n1"}'
        values: '0+15x20 300x20 300x40'
      - series: 'coordinator_pools{job="coordinator", instance="n1", state="held"}'
        values: '3x40 0x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="CoordinatorTimeStandsStill"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples: []

  # An unfinished upgrade.
  - interval: 1m
    input_series:
      - series: 'coordinator_build_info{job="coordinator", instance="n1", version="1.0.0"}'
        values: '1x300'
      - series: 'coordinator_build_info{job="coordinator", instance="n2", version="1.1.0"}'
        values: '1x300'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3h
        exp_samples:
          - {labels: '{alertname="CoordinatorVersionsDiffer"}', value: 1}

  # A pool without a primary: no alert during a failover; each pool counts once, although every node reports it.
  - interval: 15s
    input_series:
      - series: 'coordinator_pools{job="coordinator", instance="n1", state="vacant"}'
        values: '1 1 0x10 1x60'
      - series: 'coordinator_pools{job="coordinator", instance="n2", state="vacant"}'
        values: '1 1 0x10 1x60'
      - series: 'coordinator_pools{job="coordinator", instance="n1", state="designated"}'
        values: '0x80'
      - series: 'coordinator_pools{job="coordinator", instance="n2", state="designated"}'
        values: '0x80'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="CoordinatorPoolsWithoutPrimary"}', value: 1}

  # Finished jobs leave idle pools, which are vacant: no alert until a pool that isn't idle has no primary.
  - interval: 15s
    input_series:
      - series: 'coordinator_pools{job="coordinator", instance="n1", state="vacant"}'
        values: '3000x40 3001x40'
      - series: 'coordinator_pools_without_primary{job="coordinator", instance="n1"}'
        values: '0x40 1x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="CoordinatorPoolsWithoutPrimary"}', value: 1}

  # A required pool becomes idle and stays so; another one is without a primary only during a deployment.
  - interval: 15s
    input_series:
      - series: 'coordinator_pools_without_primary{job="coordinator", instance="n1"}'
        values: '0x80'
      - series: 'coordinator_required_pools_without_primary{job="coordinator", instance="n1", pattern="orders"}'
        values: '0x20 1x60'
      - series: 'coordinator_required_pools_without_primary{job="coordinator", instance="n2", pattern="orders"}'
        values: '0x20 1x60'
      - series: 'coordinator_required_pools_without_primary{job="coordinator", instance="n1", pattern="billing/*"}'
        values: '0x20 1x8 0x52'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="CoordinatorRequiredPoolWithoutPrimary"}', value: 1}

  # A pool without a standby.
  - interval: 15s
    input_series:
      - series: 'coordinator_pools_without_successor{job="coordinator", instance="n1"}'
        values: '0x10 2x90'
      - series: 'coordinator_pools_without_successor{job="coordinator", instance="n2"}'
        values: '0x10 2x90'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="CoordinatorPoolsWithoutSuccessor"}', value: 1}

  # A standby has a doubt from minute 0, and fails to start at minute 20. From minute 30, the lease circles between hosts that
  # all fail. One failed start at minute 5, a daemon and the stand-in cause no alert.
  - interval: 15s
    input_series:
      - series: 'coordinator_host_problems{job="coordinator", instance="n1", kind="start_doubted"}'
        values: '1x79 0x80'
      - series: 'coordinator_host_problems{job="coordinator", instance="n1", kind="start_failed"}'
        values: '0x19 1x1 0x57 1x80'
      - series: 'coordinator_host_problems{job="coordinator", instance="n1", kind="daemon_stays"}'
        values: '1x160'
      - series: 'coordinator_host_problems{job="coordinator", instance="n1", kind="guard_stand_in"}'
        values: '1x160'
      - series: 'coordinator_pools_unable_to_start{job="coordinator", instance="n1"}'
        values: '0x19 1x1 0x97 1x3 0 1x3 0 1x3 0 1x3 0 1x3 0'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="CoordinatorStartInDoubt", severity="ticket"}', value: 1}
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 34m
        exp_samples:
          - {labels: '{alertname="CoordinatorStartFailed", severity="ticket"}', value: 1}
          - {labels: '{alertname="CoordinatorNoInstanceCanStart", severity="page"}', value: 1}

  # A pool finds a healthy instance after three failed terms. Later, all its instances fail.
  - interval: 15s
    input_series:
      - series: 'coordinator_pools_failing{job="coordinator", instance="n1"}'
        values: '0x3 1x10 0x24 1x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m30s
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="CoordinatorPoolKeepsFailing", severity="page"}', value: 1}

  # A container keeps crashing. A failed term causes no alert.
  - interval: 15s
    input_series:
      - series: 'coordinator_host_problems{job="coordinator", instance="n1", kind="part_down"}'
        values: '1x40'
      - series: 'coordinator_host_problems{job="coordinator", instance="n1", kind="term_failed"}'
        values: '1x40'
    promql_expr_test:
      - expr: count by (alertname, kind) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="CoordinatorGroupNeedsRepair", kind="part_down"}', value: 1}

  # An overdue job and an interrupted run. A run that the next primary repeats within minutes causes no alert.
  - interval: 15s
    input_series:
      - series: 'coordinator_job_findings{job="coordinator", instance="n1", kind="overdue"}'
        values: '0x40 1x60'
      - series: 'coordinator_job_findings{job="coordinator", instance="n1", kind="interrupted"}'
        values: '0x4 1x12 0x42 1x40'
      - series: 'coordinator_job_findings{job="coordinator", instance="n1", kind="missed"}'
        values: '0x100'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="CoordinatorJobsOverdue"}', value: 1}
      - expr: count by (alertname, kind) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples:
          - {labels: '{alertname="CoordinatorJobsOverdue"}', value: 1}
          - {labels: '{alertname="CoordinatorJobRunsNotDone", kind="interrupted"}', value: 1}

  # The alert for a failed run continues when a later run succeeds. A difference during a deployment causes none.
  - interval: 1m
    input_series:
      - series: 'coordinator_job_needs_attention{job="coordinator", instance="n1", pool="nightly", job_name="backup", kind="failed"}'
        values: '1x2 stale'
      - series: 'coordinator_job_needs_attention{job="coordinator", instance="n1", pool="nightly", job_name="backup", kind="failed_recently"}'
        values: '_x3 1x40'
      - series: 'coordinator_job_needs_attention{job="coordinator", instance="n1", pool="nightly", job_name="backup", kind="differs"}'
        values: '1x20 stale'
      - series: 'coordinator_job_needs_attention{job="coordinator", instance="n1", pool="nightly", job_name="cleanup", kind="not_run"}'
        values: '1x40'
    promql_expr_test:
      - expr: count by (alertname, job_name) (ALERTS{alertstate="firing", job_name!=""})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="CoordinatorJobFailed", job_name="backup"}', value: 1}
      - expr: count by (alertname, job_name) (ALERTS{alertstate="firing", job_name!=""})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="CoordinatorJobFailed", job_name="backup"}', value: 1}
          - {labels: '{alertname="CoordinatorJobMisconfigured", job_name="cleanup"}', value: 1}

  # Crashes that agents report count as lost primaries; orderly leaves don't.
  - interval: 1m
    input_series:
      - series: 'coordinator_pool_changes_total{job="coordinator", instance="n1", kind="vacated", cause="left"}'
        values: '0+5x30'
      - series: 'coordinator_pool_changes_total{job="coordinator", instance="n1", kind="vacated", cause="process_died"}'
        values: '0x10 0+2x19'
      - series: 'coordinator_pools{job="coordinator", instance="n1", state="held"}'
        values: '40x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="CoordinatorPrimariesLost"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertname="CoordinatorPrimariesLost"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="CoordinatorPrimariesLost"}', value: 1}

  # Three lost primaries in forty pools cause an alert, two in a hundred don't.
  - interval: 15s
    input_series:
      - series: 'coordinator_pool_changes_total{job="coordinator", instance="n1", kind="vacated", cause="expired"}'
        values: '0x20 2x20 2+2x20 42x40'
      - series: 'coordinator_pools{job="coordinator", instance="n1", state="held"}'
        values: '40x100'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="CoordinatorPrimariesLost"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 23m
        exp_samples:
          - {labels: '{alertname="CoordinatorPrimariesLost"}', value: 1}

  # Two renewals in a hundred come late.
  - interval: 15s
    input_series:
      - series: 'coordinator_renewal_remaining_ratio_bucket{job="coordinator", instance="n1", le="0.2"}'
        values: '0+2x80'
      - series: 'coordinator_renewal_remaining_ratio_count{job="coordinator", instance="n1"}'
        values: '0+100x80'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="CoordinatorLateRenewals"}', value: 1}

  # The first claim on a foreign lease, shared id and unsafe failover cause alerts, which end after an hour.
  - interval: 1m
    input_series:
      - series: 'coordinator_pool_changes_total{job="coordinator", instance="n1", kind="dual_claim", cause="none"}'
        values: '0x5 1x100'
      - series: 'coordinator_pool_changes_total{job="coordinator", instance="n1", kind="duplicate_id", cause="none"}'
        values: '0x5 1x100'
      - series: 'coordinator_pool_changes_total{job="coordinator", instance="n1", kind="vacated", cause="unsafe_now"}'
        values: '0x5 1x100'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="CoordinatorDualClaim"}', value: 1}
          - {labels: '{alertname="CoordinatorDuplicateId"}', value: 1}
          - {labels: '{alertname="CoordinatorUnsafeFailover"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples: []

  # A forgotten pause, and pools without their own metrics.
  - interval: 1m
    input_series:
      - series: 'coordinator_pools_paused{job="coordinator", instance="n1"}'
        values: '1x900'
      - series: 'coordinator_pools_left_out{job="coordinator", instance="n1"}'
        values: '4x900'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 11h
        exp_samples:
          - {labels: '{alertname="CoordinatorPoolsLeftOut"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13h
        exp_samples:
          - {labels: '{alertname="CoordinatorPoolsLeftOut"}', value: 1}
          - {labels: '{alertname="CoordinatorPoolsPaused"}', value: 1}

  # Check-ins that are rejected for longer than an election, by reason.
  - interval: 15s
    input_series:
      - series: 'coordinator_check_ins_total{job="coordinator", instance="n1", outcome="overloaded"}'
        values: '0x10 0+30x60'
      - series: 'coordinator_check_ins_total{job="coordinator", instance="n1", outcome="no_leader"}'
        values: '0x4 9x60'
      - series: 'coordinator_check_ins_total{job="coordinator", instance="n1", outcome="standby"}'
        values: '0+90x70'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="CoordinatorCheckInsTurnedAway"}', value: 1}

  # A disk that is slow all the time, and one that is slow occasionally.
  - interval: 15s
    input_series:
      - series: 'coordinator_log_write_seconds_bucket{job="coordinator", instance="n1", le="0.1"}'
        values: '0+97x60'
      - series: 'coordinator_log_write_seconds_bucket{job="coordinator", instance="n1", le="0.2"}'
        values: '0+100x60'
      - series: 'coordinator_log_write_seconds_bucket{job="coordinator", instance="n1", le="+Inf"}'
        values: '0+100x60'
      - series: 'coordinator_log_write_longest_seconds{job="coordinator", instance="n2"}'
        values: '0.01x10 2x4 0.01x60'
      - series: 'coordinator_log_write_longest_seconds{job="coordinator", instance="n3"}'
        values: '0.01x10 2x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="CoordinatorDiskSlow"}', value: 2}

  # A write that does not end.
  - interval: 15s
    input_series:
      - series: 'coordinator_log_write_longest_seconds{job="coordinator", instance="n1"}'
        values: '0.01x10 5 20 35x20'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m30s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m15s
        exp_samples:
          - {labels: '{alertname="CoordinatorDiskHangs"}', value: 1}

  # A node that was stalled, dropped log lines and found a damaged snapshot, beside a healthy one.
  - interval: 15s
    input_series:
      - series: 'coordinator_node_stalled{job="coordinator", instance="n1"}'
        values: '0x4 1 0x8'
      - series: 'coordinator_node_stalled{job="coordinator", instance="n2"}'
        values: '0x13'
      - series: 'coordinator_log_lines_dropped_total{job="coordinator", instance="n1"}'
        values: '0x4 70x8'
      - series: 'coordinator_log_lines_dropped_total{job="coordinator", instance="n2"}'
        values: '5x13'
      - series: 'coordinator_snapshots_damaged_total{job="coordinator", instance="n1"}'
        values: '0x4 1x8'
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="CoordinatorNodeStalled", instance="n1"}', value: 1}
          - {labels: '{alertname="CoordinatorLogLinesDropped", instance="n1"}', value: 1}
          - {labels: '{alertname="CoordinatorSnapshotDamaged", instance="n1"}', value: 1}

  # A disk that is nearly full; an unreadable one reports nothing.
  - interval: 15s
    input_series:
      - series: 'coordinator_disk_free_bytes{job="coordinator", instance="n1"}'
        values: '9x60'
      - series: 'coordinator_disk_bytes{job="coordinator", instance="n1"}'
        values: '100x60'
      - series: 'coordinator_disk_free_bytes{job="coordinator", instance="n2"}'
        values: '0x60'
      - series: 'coordinator_disk_bytes{job="coordinator", instance="n2"}'
        values: '0x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="CoordinatorDiskFull"}', value: 1}

  # Disks that page: n1 is full, n2 fills quickly. The large disk of n3 has 40 GB left.
  - interval: 1m
    input_series:
      - series: 'coordinator_disk_free_bytes{job="coordinator", instance="n1"}'
        values: '0x10'
      - series: 'coordinator_disk_bytes{job="coordinator", instance="n1"}'
        values: '1e10x10'
      - series: 'coordinator_disk_free_bytes{job="coordinator", instance="n2"}'
        values: '90000000000-2000000000x10'
      - series: 'coordinator_disk_bytes{job="coordinator", instance="n2"}'
        values: '1e12x10'
      - series: 'coordinator_disk_free_bytes{job="coordinator", instance="n3"}'
        values: '4e10x10'
      - series: 'coordinator_disk_bytes{job="coordinator", instance="n3"}'
        values: '4e12x10'
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", severity="page"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="CoordinatorDiskFull", instance="n1"}', value: 1}
          - {labels: '{alertname="CoordinatorDiskFull", instance="n2"}', value: 1}

  # Certificates that page: n1 has six days left of a year, n2 one hour of a day, and n3 has expired. n4 has four hours of a day.
  - interval: 1m
    input_series:
      - series: 'coordinator_certificate_end_timestamp_seconds{job="coordinator", instance="n1", listener="api"}'
        values: '518400x5'
      - series: 'coordinator_certificate_warning_timestamp_seconds{job="coordinator", instance="n1", listener="api"}'
        values: '-2073600x5'
      - series: 'coordinator_certificate_end_timestamp_seconds{job="coordinator", instance="n2", listener="api"}'
        values: '3600x5'
      - series: 'coordinator_certificate_warning_timestamp_seconds{job="coordinator", instance="n2", listener="api"}'
        values: '-18000x5'
      - series: 'coordinator_certificate_end_timestamp_seconds{job="coordinator", instance="n3", listener="api"}'
        values: '1x5'
      - series: 'coordinator_certificate_end_timestamp_seconds{job="coordinator", instance="n4", listener="api"}'
        values: '14400x5'
      - series: 'coordinator_certificate_warning_timestamp_seconds{job="coordinator", instance="n4", listener="api"}'
        values: '-7200x5'
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing", severity="page"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="CoordinatorCertificateExpires", instance="n1"}', value: 1}
          - {labels: '{alertname="CoordinatorCertificateExpires", instance="n2"}', value: 1}
          - {labels: '{alertname="CoordinatorCertificateExpires", instance="n3"}', value: 1}

  # A snapshot that failed, and a log that is never truncated.
  - interval: 1m
    input_series:
      - series: 'coordinator_snapshots_total{job="coordinator", instance="n1", result="failed"}'
        values: '0x10 1x200'
      - series: 'coordinator_raft_applied_index{job="coordinator", instance="n1"}'
        values: '0x10 6000000x200'
      - series: 'coordinator_snapshot_index{job="coordinator", instance="n1"}'
        values: '900000x210'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="CoordinatorSnapshotsFail"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 60m
        exp_samples:
          - {labels: '{alertname="CoordinatorSnapshotsFail"}', value: 1}
          - {labels: '{alertname="CoordinatorSnapshotOld"}', value: 1}

  # Certificates: one that ends in ten days, one in a year, an unreadable one.
  - interval: 1m
    input_series:
      - series: 'coordinator_certificate_end_timestamp_seconds{job="coordinator", instance="n1", listener="api"}'
        values: '864000x60'
      - series: 'coordinator_certificate_end_timestamp_seconds{job="coordinator", instance="n2", listener="raft"}'
        values: '31536000x60'
      - series: 'coordinator_certificate_failing{job="coordinator", instance="n3", listener="raft"}'
        values: '1x60'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="CoordinatorCertificateFailing"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="CoordinatorCertificateExpires"}', value: 1}
          - {labels: '{alertname="CoordinatorCertificateFailing"}', value: 1}

  # Keys of issuers and files of a webhook: n1 has lasting problems; those of n2 end after three minutes.
  - interval: 1m
    input_series:
      - series: 'coordinator_issuers_failing{job="coordinator", instance="n1"}'
        values: '1x60'
      - series: 'coordinator_issuer_keys_left_out{job="coordinator", instance="n1"}'
        values: '2x60'
      - series: 'coordinator_webhook_files_failing{job="coordinator", instance="n1", webhook="pager"}'
        values: '1x60'
      - series: 'coordinator_issuers_failing{job="coordinator", instance="n2"}'
        values: '1x3 0x56'
      - series: 'coordinator_issuer_keys_left_out{job="coordinator", instance="n2"}'
        values: '2x3 0x56'
      - series: 'coordinator_webhook_files_failing{job="coordinator", instance="n2", webhook="pager"}'
        values: '1x3 0x56'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="CoordinatorIssuerFailing"}', value: 1}
          - {labels: '{alertname="CoordinatorIssuerKeysLeftOut"}', value: 1}
          - {labels: '{alertname="CoordinatorWebhookFilesFailing"}', value: 1}

  # Access rules: those of n1 keep differing; n2 differs only while a change is rolled out.
  - interval: 1m
    input_series:
      - series: 'coordinator_access_differing_nodes{job="coordinator", instance="n1"}'
        values: '2x20'
      - series: 'coordinator_access_differing_nodes{job="coordinator", instance="n2"}'
        values: '1x5 0x14'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="CoordinatorAccessRulesDiffer"}', value: 1}

  # Backups that are due every hour end after 30 minutes; n2 was down for the last one. Another cluster has never saved one.
  - interval: 1m
    input_series:
      - series: 'coordinator_backup_last_timestamp_seconds{job="coordinator", instance="n1"}'
        values: '60x29 1800x90'
      - series: 'coordinator_backup_last_timestamp_seconds{job="coordinator", instance="n2"}'
        values: '60x120'
      - series: 'coordinator_backup_max_age_seconds{job="coordinator", instance="n1"}'
        values: '3600x120'
      - series: 'coordinator_backup_max_age_seconds{job="coordinator", instance="n2"}'
        values: '3600x120'
      - series: 'coordinator_backup_last_timestamp_seconds{job="coordinator-test", instance="t1"}'
        values: '0x120'
      - series: 'coordinator_backup_max_age_seconds{job="coordinator-test", instance="t1"}'
        values: '0x120'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 100m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 110m
        exp_samples:
          - {labels: '{alertname="CoordinatorBackupOverdue"}', value: 1}

  # A new or restored cluster has one night for its first backup. One node that knows a backup is enough.
  - interval: 1m
    input_series:
      - series: 'coordinator_backup_expected{job="coordinator", instance="n1"}'
        values: '1x1580'
      - series: 'coordinator_backup_last_timestamp_seconds{job="coordinator", instance="n1"}'
        values: '0x1580'
      - series: 'coordinator_backup_last_timestamp_seconds{job="coordinator", instance="n2"}'
        values: '0x1570 94260x10'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25h
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1565m
        exp_samples:
          - {labels: '{alertname="CoordinatorBackupMissing"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1575m
        exp_samples: []

  # A certificate of 24 hours: no alert until its renewal is late.
  - interval: 1m
    input_series:
      - series: 'coordinator_certificate_end_timestamp_seconds{job="coordinator", instance="n1", listener="api"}'
        values: '25200x120'
      - series: 'coordinator_certificate_warning_timestamp_seconds{job="coordinator", instance="n1", listener="api"}'
        values: '3600x120'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 59m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 75m
        exp_samples:
          - {labels: '{alertname="CoordinatorCertificateExpires"}', value: 1}

  # Webhooks: one works, one lags, one has dropped events, and one has lost the oldest events of a full queue.
  - interval: 1m
    input_series:
      - series: 'coordinator_webhook_lag_seconds{job="coordinator", instance="n1", webhook="well"}'
        values: '30x60'
      - series: 'coordinator_webhook_lag_seconds{job="coordinator", instance="n1", webhook="away"}'
        values: '0+60x60'
      - series: 'coordinator_webhook_dead_letters_total{job="coordinator", instance="n1", webhook="well", reason="too_old"}'
        values: '3x60'
      - series: 'coordinator_webhook_dead_letters_total{job="coordinator", instance="n1", webhook="bad", reason="refused"}'
        values: '0x30 2x30'
      - series: 'coordinator_webhook_missed_total{job="coordinator", instance="n1", webhook="full"}'
        values: '0x30 1x30'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples:
          - {labels: '{alertname="CoordinatorWebhookLags"}', value: 1}
          - {labels: '{alertname="CoordinatorWebhookDeadLetters"}', value: 2}

  # A state and a heap that fill up, and refusals that last. A cluster without a budget and a single refusal raise nothing.
  - interval: 15s
    input_series:
      - series: 'coordinator_state_needed_bytes{job="coordinator", instance="n1"}'
        values: '50x20 75x100 88x40'
      - series: 'coordinator_state_budget_bytes{job="coordinator", instance="n1"}'
        values: '100x162'
      - series: 'coordinator_state_needed_bytes{job="coordinator-old", instance="n1"}'
        values: '50x162'
      - series: 'coordinator_state_budget_bytes{job="coordinator-old", instance="n1"}'
        values: '0x162'
      - series: 'coordinator_heap_retained_ratio{job="coordinator", instance="n1"}'
        values: '0.3x20 0.82x100 0.95x40'
      - series: 'coordinator_limit_reached_total{job="coordinator", instance="n1", limit="watches"}'
        values: '0x20 1+1x141'
      - series: 'coordinator_limit_reached_total{job="coordinator", instance="n1", limit="state"}'
        values: '0x20 1x100 2+1x40'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="CoordinatorStateGrows"}', value: 1}
          - {labels: '{alertname="CoordinatorHeapFills"}', value: 1}
          - {labels: '{alertname="CoordinatorLimitReached"}', value: 1}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="CoordinatorStateFull"}', value: 1}
          - {labels: '{alertname="CoordinatorHeapFull"}', value: 1}
          - {labels: '{alertname="CoordinatorLimitReached"}', value: 1}
          - {labels: '{alertname="CoordinatorInstancesRefused"}', value: 1}

  # An upgrade that waits or is held is no alert.
  - interval: 1m
    input_series:
      - series: 'coordinator_upgrade_blocked{job="coordinator", instance="n1"}'
        values: '0x70 1x70'
      - series: 'coordinator_upgrade_held{job="coordinator", instance="n1"}'
        values: '1x70 0x70'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 125m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 135m
        exp_samples:
          - {labels: '{alertname="CoordinatorUpgradeBlocked"}', value: 1}

  # Texts with their values.
  - interval: 15s
    input_series:
      - series: 'coordinator_raft_voter_heard{job="coordinator", instance="n1", node="n3"}'
        values: '0x20'
    alert_rule_test:
      - alertname: CoordinatorVoterUnheard
        eval_time: 2m
        exp_alerts:
          - exp_labels: {severity: ticket, job: coordinator, instance: n1, node: n3}
            exp_annotations:
              summary: "The leader n1 receives nothing from n3"
              description: >-
                The node is down, or can't reach the leader's raft port. Check the network and the certificate of the node.
