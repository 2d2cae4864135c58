---
# Severity "page" needs attention now, "warning" within a working day. Test with: promtool test rules alerts.test.yml
# increase() misses what a broker counts before its first scrape, so alerts on single events also read the counters of a young process.
groups:
  - name: tidemark-availability
    rules:
      - alert: TidemarkBrokerDown
        expr: up{job="tidemark"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "Prometheus cannot scrape broker {{ $labels.instance }}."
          runbook_url: docs/runbooks.md#tidemarkbrokerdown

      # Brokers that the autopilot has emptied do not count. Earlier releases lack their series, so it cannot be a term of a sum.
      - alert: TidemarkBrokerMissing
        expr: >-
          tidemark_controller_brokers_alive < tidemark_controller_brokers_known
          unless on (cluster) max by (cluster) (tidemark_controller_brokers_known - tidemark_controller_brokers_alive)
          <= max by (cluster) (tidemark_health_findings{kind="BROKER_GONE"})
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "Only {{ $value }} of the known brokers are registered."
          runbook_url: docs/runbooks.md#tidemarkbrokermissing

      - alert: TidemarkBrokerUnresponsive
        expr: max by (cluster) (tidemark_unresponsive_brokers) > 0 or max by (cluster) (tidemark_stalled) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "A broker is registered but not ready."
          runbook_url: docs/runbooks.md#tidemarkbrokerunresponsive

      - alert: TidemarkControllerCount
        expr: sum by (cluster) (tidemark_controller_active) != 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The cluster has {{ $value }} controllers instead of one."
          runbook_url: docs/runbooks.md#tidemarkcontrollercount

      - alert: TidemarkOfflinePartitions
        expr: tidemark_controller_offline_partitions > 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} partitions have no leader."
          runbook_url: docs/runbooks.md#tidemarkofflinepartitions

      - alert: TidemarkUnderMinIsr
        expr: tidemark_replica_under_min_isr_partitions > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} partitions led by {{ $labels.instance }} are under min ISR and reject acks=all writes."
          runbook_url: docs/runbooks.md#tidemarkunderminisr

      - alert: TidemarkUncleanElection
        expr: >-
          increase(tidemark_controller_notices_total{kind=~"UNCLEAN_ELECTION|RECOVERY_ELECTION"}[15m]) > 0
          or (tidemark_controller_notices_total{kind=~"UNCLEAN_ELECTION|RECOVERY_ELECTION"} > 0
              and on (cluster, instance) process_uptime_seconds{job="tidemark"} < 900)
        labels: {severity: page}
        annotations:
          summary: "An elected leader may be missing acknowledged records ({{ $labels.kind }})."
          runbook_url: docs/runbooks.md#tidemarkuncleanelection

  - name: tidemark-replication
    rules:
      - alert: TidemarkUnderReplicated
        expr: tidemark_replica_under_replicated_partitions > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions led by {{ $labels.instance }} have replicas out of sync."
          runbook_url: docs/runbooks.md#tidemarkunderreplicated

      - alert: TidemarkUnderReplicatedLong
        expr: tidemark_replica_under_replicated_partitions > 0
        for: 30m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} partitions led by {{ $labels.instance }} have been under-replicated for 30 minutes."
          runbook_url: docs/runbooks.md#tidemarkunderreplicatedlong

      - alert: TidemarkAtMinIsr
        expr: tidemark_replica_at_min_isr_partitions > 0 and tidemark_replica_under_replicated_partitions > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One more failure stops writes to {{ $value }} partitions led by {{ $labels.instance }}."
          runbook_url: docs/runbooks.md#tidemarkatminisr

      - alert: TidemarkIsrShrinking
        expr: >-
          increase(tidemark_replica_isr_shrinks_total[10m]) > 0
          unless on (cluster) (min_over_time(up{job="tidemark"}[15m]) == 0 or process_uptime_seconds{job="tidemark"} < 900)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Followers of {{ $labels.instance }} fell out of sync although no broker was restarted."
          runbook_url: docs/runbooks.md#tidemarkisrshrinking

      - alert: TidemarkFollowerLagging
        expr: >-
          tidemark_replica_fetcher_lag_seconds_max > 60
          unless on (cluster) tidemark_reassignment_active > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A follower on {{ $labels.instance }} is not catching up."
          runbook_url: docs/runbooks.md#tidemarkfollowerlagging

      - alert: TidemarkFetchFailing
        expr: tidemark_replica_fetcher_failed_partitions > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot fetch {{ $value }} partitions."
          runbook_url: docs/runbooks.md#tidemarkfetchfailing

      - alert: TidemarkLeaderImbalance
        expr: tidemark_controller_preferred_imbalance > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions are not led by their preferred replica."
          runbook_url: docs/runbooks.md#tidemarkleaderimbalance

      - alert: TidemarkReassignmentBlocked
        expr: tidemark_reassignment_blocked_partitions > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partition moves are blocked."
          runbook_url: docs/runbooks.md#tidemarkreassignmentblocked

  - name: tidemark-autopilot
    rules:
      - alert: TidemarkAutopilotStuck
        expr: max by (cluster) (tidemark_health_findings{kind="AUTOPILOT_STUCK"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A repair of the autopilot cannot go on."
          runbook_url: docs/runbooks.md#tidemarkautopilotstuck

      - alert: TidemarkAutopilotHeld
        expr: max by (cluster) (tidemark_health_findings{kind="AUTOPILOT_HELD"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A repair of the autopilot has long been held."
          runbook_url: docs/runbooks.md#tidemarkautopilotheld

      - alert: TidemarkAutopilotOverdue
        expr: max by (cluster) (tidemark_autopilot_round_overdue_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The autopilot's next round is {{ $value | humanizeDuration }} overdue, so it starts no repair."
          runbook_url: docs/runbooks.md#tidemarkautopilotoverdue

      - alert: TidemarkBrokerGone
        expr: max by (cluster) (tidemark_health_findings{kind="BROKER_GONE"}) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} brokers are gone and have no replicas left, but were not removed."
          runbook_url: docs/runbooks.md#tidemarkbrokergone

      - alert: TidemarkBrokerSlow
        expr: max by (cluster) (tidemark_autopilot_brokers{verdict="slow"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A broker confirms writes much later than the other followers."
          runbook_url: docs/runbooks.md#tidemarkbrokerslow

  - name: tidemark-groups
    rules:
      - alert: TidemarkCoordinatorUnavailable
        expr: >-
          sum by (cluster) (tidemark_group_shards{state="unavailable"} or tidemark_group_shards{state="loading"}) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The groups of {{ $value }} partitions of the offsets topic are not served."
          runbook_url: docs/runbooks.md#tidemarkcoordinatorunavailable

      - alert: TidemarkCoordinatorHandedOver
        expr: tidemark_health_findings{kind="COORDINATOR_HANDED_OVER"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not load {{ $value }} partitions of internal topics, and handed them over."
          runbook_url: docs/runbooks.md#tidemarkcoordinatorhandedover

      - alert: TidemarkCoordinatorStateUnreadable
        expr: max by (cluster) (tidemark_health_findings{kind="COORDINATOR_STATE_UNREADABLE"}) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Records of an internal topic cannot be decoded, so their groups or transactional ids are not served."
          runbook_url: docs/runbooks.md#tidemarkcoordinatorstateunreadable

      - alert: TidemarkInternalTopicMissing
        expr: max by (cluster) (tidemark_health_findings{kind="COORDINATOR_UNAVAILABLE"}) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "Groups or transactions are not served, because their internal topic cannot be created or loaded."
          runbook_url: docs/runbooks.md#tidemarkinternaltopicmissing

      - alert: TidemarkInternalTopicWeak
        expr: max by (cluster) (tidemark_health_findings{kind="WEAK_INTERNAL_TOPIC"}) > 0
        for: 60m
        labels: {severity: warning}
        annotations:
          summary: "An internal topic is less durable than the cluster's defaults."
          runbook_url: docs/runbooks.md#tidemarkinternaltopicweak

      - alert: TidemarkConsumerLag
        expr: max by (cluster, group, topic) (tidemark_group_lag_seconds) > 600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind in topic {{ $labels.topic }}."
          runbook_url: docs/runbooks.md#tidemarkconsumerlag

  - name: tidemark-queues
    rules:
      - alert: TidemarkDeadLettersStalled
        expr: tidemark_health_findings{kind="DEAD_LETTERS_STALLED"} > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Queues cannot copy dead letters in {{ $value }} partitions that {{ $labels.instance }} leads."
          runbook_url: docs/runbooks.md#tidemarkdeadlettersstalled

      - alert: TidemarkQueueAtLimit
        expr: tidemark_health_findings{kind="QUEUE_AT_LIMIT"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Queues are at their limit of unfinished records in {{ $value }} partitions that {{ $labels.instance }} leads."
          runbook_url: docs/runbooks.md#tidemarkqueueatlimit

      - alert: TidemarkQueueGivingUp
        expr: max by (cluster, group, topic) (delta(tidemark_group_given_up_records[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Queue {{ $labels.group }} keeps giving up records of {{ $labels.topic }}."
          runbook_url: docs/runbooks.md#tidemarkqueuegivingup

      - alert: TidemarkQueueRecordsRemoved
        expr: >-
          increase(tidemark_share_records_total{event="removed"}[10m]) > 0
          or (tidemark_share_records_total{event="removed"} > 0
              and on (cluster, instance) process_uptime_seconds{job="tidemark"} < 600)
        labels: {severity: warning}
        annotations:
          summary: "Records were deleted on {{ $labels.instance }} before a queue had finished them."
          runbook_url: docs/runbooks.md#tidemarkqueuerecordsremoved

  - name: tidemark-transactions
    rules:
      - alert: TidemarkTransactionCoordinatorUnavailable
        expr: >-
          sum by (cluster) (tidemark_txn_shards{state="unavailable"} or tidemark_txn_shards{state="loading"}) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "The transactions of {{ $value }} partitions of the transaction topic are not served."
          runbook_url: docs/runbooks.md#tidemarktransactioncoordinatorunavailable

      - alert: TidemarkTransactionOpenTooLong
        expr: max by (cluster) (tidemark_txn_oldest_open_age_seconds) > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A transaction has been open for {{ $value | humanizeDuration }}, and read_committed consumers wait for it."
          runbook_url: docs/runbooks.md#tidemarktransactionopentoolong

      - alert: TidemarkTransactionHanging
        expr: tidemark_replica_stable_offset_stalled_seconds > 1200
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "A transaction has blocked read_committed consumers of a partition on {{ $labels.instance }} for {{ $value | humanizeDuration }}."
          runbook_url: docs/runbooks.md#tidemarktransactionhanging

      - alert: TidemarkGroupOffsetHanging
        expr: max by (group, topic) (tidemark_group_pending_offset_age_seconds) > 1200
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "An offset of group {{ $labels.group }} for {{ $labels.topic }} has waited {{ $value | humanizeDuration }} for its transaction to end."
          runbook_url: docs/runbooks.md#tidemarkgroupoffsethanging

  - name: tidemark-storage
    rules:
      - alert: TidemarkDiskFilling
        expr: 1 - tidemark_log_dir_free_bytes / tidemark_log_dir_capacity_bytes > 0.70
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.dir }} on {{ $labels.instance }} is more than 70 % full."
          runbook_url: docs/runbooks.md#tidemarkdiskfilling

      - alert: TidemarkDiskAlmostFull
        expr: 1 - tidemark_log_dir_free_bytes / tidemark_log_dir_capacity_bytes > 0.85
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.dir }} on {{ $labels.instance }} is more than 85 % full."
          runbook_url: docs/runbooks.md#tidemarkdiskalmostfull

      - alert: TidemarkDiskFullInADay
        expr: >-
          predict_linear(tidemark_log_dir_free_bytes[6h], 86400) < 0
          and 1 - tidemark_log_dir_free_bytes / tidemark_log_dir_capacity_bytes > 0.5
        for: 30m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.dir }} on {{ $labels.instance }} will be full within a day at this rate."
          runbook_url: docs/runbooks.md#tidemarkdiskfullinaday

      - alert: TidemarkDiskLow
        expr: tidemark_log_dir_state{state!="OK"} == 1
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.dir }} on {{ $labels.instance }} is {{ $labels.state }} on space and rejects produce requests."
          runbook_url: docs/runbooks.md#tidemarkdisklow

      - alert: TidemarkCorruptData
        expr: >-
          tidemark_log_corrupt_partitions > 0
          or increase(tidemark_log_invalid_batches_total{origin=~"disk|replica"}[15m]) > 0
          or (tidemark_log_invalid_batches_total{origin=~"disk|replica"} > 0
              and on (cluster, instance) process_uptime_seconds{job="tidemark"} < 900)
          or increase(tidemark_controller_notices_total{kind="REPLICA_DAMAGED"}[15m]) > 0
          or (tidemark_controller_notices_total{kind="REPLICA_DAMAGED"} > 0
              and on (cluster, instance) process_uptime_seconds{job="tidemark"} < 900)
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} reports damaged records."
          runbook_url: docs/runbooks.md#tidemarkcorruptdata

      - alert: TidemarkSlowFlush
        expr: histogram_quantile(0.99, rate(tidemark_log_flush_seconds_bucket[5m])) > 2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Segment fsync on {{ $labels.instance }} takes more than 2 s at p99."
          runbook_url: docs/runbooks.md#tidemarkslowflush

      - alert: TidemarkCleanupOverdue
        expr: max by (cluster) (tidemark_health_findings{kind="CLEANUP_OVERDUE"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Retention and compaction have been paused for more than a day."
          runbook_url: docs/runbooks.md#tidemarkcleanupoverdue

      - alert: TidemarkCleanerFailing
        expr: tidemark_cleaner_uncleanable_partitions > 0 or tidemark_cleaner_dead_threads > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Compaction is failing on {{ $labels.instance }}."
          runbook_url: docs/runbooks.md#tidemarkcleanerfailing

      - alert: TidemarkDeletionsWaiting
        expr: max by (cluster) (tidemark_health_findings{kind="DELETIONS_WAITING"}) > 0
        for: 60m
        labels: {severity: warning}
        annotations:
          summary: "Compacted partitions keep tombstones or markers beyond their time, for a replica that lacks them."
          runbook_url: docs/runbooks.md#tidemarkdeletionswaiting

      - alert: TidemarkReplicaOutdated
        expr: tidemark_health_findings{kind="REPLICA_OUTDATED"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Replicas on {{ $labels.instance }} have missed deletions, and still wait to be copied afresh."
          runbook_url: docs/runbooks.md#tidemarkreplicaoutdated

      - alert: TidemarkReplicasDiffer
        expr: tidemark_health_findings{kind="REPLICAS_DIFFER"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Compacted partitions have other keys on {{ $labels.instance }} than on their leader."
          runbook_url: docs/runbooks.md#tidemarkreplicasdiffer

  - name: tidemark-resources
    rules:
      - alert: TidemarkSlowProduce
        expr: histogram_quantile(0.99, rate(tidemark_request_seconds_bucket{rpc=~"(Kafka)?Produce",phase="total"}[5m])) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Produce requests on {{ $labels.instance }} take more than 500 ms at p99."
          runbook_url: docs/runbooks.md#tidemarkslowproduce

      - alert: TidemarkThreadsBusy
        expr: avg_over_time(tidemark_executor_busy_ratio[5m]) > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A {{ $labels.pool }} thread on {{ $labels.instance }} is more than 80 % busy."
          runbook_url: docs/runbooks.md#tidemarkthreadsbusy

      - alert: TidemarkSlowController
        expr: >-
          histogram_quantile(0.99, rate(tidemark_controller_event_queue_seconds_bucket[5m])) > 1
          or histogram_quantile(0.99, rate(tidemark_controller_election_seconds_bucket[5m])) > 5
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "Controller events or elections on {{ $labels.instance }} are delayed by seconds."
          runbook_url: docs/runbooks.md#tidemarkslowcontroller

      - alert: TidemarkFileDescriptors
        expr: process_open_fds{job="tidemark"} / process_max_fds{job="tidemark"} > 0.7
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses more than 70 % of its file descriptors."
          runbook_url: docs/runbooks.md#tidemarkfiledescriptors

      - alert: TidemarkCapacity
        expr: tidemark_capacity_used / tidemark_capacity_limit > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses more than 80 % of its limit of {{ $labels.resource }}."
          runbook_url: docs/runbooks.md#tidemarkcapacity

      - alert: TidemarkLimitReached
        expr: increase(tidemark_limit_refusals_total[5m]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses requests at its limit of {{ $labels.resource }}."
          runbook_url: docs/runbooks.md#tidemarklimitreached

      - alert: TidemarkReplicasUnopened
        expr: tidemark_replica_unopened > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no log for {{ $value }} of its replicas."
          runbook_url: docs/runbooks.md#tidemarkreplicasunopened

      - alert: TidemarkMemoryMaps
        expr: tidemark_memory_maps / tidemark_memory_maps_limit > 0.7
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses more than 70 % of its memory maps."
          runbook_url: docs/runbooks.md#tidemarkmemorymaps

      - alert: TidemarkClockOffset
        expr: abs(tidemark_clock_seconds - timestamp(tidemark_clock_seconds)) > 2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from that of Prometheus by more than 2 s."
          runbook_url: docs/runbooks.md#tidemarkclockoffset

      - alert: TidemarkClockDisagrees
        expr: tidemark_health_findings{kind="CLOCK_DISAGREES"} > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The clock of {{ $labels.instance }} disagrees with the other machines, so it deletes nothing by time."
          runbook_url: docs/runbooks.md#tidemarkclockdisagrees

      - alert: TidemarkMixedVersions
        expr: count by (cluster) (count by (cluster, version) (tidemark_build_info)) > 1
        for: 24h
        labels: {severity: warning}
        annotations:
          summary: "Brokers have run {{ $value }} different versions for a day."
          runbook_url: docs/runbooks.md#tidemarkmixedversions

      - alert: TidemarkCertificateExpiring
        expr: tidemark_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires within 14 days."
          runbook_url: docs/runbooks.md#tidemarkcertificateexpiring

      - alert: TidemarkCertificateUnusable
        expr: tidemark_tls_reload_failing > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot load its changed certificate files."
          runbook_url: docs/runbooks.md#tidemarkcertificateunusable

      - alert: TidemarkAuditFailing
        expr: tidemark_audit_failing > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write its audit log."
          runbook_url: docs/runbooks.md#tidemarkauditfailing

      - alert: TidemarkTokenKeysUnavailable
        expr: tidemark_health_findings{kind="TOKEN_KEYS_UNAVAILABLE"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot fetch the keys of the tokens' issuer."
          runbook_url: docs/runbooks.md#tidemarktokenkeysunavailable

      - alert: TidemarkKeytabUnusable
        expr: tidemark_health_findings{kind="KEYTAB_UNUSABLE"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use its Kerberos keytab."
          runbook_url: docs/runbooks.md#tidemarkkeytabunusable

  - name: tidemark-tiering
    rules:
      - alert: TidemarkTierStoreFailing
        expr: tidemark_health_findings{kind="TIER_STORE_FAILING"} > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot use the store of tiered topics."
          runbook_url: docs/runbooks.md#tidemarktierstorefailing

      - alert: TidemarkTierNoStore
        expr: tidemark_health_findings{kind="TIER_NO_STORE"} > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has replicas of tiered partitions, but no store."
          runbook_url: docs/runbooks.md#tidemarktiernostore

      - alert: TidemarkTierWaiting
        expr: tidemark_tier_partitions{state="waiting"} > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} partitions on {{ $labels.instance }} are offline until they have opened their tier."
          runbook_url: docs/runbooks.md#tidemarktierwaiting

      - alert: TidemarkTierStuck
        expr: tidemark_tier_partitions{state="stuck"} > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "The tiers of {{ $value }} partitions on {{ $labels.instance }} are stuck, so their logs grow."
          runbook_url: docs/runbooks.md#tidemarktierstuck

      - alert: TidemarkTierFenced
        expr: tidemark_tier_partitions{state="fenced"} > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "Another writer has taken the tiers of {{ $value }} partitions on {{ $labels.instance }}."
          runbook_url: docs/runbooks.md#tidemarktierfenced

      - alert: TidemarkTierUploadLag
        expr: tidemark_health_findings{kind="TIER_UPLOAD_LAG"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Uploads from {{ $labels.instance }} are more than three intervals behind."
          runbook_url: docs/runbooks.md#tidemarktieruploadlag

      - alert: TidemarkTierBadObject
        expr: >-
          increase(tidemark_tier_bad_objects_total[15m]) > 0
          or (tidemark_tier_bad_objects_total > 0
              and on (cluster, instance) process_uptime_seconds{job="tidemark"} < 900)
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has found a {{ $labels.reason }} object in the store."
          runbook_url: docs/runbooks.md#tidemarktierbadobject

      - alert: TidemarkTierOldPurge
        expr: tidemark_tier_purge_age_seconds > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The objects of a deleted topic have been in the store for over an hour."
          runbook_url: docs/runbooks.md#tidemarktieroldpurge

  - name: tidemark-zookeeper
    rules:
      - alert: TidemarkZooKeeperDisconnected
        expr: tidemark_zk_state{state="CONNECTED"} == 0
        for: 30s
        labels: {severity: page}
        annotations:
          summary: "Broker {{ $labels.instance }} has no connection to ZooKeeper."
          runbook_url: docs/runbooks.md#tidemarkzookeeperdisconnected

      - alert: TidemarkZooKeeperLatency
        expr: rate(tidemark_zk_request_seconds_sum[5m]) / rate(tidemark_zk_request_seconds_count[5m]) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "ZooKeeper requests from {{ $labels.instance }} take more than 50 ms."
          runbook_url: docs/runbooks.md#tidemarkzookeeperlatency

      - alert: ZooKeeperDown
        expr: up{job="zookeeper"} unless znode_count{job="zookeeper"}
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "ZooKeeper {{ $labels.instance }} is down, or outside the quorum."
          runbook_url: docs/runbooks.md#zookeeperdown

      - alert: ZooKeeperQuorumLost
        expr: >-
          count by (cluster) (up{job="zookeeper"} unless znode_count{job="zookeeper"})
          >= count by (cluster) (up{job="zookeeper"}) / 2
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "ZooKeeper has no quorum."
          runbook_url: docs/runbooks.md#zookeeperquorumlost

      - alert: ZooKeeperSlow
        expr: >-
          rate(updatelatency_sum{job="zookeeper"}[5m]) / rate(updatelatency_count{job="zookeeper"}[5m]) > 10
          or rate(fsynctime_sum{job="zookeeper"}[5m]) / rate(fsynctime_count{job="zookeeper"}[5m]) > 10
          or outstanding_requests{job="zookeeper"} > 10
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "ZooKeeper {{ $labels.instance }} takes more than 10 ms for a write, or has a backlog."
          runbook_url: docs/runbooks.md#zookeeperslow

  - name: tidemark-mirrors
    rules:
      - alert: TidemarkMirrorStopped
        expr: sum by (cluster, link) (tidemark_mirror_partitions{state="stopped"}) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} partitions of link {{ $labels.link }} copy nothing until an operator acts."
          runbook_url: docs/mirror-runbooks.md#tidemarkmirrorstopped

      - alert: TidemarkMirrorStalled
        expr: max by (cluster) (tidemark_health_findings{kind="MIRROR_STALLED"}) > 0
        for: 3m
        labels: {severity: page}
        annotations:
          summary: "Mirrors have waited for their source, replicas or disk space for minutes."
          runbook_url: docs/mirror-runbooks.md#tidemarkmirrorstalled

      - alert: TidemarkMirrorLag
        expr: max by (cluster, link) (tidemark_mirror_lag_seconds) > 300
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Link {{ $labels.link }} is {{ $value | humanizeDuration }} behind its source."
          runbook_url: docs/mirror-runbooks.md#tidemarkmirrorlag

      - alert: TidemarkMirrorSkipped
        expr: sum by (cluster, link) (tidemark_mirror_skipped_offsets) > 0
        labels: {severity: page}
        annotations:
          summary: "The source of link {{ $labels.link }} has deleted {{ $value }} offsets before they were copied."
          runbook_url: docs/mirror-runbooks.md#tidemarkmirrorskipped

      - alert: TidemarkMirrorProblem
        expr: max by (cluster) (tidemark_health_findings{kind="MIRROR_PROBLEM"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A link cannot copy some topics, settings, ACLs or offsets."
          runbook_url: docs/mirror-runbooks.md#tidemarkmirrorproblem

      - alert: TidemarkMirrorSourceInUse
        expr: max by (cluster) (tidemark_health_findings{kind="MIRROR_SOURCE_IN_USE"}) > 0
        labels: {severity: page}
        annotations:
          summary: "Promoted topics or moved groups still change at the source."
          runbook_url: docs/mirror-runbooks.md#tidemarkmirrorsourceinuse
