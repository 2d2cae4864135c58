---
# promtool test rules alerts.test.yml
# Series have a sample a minute, and go wrong at minute 60. Each alert is checked a minute before it is due, and when it is.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:

  - name: TidemarkBrokerDown
    interval: 1m
    input_series:
      - {series: 'up{job="tidemark"}', values: 1x59 0x99}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkBrokerDown",alertstate="firing"})', exp_samples: []}
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkBrokerDown",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkBrokerMissing
    interval: 1m
    input_series:
      - {series: 'tidemark_controller_brokers_alive', values: 3x59 2x99}
      - {series: 'tidemark_controller_brokers_known', values: 3x159}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkBrokerMissing",alertstate="firing"})', exp_samples: []}
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkBrokerMissing",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: a missing broker is emptied at minute 80, and another is lost at minute 100
    interval: 1m
    input_series:
      - {series: 'tidemark_controller_brokers_alive{cluster="a",instance="b1"}', values: 5x59 4x39 3x59}
      - {series: 'tidemark_controller_brokers_known{cluster="a",instance="b1"}', values: 5x159}
      - {series: 'tidemark_health_findings{kind="BROKER_GONE",cluster="a",instance="b1"}', values: 0x79 1x79}
      - {series: 'tidemark_controller_brokers_alive{cluster="a",instance="b2"}', values: 0x159}
      - {series: 'tidemark_controller_brokers_known{cluster="a",instance="b2"}', values: 0x159}
      - {series: 'tidemark_health_findings{kind="BROKER_GONE",cluster="a",instance="b2"}', values: 0x159}
      - {series: 'tidemark_health_findings{kind="BROKER_GONE",cluster="other"}', values: 2x159}
    promql_expr_test:
      - {eval_time: 79m, expr: 'count(ALERTS{alertname="TidemarkBrokerMissing",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 80m, expr: 'count(ALERTS{alertname="TidemarkBrokerMissing",alertstate="firing"})', exp_samples: []}
      - {eval_time: 100m, expr: 'count(ALERTS{alertname="TidemarkBrokerMissing",alertstate="firing"})', exp_samples: []}
      - {eval_time: 101m, expr: 'count(ALERTS{alertname="TidemarkBrokerMissing",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkBrokerUnresponsive
    interval: 1m
    input_series:
      - {series: 'tidemark_unresponsive_brokers', values: 0x59 1x99}
      - {series: 'tidemark_stalled', values: 0x159}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkBrokerUnresponsive",alertstate="firing"})', exp_samples: []}
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkBrokerUnresponsive",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkControllerCount
    interval: 1m
    input_series:
      - {series: 'tidemark_controller_active', values: 1x59 0x99}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkControllerCount",alertstate="firing"})', exp_samples: []}
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkControllerCount",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkOfflinePartitions
    interval: 1m
    input_series:
      - {series: 'tidemark_controller_offline_partitions', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkOfflinePartitions",alertstate="firing"})', exp_samples: []}
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkOfflinePartitions",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkUnderMinIsr
    interval: 1m
    input_series:
      - {series: 'tidemark_replica_under_min_isr_partitions', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkUnderMinIsr",alertstate="firing"})', exp_samples: []}
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkUnderMinIsr",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkUncleanElection
    interval: 1m
    input_series:
      - {series: 'tidemark_controller_notices_total{kind="UNCLEAN_ELECTION"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 59m, expr: 'count(ALERTS{alertname="TidemarkUncleanElection",alertstate="firing"})', exp_samples: []}
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkUncleanElection",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: b1 starts at minute 60 and counts events before its first scrape; b2 counted one long ago
    interval: 1m
    input_series:
      - {series: 'process_uptime_seconds{job="tidemark",cluster="a",instance="b1"}', values: _x60 10+60x99}
      - {series: 'tidemark_controller_notices_total{kind="RECOVERY_ELECTION",cluster="a",instance="b1"}', values: _x60 1x99}
      - {series: 'tidemark_controller_notices_total{kind="UNCLEAN_ELECTION",cluster="a",instance="b1"}', values: _x60 0x99}
      - {series: 'tidemark_controller_notices_total{kind="REPLICA_DAMAGED",cluster="a",instance="b1"}', values: _x60 1x99}
      - {series: 'tidemark_log_invalid_batches_total{origin="replica",cluster="a",instance="b1"}', values: _x60 1x99}
      - {series: 'tidemark_share_records_total{event="removed",cluster="a",instance="b1"}', values: _x60 1x99}
      - {series: 'tidemark_tier_bad_objects_total{reason="missing",cluster="a",instance="b1"}', values: _x60 1x99}
      - {series: 'process_uptime_seconds{job="tidemark",cluster="a",instance="b2"}', values: 9000+60x159}
      - {series: 'tidemark_controller_notices_total{kind="RECOVERY_ELECTION",cluster="a",instance="b2"}', values: 1x159}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkUncleanElection",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 75m, expr: 'count(ALERTS{alertname="TidemarkUncleanElection",alertstate="firing"})', exp_samples: []}
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkCorruptData",alertstate="firing"})', exp_samples: [{labels: '{}', value: 2}]}
      - {eval_time: 75m, expr: 'count(ALERTS{alertname="TidemarkCorruptData",alertstate="firing"})', exp_samples: []}
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkQueueRecordsRemoved",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="TidemarkQueueRecordsRemoved",alertstate="firing"})', exp_samples: []}
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkTierBadObject",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}
      - {eval_time: 75m, expr: 'count(ALERTS{alertname="TidemarkTierBadObject",alertstate="firing"})', exp_samples: []}

  - name: TidemarkUnderReplicated
    interval: 1m
    input_series:
      - {series: 'tidemark_replica_under_replicated_partitions', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkUnderReplicated",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkUnderReplicated",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkUnderReplicatedLong
    interval: 1m
    input_series:
      - {series: 'tidemark_replica_under_replicated_partitions', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 89m, expr: 'count(ALERTS{alertname="TidemarkUnderReplicatedLong",alertstate="firing"})', exp_samples: []}
      - {eval_time: 90m, expr: 'count(ALERTS{alertname="TidemarkUnderReplicatedLong",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkAtMinIsr
    interval: 1m
    input_series:
      - {series: 'tidemark_replica_at_min_isr_partitions', values: 1x159}
      - {series: 'tidemark_replica_under_replicated_partitions', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 69m, expr: 'count(ALERTS{alertname="TidemarkAtMinIsr",alertstate="firing"})', exp_samples: []}
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="TidemarkAtMinIsr",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkIsrShrinking
    interval: 1m
    input_series:
      - {series: 'tidemark_replica_isr_shrinks_total', values: 0+0x59 1+1x99}
      - {series: 'up{job="tidemark"}', values: 1x159}
    promql_expr_test:
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkIsrShrinking",alertstate="firing"})', exp_samples: []}
      - {eval_time: 62m, expr: 'count(ALERTS{alertname="TidemarkIsrShrinking",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkFollowerLagging
    interval: 1m
    input_series:
      - {series: 'tidemark_replica_fetcher_lag_seconds_max', values: 60x59 61x99}
    promql_expr_test:
      - {eval_time: 69m, expr: 'count(ALERTS{alertname="TidemarkFollowerLagging",alertstate="firing"})', exp_samples: []}
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="TidemarkFollowerLagging",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkFetchFailing
    interval: 1m
    input_series:
      - {series: 'tidemark_replica_fetcher_failed_partitions', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkFetchFailing",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkFetchFailing",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkLeaderImbalance
    interval: 1m
    input_series:
      - {series: 'tidemark_controller_preferred_imbalance', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 119m, expr: 'count(ALERTS{alertname="TidemarkLeaderImbalance",alertstate="firing"})', exp_samples: []}
      - {eval_time: 120m, expr: 'count(ALERTS{alertname="TidemarkLeaderImbalance",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkReassignmentBlocked
    interval: 1m
    input_series:
      - {series: 'tidemark_reassignment_blocked_partitions', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 69m, expr: 'count(ALERTS{alertname="TidemarkReassignmentBlocked",alertstate="firing"})', exp_samples: []}
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="TidemarkReassignmentBlocked",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  # In the cases of the autopilot, the controller changes at minute 63.
  - name: TidemarkAutopilotStuck
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="AUTOPILOT_STUCK",instance="b1"}', values: 0x59 1x2 0x96}
      - {series: 'tidemark_health_findings{kind="AUTOPILOT_STUCK",instance="b2"}', values: 0x62 1x96}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkAutopilotStuck",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkAutopilotStuck",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkAutopilotHeld
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="AUTOPILOT_HELD",instance="b1"}', values: 0x59 1x2 0x96}
      - {series: 'tidemark_health_findings{kind="AUTOPILOT_HELD",instance="b2"}', values: 0x62 1x96}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkAutopilotHeld",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkAutopilotHeld",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkAutopilotOverdue
    interval: 1m
    input_series:
      - {series: 'tidemark_autopilot_round_overdue_seconds{instance="b1"}', values: 300x59 301x2 0x96}
      - {series: 'tidemark_autopilot_round_overdue_seconds{instance="b2"}', values: 0x62 301x96}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkAutopilotOverdue",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkAutopilotOverdue",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkBrokerGone
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="BROKER_GONE",instance="b1"}', values: 0x59 1x2 0x96}
      - {series: 'tidemark_health_findings{kind="BROKER_GONE",instance="b2"}', values: 0x62 1x96}
    promql_expr_test:
      - {eval_time: 119m, expr: 'count(ALERTS{alertname="TidemarkBrokerGone",alertstate="firing"})', exp_samples: []}
      - {eval_time: 120m, expr: 'count(ALERTS{alertname="TidemarkBrokerGone",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkBrokerSlow
    interval: 1m
    input_series:
      - {series: 'tidemark_autopilot_brokers{verdict="slow",instance="b1"}', values: 0x59 1x2 0x96}
      - {series: 'tidemark_autopilot_brokers{verdict="slow",instance="b2"}', values: 0x62 1x96}
    promql_expr_test:
      - {eval_time: 74m, expr: 'count(ALERTS{alertname="TidemarkBrokerSlow",alertstate="firing"})', exp_samples: []}
      - {eval_time: 75m, expr: 'count(ALERTS{alertname="TidemarkBrokerSlow",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkCoordinatorUnavailable
    interval: 1m
    input_series:
      - {series: 'tidemark_group_shards{state="active"}', values: 17x59 16x99}
      - {series: 'tidemark_group_shards{state="loading"}', values: 0x59 1 0x98}
      - {series: 'tidemark_group_shards{state="unavailable"}', values: 0x60 1x98}
    promql_expr_test:
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkCoordinatorUnavailable",alertstate="firing"})', exp_samples: []}
      - {eval_time: 62m, expr: 'count(ALERTS{alertname="TidemarkCoordinatorUnavailable",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkDeadLettersStalled
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="DEAD_LETTERS_STALLED"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkDeadLettersStalled",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkDeadLettersStalled",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkQueueAtLimit
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="QUEUE_AT_LIMIT"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 69m, expr: 'count(ALERTS{alertname="TidemarkQueueAtLimit",alertstate="firing"})', exp_samples: []}
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="TidemarkQueueAtLimit",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkQueueGivingUp
    interval: 1m
    input_series:
      - {series: 'tidemark_group_given_up_records{group="g",topic="t"}', values: 7x59 8+1x99}
      - {series: 'tidemark_group_given_up_records{group="one-burst",topic="t"}', values: 0x59 50x99}
    promql_expr_test:
      - {eval_time: 74m, expr: 'count(ALERTS{alertname="TidemarkQueueGivingUp",alertstate="firing"})', exp_samples: []}
      - {eval_time: 75m, expr: 'count(ALERTS{alertname="TidemarkQueueGivingUp",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkQueueRecordsRemoved
    interval: 1m
    input_series:
      - {series: 'tidemark_share_records_total{event="removed"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 59m, expr: 'count(ALERTS{alertname="TidemarkQueueRecordsRemoved",alertstate="firing"})', exp_samples: []}
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkQueueRecordsRemoved",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkAuditFailing
    interval: 1m
    input_series:
      - {series: 'tidemark_audit_failing', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkAuditFailing",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkAuditFailing",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkTokenKeysUnavailable
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="TOKEN_KEYS_UNAVAILABLE"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkTokenKeysUnavailable",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkTokenKeysUnavailable",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkKeytabUnusable
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="KEYTAB_UNUSABLE"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkKeytabUnusable",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkKeytabUnusable",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkTransactionCoordinatorUnavailable
    interval: 1m
    input_series:
      - {series: 'tidemark_txn_shards{state="active"}', values: 17x59 16x99}
      - {series: 'tidemark_txn_shards{state="loading"}', values: 0x59 1 0x98}
      - {series: 'tidemark_txn_shards{state="unavailable"}', values: 0x60 1x98}
    promql_expr_test:
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkTransactionCoordinatorUnavailable",alertstate="firing"})', exp_samples: []}
      - {eval_time: 62m, expr: 'count(ALERTS{alertname="TidemarkTransactionCoordinatorUnavailable",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkTransactionOpenTooLong, while the coordinator moves
    interval: 1m
    input_series:
      - {series: 'tidemark_txn_oldest_open_age_seconds{instance="b1"}', values: 0x59 60+60x5 0x30}
      - {series: 'tidemark_txn_oldest_open_age_seconds{instance="b2"}', values: 0x65 420+60x30}
    promql_expr_test:
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkTransactionOpenTooLong",alertstate="firing"})', exp_samples: []}
      - {eval_time: 66m, expr: 'count(ALERTS{alertname="TidemarkTransactionOpenTooLong",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkTransactionHanging
    interval: 1m
    input_series:
      - {series: 'tidemark_replica_stable_offset_stalled_seconds{instance="b1"}', values: 0+60x15 0x43 0+60x30}
    promql_expr_test:
      - {eval_time: 16m, expr: 'count(ALERTS{alertname="TidemarkTransactionHanging",alertstate="firing"})', exp_samples: []}
      - {eval_time: 81m, expr: 'count(ALERTS{alertname="TidemarkTransactionHanging",alertstate="firing"})', exp_samples: []}
      - {eval_time: 82m, expr: 'count(ALERTS{alertname="TidemarkTransactionHanging",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkGroupOffsetHanging, once for all partitions of a topic
    interval: 1m
    input_series:
      - {series: 'tidemark_group_pending_offset_age_seconds{instance="b1",group="g",topic="t",partition="0"}', values: 60+60x30}
      - {series: 'tidemark_group_pending_offset_age_seconds{instance="b1",group="g",topic="t",partition="1"}', values: 60+60x30}
    promql_expr_test:
      - {eval_time: 20m, expr: 'count(ALERTS{alertname="TidemarkGroupOffsetHanging",alertstate="firing"})', exp_samples: []}
      - {eval_time: 21m, expr: 'count(ALERTS{alertname="TidemarkGroupOffsetHanging",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkConsumerLag, while the coordinator moves
    interval: 1m
    input_series:
      - {series: 'tidemark_group_lag_seconds{instance="b1",group="billing",topic="orders"}', values: 5x59 601x5 stale}
      - {series: 'tidemark_group_lag_seconds{instance="b2",group="billing",topic="orders"}', values: _x65 900x30}
      - {series: 'tidemark_group_lag_seconds{instance="b2",group="audit",topic="orders"}', values: 600x99}
    promql_expr_test:
      - {eval_time: 69m, expr: 'count(ALERTS{alertname="TidemarkConsumerLag",alertstate="firing"})', exp_samples: []}
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="TidemarkConsumerLag",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkDiskFilling
    interval: 1m
    input_series:
      - {series: 'tidemark_log_dir_free_bytes', values: 300001x59 299999x99}
      - {series: 'tidemark_log_dir_capacity_bytes', values: 1000000x159}
    promql_expr_test:
      - {eval_time: 69m, expr: 'count(ALERTS{alertname="TidemarkDiskFilling",alertstate="firing"})', exp_samples: []}
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="TidemarkDiskFilling",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkDiskAlmostFull
    interval: 1m
    input_series:
      - {series: 'tidemark_log_dir_free_bytes', values: 150001x59 149999x99}
      - {series: 'tidemark_log_dir_capacity_bytes', values: 1000000x159}
    promql_expr_test:
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkDiskAlmostFull",alertstate="firing"})', exp_samples: []}
      - {eval_time: 62m, expr: 'count(ALERTS{alertname="TidemarkDiskAlmostFull",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkDiskFullInADay
    interval: 1m
    input_series:
      - {series: 'tidemark_log_dir_free_bytes', values: 559500-1000x159}
      - {series: 'tidemark_log_dir_capacity_bytes', values: 1000000x159}
    promql_expr_test:
      - {eval_time: 89m, expr: 'count(ALERTS{alertname="TidemarkDiskFullInADay",alertstate="firing"})', exp_samples: []}
      - {eval_time: 90m, expr: 'count(ALERTS{alertname="TidemarkDiskFullInADay",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkDiskLow
    interval: 1m
    input_series:
      - {series: 'tidemark_log_dir_state{state="LOW"}', values: 0x59 1x99}
      - {series: 'tidemark_log_dir_state{state="OK"}', values: 1x59 0x99}
    promql_expr_test:
      - {eval_time: 59m, expr: 'count(ALERTS{alertname="TidemarkDiskLow",alertstate="firing"})', exp_samples: []}
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkDiskLow",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkCorruptData
    interval: 1m
    input_series:
      - {series: 'tidemark_log_invalid_batches_total{origin="disk"}', values: 0x59 1x99}
      - {series: 'tidemark_log_invalid_batches_total{origin="produce"}', values: 0+1x159}
    promql_expr_test:
      - {eval_time: 59m, expr: 'count(ALERTS{alertname="TidemarkCorruptData",alertstate="firing"})', exp_samples: []}
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkCorruptData",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkSlowFlush
    interval: 1m
    input_series:
      - {series: 'tidemark_log_flush_seconds_bucket{le="2.0"}', values: 0+60x59 3540+0x99}
      - {series: 'tidemark_log_flush_seconds_bucket{le="10.0"}', values: 0+60x159}
      - {series: 'tidemark_log_flush_seconds_bucket{le="+Inf"}', values: 0+60x159}
    promql_expr_test:
      - {eval_time: 74m, expr: 'count(ALERTS{alertname="TidemarkSlowFlush",alertstate="firing"})', exp_samples: []}
      - {eval_time: 75m, expr: 'count(ALERTS{alertname="TidemarkSlowFlush",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkCleanupOverdue
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="CLEANUP_OVERDUE"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkCleanupOverdue",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkCleanupOverdue",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkCleanerFailing
    interval: 1m
    input_series:
      - {series: 'tidemark_cleaner_uncleanable_partitions', values: 0x159}
      - {series: 'tidemark_cleaner_dead_threads', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkCleanerFailing",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkCleanerFailing",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkDeletionsWaiting
    interval: 1m
    input_series:
      # The finding moves with the partition's leader.
      - {series: 'tidemark_health_findings{kind="DELETIONS_WAITING",instance="b1"}', values: 0x59 1 0x98}
      - {series: 'tidemark_health_findings{kind="DELETIONS_WAITING",instance="b2"}', values: 0x60 1x98}
    promql_expr_test:
      - {eval_time: 119m, expr: 'count(ALERTS{alertname="TidemarkDeletionsWaiting",alertstate="firing"})', exp_samples: []}
      - {eval_time: 120m, expr: 'count(ALERTS{alertname="TidemarkDeletionsWaiting",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkReplicaOutdated
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="REPLICA_OUTDATED"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 74m, expr: 'count(ALERTS{alertname="TidemarkReplicaOutdated",alertstate="firing"})', exp_samples: []}
      - {eval_time: 75m, expr: 'count(ALERTS{alertname="TidemarkReplicaOutdated",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkReplicasDiffer
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="REPLICAS_DIFFER"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkReplicasDiffer",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkReplicasDiffer",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkSlowProduce
    interval: 1m
    input_series:
      - {series: 'tidemark_request_seconds_bucket{rpc="Produce",phase="total",le="0.5"}', values: 0+60x59 3540+0x99}
      - {series: 'tidemark_request_seconds_bucket{rpc="Produce",phase="total",le="1.0"}', values: 0+60x159}
      - {series: 'tidemark_request_seconds_bucket{rpc="Produce",phase="total",le="+Inf"}', values: 0+60x159}
    promql_expr_test:
      - {eval_time: 69m, expr: 'count(ALERTS{alertname="TidemarkSlowProduce",alertstate="firing"})', exp_samples: []}
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="TidemarkSlowProduce",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkThreadsBusy
    interval: 1m
    input_series:
      - {series: 'tidemark_executor_busy_ratio', values: 0.79x59 1x99}
    promql_expr_test:
      - {eval_time: 69m, expr: 'count(ALERTS{alertname="TidemarkThreadsBusy",alertstate="firing"})', exp_samples: []}
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="TidemarkThreadsBusy",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkSlowController
    interval: 1m
    input_series:
      - {series: 'tidemark_controller_event_queue_seconds_bucket{le="1.0"}', values: 0+60x59 3540+0x99}
      - {series: 'tidemark_controller_event_queue_seconds_bucket{le="5.0"}', values: 0+60x159}
      - {series: 'tidemark_controller_event_queue_seconds_bucket{le="+Inf"}', values: 0+60x159}
    promql_expr_test:
      - {eval_time: 62m, expr: 'count(ALERTS{alertname="TidemarkSlowController",alertstate="firing"})', exp_samples: []}
      - {eval_time: 63m, expr: 'count(ALERTS{alertname="TidemarkSlowController",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkFileDescriptors
    interval: 1m
    input_series:
      - {series: 'process_open_fds{job="tidemark"}', values: 70x59 71x99}
      - {series: 'process_max_fds{job="tidemark"}', values: 100x159}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkFileDescriptors",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkFileDescriptors",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkCapacity
    interval: 1m
    input_series:
      - {series: 'tidemark_capacity_used{resource="topics"}', values: 80x59 81x99}
      - {series: 'tidemark_capacity_limit{resource="topics"}', values: 100x159}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkCapacity",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkCapacity",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkCoordinatorHandedOver
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="COORDINATOR_HANDED_OVER"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkCoordinatorHandedOver",alertstate="firing"})', exp_samples: []}
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkCoordinatorHandedOver",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkCoordinatorStateUnreadable
    interval: 1m
    input_series:
      # The finding moves with the partition's leader.
      - {series: 'tidemark_health_findings{kind="COORDINATOR_STATE_UNREADABLE",instance="b1"}', values: 0x59 1 0x98}
      - {series: 'tidemark_health_findings{kind="COORDINATOR_STATE_UNREADABLE",instance="b2"}', values: 0x60 1x98}
    promql_expr_test:
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkCoordinatorStateUnreadable",alertstate="firing"})', exp_samples: []}
      - {eval_time: 62m, expr: 'count(ALERTS{alertname="TidemarkCoordinatorStateUnreadable",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkInternalTopicMissing
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="COORDINATOR_UNAVAILABLE"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkInternalTopicMissing",alertstate="firing"})', exp_samples: []}
      - {eval_time: 62m, expr: 'count(ALERTS{alertname="TidemarkInternalTopicMissing",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkInternalTopicWeak
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="WEAK_INTERNAL_TOPIC"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 119m, expr: 'count(ALERTS{alertname="TidemarkInternalTopicWeak",alertstate="firing"})', exp_samples: []}
      - {eval_time: 120m, expr: 'count(ALERTS{alertname="TidemarkInternalTopicWeak",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkLimitReached
    interval: 1m
    input_series:
      - {series: 'tidemark_limit_refusals_total{resource="calls"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkLimitReached",alertstate="firing"})', exp_samples: []}
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkLimitReached",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkReplicasUnopened
    interval: 1m
    input_series:
      - {series: 'tidemark_replica_unopened', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkReplicasUnopened",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkReplicasUnopened",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkMemoryMaps
    interval: 1m
    input_series:
      - {series: 'tidemark_memory_maps', values: 70x59 71x99}
      - {series: 'tidemark_memory_maps_limit', values: 100x159}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkMemoryMaps",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkMemoryMaps",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkClockOffset
    interval: 1m
    input_series:
      - {series: 'tidemark_clock_seconds', values: 1+60x59 3597+60x99}
    promql_expr_test:
      - {eval_time: 69m, expr: 'count(ALERTS{alertname="TidemarkClockOffset",alertstate="firing"})', exp_samples: []}
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="TidemarkClockOffset",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkClockDisagrees
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="CLOCK_DISAGREES"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkClockDisagrees",alertstate="firing"})', exp_samples: []}
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkClockDisagrees",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkMixedVersions
    interval: 1m
    input_series:
      - {series: 'tidemark_build_info{version="1"}', values: 1x1500}
      - {series: 'tidemark_build_info{version="2"}', values: _x60 1x1440}
    promql_expr_test:
      - {eval_time: 1499m, expr: 'count(ALERTS{alertname="TidemarkMixedVersions",alertstate="firing"})', exp_samples: []}
      - {eval_time: 1500m, expr: 'count(ALERTS{alertname="TidemarkMixedVersions",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkCertificateExpiring
    interval: 1m
    input_series:
      - {series: 'tidemark_tls_certificate_expiry_timestamp_seconds', values: 1213170x159}
    promql_expr_test:
      - {eval_time: 59m, expr: 'count(ALERTS{alertname="TidemarkCertificateExpiring",alertstate="firing"})', exp_samples: []}
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkCertificateExpiring",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkCertificateUnusable
    interval: 1m
    input_series:
      - {series: 'tidemark_tls_reload_failing', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkCertificateUnusable",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkCertificateUnusable",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkTierStoreFailing
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="TIER_STORE_FAILING"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkTierStoreFailing",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkTierStoreFailing",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkTierNoStore
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="TIER_NO_STORE"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkTierNoStore",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkTierNoStore",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkTierWaiting
    interval: 1m
    input_series:
      - {series: 'tidemark_tier_partitions{state="waiting"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkTierWaiting",alertstate="firing"})', exp_samples: []}
      - {eval_time: 62m, expr: 'count(ALERTS{alertname="TidemarkTierWaiting",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkTierStuck
    interval: 1m
    input_series:
      - {series: 'tidemark_tier_partitions{state="stuck"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkTierStuck",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkTierStuck",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkTierFenced
    interval: 1m
    input_series:
      - {series: 'tidemark_tier_partitions{state="fenced"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkTierFenced",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkTierFenced",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkTierUploadLag
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="TIER_UPLOAD_LAG"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkTierUploadLag",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkTierUploadLag",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkTierBadObject
    interval: 1m
    input_series:
      - {series: 'tidemark_tier_bad_objects_total', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 59m, expr: 'count(ALERTS{alertname="TidemarkTierBadObject",alertstate="firing"})', exp_samples: []}
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkTierBadObject",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkTierOldPurge
    interval: 1m
    input_series:
      - {series: 'tidemark_tier_purge_age_seconds', values: 3600x59 3601x99}
    promql_expr_test:
      - {eval_time: 64m, expr: 'count(ALERTS{alertname="TidemarkTierOldPurge",alertstate="firing"})', exp_samples: []}
      - {eval_time: 65m, expr: 'count(ALERTS{alertname="TidemarkTierOldPurge",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkMirrorStopped
    interval: 1m
    input_series:
      - {series: 'tidemark_mirror_partitions{link="old",state="stopped"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkMirrorStopped",alertstate="firing"})', exp_samples: []}
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkMirrorStopped",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkMirrorStalled
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="MIRROR_STALLED"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 62m, expr: 'count(ALERTS{alertname="TidemarkMirrorStalled",alertstate="firing"})', exp_samples: []}
      - {eval_time: 63m, expr: 'count(ALERTS{alertname="TidemarkMirrorStalled",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkMirrorLag
    interval: 1m
    input_series:
      - {series: 'tidemark_mirror_lag_seconds{link="old",topic="orders"}', values: 300x59 301x99}
    promql_expr_test:
      - {eval_time: 69m, expr: 'count(ALERTS{alertname="TidemarkMirrorLag",alertstate="firing"})', exp_samples: []}
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="TidemarkMirrorLag",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkMirrorSkipped
    interval: 1m
    input_series:
      - {series: 'tidemark_mirror_skipped_offsets{link="old",topic="orders"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 59m, expr: 'count(ALERTS{alertname="TidemarkMirrorSkipped",alertstate="firing"})', exp_samples: []}
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkMirrorSkipped",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkMirrorProblem
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="MIRROR_PROBLEM"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 74m, expr: 'count(ALERTS{alertname="TidemarkMirrorProblem",alertstate="firing"})', exp_samples: []}
      - {eval_time: 75m, expr: 'count(ALERTS{alertname="TidemarkMirrorProblem",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkMirrorSourceInUse
    interval: 1m
    input_series:
      - {series: 'tidemark_health_findings{kind="MIRROR_SOURCE_IN_USE"}', values: 0x59 1x99}
    promql_expr_test:
      - {eval_time: 59m, expr: 'count(ALERTS{alertname="TidemarkMirrorSourceInUse",alertstate="firing"})', exp_samples: []}
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkMirrorSourceInUse",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkZooKeeperDisconnected
    interval: 1m
    input_series:
      - {series: 'tidemark_zk_state{state="CONNECTED"}', values: 1x59 0x99}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="TidemarkZooKeeperDisconnected",alertstate="firing"})', exp_samples: []}
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="TidemarkZooKeeperDisconnected",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: TidemarkZooKeeperLatency
    interval: 1m
    input_series:
      - {series: 'tidemark_zk_request_seconds_sum', values: 0+4x59 256+20x99}
      - {series: 'tidemark_zk_request_seconds_count', values: 0+100x159}
    promql_expr_test:
      - {eval_time: 69m, expr: 'count(ALERTS{alertname="TidemarkZooKeeperLatency",alertstate="firing"})', exp_samples: []}
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="TidemarkZooKeeperLatency",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: ZooKeeperDown
    interval: 1m
    input_series:
      - {series: 'up{job="zookeeper",instance="z1"}', values: 1x159}
      - {series: 'znode_count{job="zookeeper",instance="z1"}', values: 9x159}
      - {series: 'up{job="zookeeper",instance="z2"}', values: 1x159}
      - {series: 'znode_count{job="zookeeper",instance="z2"}', values: 9x159}
      - {series: 'up{job="zookeeper",instance="z3"}', values: 1x159}
      - {series: 'znode_count{job="zookeeper",instance="z3"}', values: 9x59 stale}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="ZooKeeperDown",alertstate="firing"})', exp_samples: []}
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="ZooKeeperDown",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: ZooKeeperQuorumLost
    interval: 1m
    input_series:
      - {series: 'up{job="zookeeper",instance="z1"}', values: 1x159}
      - {series: 'znode_count{job="zookeeper",instance="z1"}', values: 9x159}
      - {series: 'up{job="zookeeper",instance="z2"}', values: 1x159}
      - {series: 'znode_count{job="zookeeper",instance="z2"}', values: 9x59 stale}
      - {series: 'up{job="zookeeper",instance="z3"}', values: 1x159}
      - {series: 'znode_count{job="zookeeper",instance="z3"}', values: 9x59 stale}
    promql_expr_test:
      - {eval_time: 60m, expr: 'count(ALERTS{alertname="ZooKeeperQuorumLost",alertstate="firing"})', exp_samples: []}
      - {eval_time: 61m, expr: 'count(ALERTS{alertname="ZooKeeperQuorumLost",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: ZooKeeperSlow
    interval: 1m
    input_series:
      - {series: 'fsynctime_sum{job="zookeeper"}', values: 0+9x59 581+50x99}
      - {series: 'fsynctime_count{job="zookeeper"}', values: 0+1x159}
    promql_expr_test:
      - {eval_time: 69m, expr: 'count(ALERTS{alertname="ZooKeeperSlow",alertstate="firing"})', exp_samples: []}
      - {eval_time: 70m, expr: 'count(ALERTS{alertname="ZooKeeperSlow",alertstate="firing"})', exp_samples: [{labels: '{}', value: 1}]}

  - name: power-off of a broker for eight minutes
    interval: 1m
    input_series:
      - {series: 'up{job="tidemark",instance="b3"}', values: 1x59 0x7 1x30}
      - {series: 'tidemark_controller_active', values: 1x159}
      - {series: 'tidemark_controller_brokers_alive', values: 3x59 2x7 3x30}
      - {series: 'tidemark_controller_brokers_known', values: 3x159}
      - {series: 'tidemark_replica_under_replicated_partitions', values: 0x59 4x7 0x30}
      - {series: 'tidemark_replica_isr_shrinks_total', values: 0x59 4x99}
    promql_expr_test:
      - eval_time: 59m
        expr: group by (alertname) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 66m
        expr: group by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TidemarkBrokerDown"}', value: 1}
          - {labels: '{alertname="TidemarkBrokerMissing"}', value: 1}
          - {labels: '{alertname="TidemarkUnderReplicated"}', value: 1}
      - eval_time: 69m
        expr: group by (alertname) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: power-off of a ZooKeeper for eight minutes
    interval: 1m
    input_series:
      - {series: 'up{job="zookeeper",instance="z1"}', values: 1x159}
      - {series: 'znode_count{job="zookeeper",instance="z1"}', values: 9x159}
      - {series: 'up{job="zookeeper",instance="z2"}', values: 1x159}
      - {series: 'znode_count{job="zookeeper",instance="z2"}', values: 9x159}
      - {series: 'up{job="zookeeper",instance="z3"}', values: 1x59 0x7 1x30}
      - {series: 'znode_count{job="zookeeper",instance="z3"}', values: 9x59 stale _x7 9x30}
    promql_expr_test:
      - eval_time: 59m
        expr: group by (alertname) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 66m
        expr: group by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="ZooKeeperDown"}', value: 1}
      - eval_time: 69m
        expr: group by (alertname) (ALERTS{alertstate="firing"})
        exp_samples: []

  - name: power-off of a broker and its ZooKeeper for eight minutes
    interval: 1m
    input_series:
      - {series: 'up{job="tidemark",instance="b3"}', values: 1x59 0x7 1x30}
      - {series: 'tidemark_controller_active', values: 1x159}
      - {series: 'tidemark_controller_brokers_alive', values: 3x59 2x7 3x30}
      - {series: 'tidemark_controller_brokers_known', values: 3x159}
      - {series: 'tidemark_replica_under_replicated_partitions', values: 0x59 4x7 0x30}
      - {series: 'tidemark_replica_isr_shrinks_total', values: 0x59 4x99}
      - {series: 'up{job="zookeeper",instance="z1"}', values: 1x159}
      - {series: 'znode_count{job="zookeeper",instance="z1"}', values: 9x159}
      - {series: 'up{job="zookeeper",instance="z2"}', values: 1x159}
      - {series: 'znode_count{job="zookeeper",instance="z2"}', values: 9x159}
      - {series: 'up{job="zookeeper",instance="z3"}', values: 1x59 0x7 1x30}
      - {series: 'znode_count{job="zookeeper",instance="z3"}', values: 9x59 stale _x7 9x30}
    promql_expr_test:
      - eval_time: 59m
        expr: group by (alertname) (ALERTS{alertstate="firing"})
        exp_samples: []
      - eval_time: 66m
        expr: group by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TidemarkBrokerDown"}', value: 1}
          - {labels: '{alertname="TidemarkBrokerMissing"}', value: 1}
          - {labels: '{alertname="TidemarkUnderReplicated"}', value: 1}
          - {labels: '{alertname="ZooKeeperDown"}', value: 1}
      - eval_time: 69m
        expr: group by (alertname) (ALERTS{alertstate="firing"})
        exp_samples: []
