# For "promtool test rules". Each alert must fire for the job dotkv-bad, and not for dotkv-good.
rule_files: [alerts.yaml]
tests:
  - name: DotkvNodeDown
    interval: 1m
    input_series:
      - {series: 'up{job="dotkv-good"}', values: 1x90}
      - {series: 'up{job="dotkv-bad"}', values: 0x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvNodeDown",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvNodeNotReady
    interval: 1m
    input_series:
      - {series: 'dotkv_server_ready{job="dotkv-good"}', values: 1x90}
      - {series: 'dotkv_server_ready{job="dotkv-bad"}', values: 0x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvNodeNotReady",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvPartitionsDegraded
    interval: 1m
    input_series:
      - {series: 'dotkv_cluster_partitions_degraded{job="dotkv-good"}', values: 0x90}
      - {series: 'dotkv_cluster_partitions_degraded{job="dotkv-bad"}', values: 9x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvPartitionsDegraded",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvPartitionsUnderReplicated
    interval: 1m
    input_series:
      - {series: 'dotkv_cluster_partitions_under_replicated{job="dotkv-good"}', values: 200-1x90}
      - {series: 'dotkv_cluster_partitions_under_replicated{job="dotkv-bad"}', values: 9x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvPartitionsUnderReplicated",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvPartitionsUnavailable
    interval: 1m
    input_series:
      - {series: 'dotkv_cluster_partitions_unavailable{job="dotkv-good"}', values: 0x90}
      - {series: 'dotkv_cluster_partitions_unavailable{job="dotkv-bad"}', values: 0x90}
      - {series: 'dotkv_health_partitions_without_quorum{job="dotkv-good"}', values: 0x90}
      - {series: 'dotkv_health_partitions_without_quorum{job="dotkv-bad"}', values: 9x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvPartitionsUnavailable",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvPeerUnreachable
    interval: 1m
    input_series:
      - {series: 'dotkv_stream_up{job="dotkv-good"}', values: 1x90}
      - {series: 'dotkv_stream_up{job="dotkv-bad"}', values: 0x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvPeerUnreachable",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvRegionLagging
    interval: 1m
    input_series:
      - {series: 'dotkv_region_lag_seconds{from="eu",to="us",job="dotkv-good"}', values: 0.1x90}
      - {series: 'dotkv_region_lag_seconds{from="eu",to="us",job="dotkv-bad"}', values: 0+60x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvRegionLagging",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvRequestsFailing
    interval: 1m
    input_series:
      - {series: 'dotkv_request_failures_total{reason="deadline",job="dotkv-good"}', values: 0+1x90}
      - {series: 'dotkv_request_failures_total{reason="deadline",job="dotkv-bad"}', values: 0+60x90}
      - {series: 'dotkv_request_failures_total{reason="condition_failed",job="dotkv-good"}', values: 0+600x90}
      - {series: 'dotkv_request_failures_total{reason="condition_failed",job="dotkv-bad"}', values: 0x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvRequestsFailing",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvRequestsSlow
    interval: 1m
    input_series:
      - {series: 'dotkv_request_duration_seconds_bucket{le="0.1",job="dotkv-good"}', values: 0+100x90}
      - {series: 'dotkv_request_duration_seconds_bucket{le="0.1",job="dotkv-bad"}', values: 0+90x90}
      - {series: 'dotkv_request_duration_seconds_bucket{le="1",job="dotkv-good"}', values: 0+100x90}
      - {series: 'dotkv_request_duration_seconds_bucket{le="1",job="dotkv-bad"}', values: 0+100x90}
      - {series: 'dotkv_request_duration_seconds_bucket{le="+Inf",job="dotkv-good"}', values: 0+100x90}
      - {series: 'dotkv_request_duration_seconds_bucket{le="+Inf",job="dotkv-bad"}', values: 0+100x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvRequestsSlow",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvPeerLagging
    interval: 1m
    input_series:
      - {series: 'dotkv_peer_lag_seconds{job="dotkv-good"}', values: 12x90}
      - {series: 'dotkv_peer_lag_seconds{job="dotkv-bad"}', values: 0+60x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvPeerLagging",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvReplicasNotVoting
    interval: 1m
    input_series:
      - {series: 'dotkv_storage_replicas_not_voting{job="dotkv-good"}', values: 5x90}
      - {series: 'dotkv_storage_replicas_not_voting{job="dotkv-bad"}', values: 5x90}
      - {series: 'dotkv_moves_received_bytes_total{job="dotkv-good"}', values: 0+999x90}
      - {series: 'dotkv_moves_received_bytes_total{job="dotkv-bad"}', values: 7x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvReplicasNotVoting",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvTakeovers
    interval: 1m
    input_series:
      - {series: 'dotkv_replication_takeovers_total{job="dotkv-good"}', values: 0x54 256x35}
      - {series: 'dotkv_replication_takeover_wait_seconds_total{job="dotkv-good"}', values: 0x54 200x35}
      - {series: 'dotkv_replication_takeovers_total{job="dotkv-bad",instance="often"}', values: 0+256x90}
      - {series: 'dotkv_replication_takeovers_total{job="dotkv-bad",instance="long"}', values: 0x54 256x35}
      - {series: 'dotkv_replication_takeover_wait_seconds_total{job="dotkv-bad",instance="long"}', values: 0x54 2000x35}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvTakeovers",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 2}]
  - name: DotkvMovesStuck
    interval: 1m
    input_series:
      - {series: 'dotkv_moves_partitions{phase="joining",job="dotkv-good"}', values: 5x90}
      - {series: 'dotkv_moves_partitions{phase="joining",job="dotkv-bad"}', values: 5x90}
      - {series: 'dotkv_moves_received_bytes_total{job="dotkv-good"}', values: 0+999x90}
      - {series: 'dotkv_moves_received_bytes_total{job="dotkv-bad"}', values: 7x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvMovesStuck",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvRegisterFailing
    interval: 1m
    input_series:
      - {series: 'dotkv_register_failed_rounds_total{job="dotkv-good"}', values: 0+5x90}
      - {series: 'dotkv_register_failed_rounds_total{job="dotkv-bad"}', values: 0+5x90}
      - {series: 'dotkv_register_version{job="dotkv-good"}', values: 0+1x90}
      - {series: 'dotkv_register_version{job="dotkv-bad"}', values: 7x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvRegisterFailing",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvMembersFlapping
    interval: 1m
    input_series:
      - {series: 'dotkv_cluster_member_events_total{health="suspect",job="dotkv-good"}', values: 3x90}
      - {series: 'dotkv_cluster_member_events_total{health="suspect",job="dotkv-bad"}', values: 0+2x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvMembersFlapping",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvDiskFilling
    interval: 1m
    input_series:
      - {series: 'dotkv_storage_disk_free_bytes{job="dotkv-good"}', values: 1000x90}
      - {series: 'dotkv_storage_disk_free_bytes{job="dotkv-bad"}', values: 1000-5x90}
      - {series: 'dotkv_storage_disk_used_bytes{job="dotkv-good"}', values: 100x90}
      - {series: 'dotkv_storage_disk_used_bytes{job="dotkv-bad"}', values: 100x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvDiskFilling",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvSyncsSlow
    interval: 1m
    input_series:
      - {series: 'dotkv_engine_sync_duration_seconds_bucket{le="0.1",job="dotkv-good"}', values: 0+100x90}
      - {series: 'dotkv_engine_sync_duration_seconds_bucket{le="0.1",job="dotkv-bad"}', values: 0+90x90}
      - {series: 'dotkv_engine_sync_duration_seconds_bucket{le="1",job="dotkv-good"}', values: 0+100x90}
      - {series: 'dotkv_engine_sync_duration_seconds_bucket{le="1",job="dotkv-bad"}', values: 0+100x90}
      - {series: 'dotkv_engine_sync_duration_seconds_bucket{le="+Inf",job="dotkv-good"}', values: 0+100x90}
      - {series: 'dotkv_engine_sync_duration_seconds_bucket{le="+Inf",job="dotkv-bad"}', values: 0+100x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvSyncsSlow",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvWritesStalled
    interval: 1m
    input_series:
      - {series: 'dotkv_engine_stall_seconds_total{job="dotkv-good"}', values: 4x90}
      - {series: 'dotkv_engine_stall_seconds_total{job="dotkv-bad"}', values: 0+9x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvWritesStalled",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvDataDamaged
    interval: 1m
    input_series:
      - {series: 'dotkv_damage_rows_found_total{job="dotkv-good"}', values: 0x90}
      - {series: 'dotkv_damage_rows_found_total{job="dotkv-bad"}', values: 0x50 1x40}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvDataDamaged",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvPossibleDataLoss
    interval: 1m
    input_series:
      - {series: 'dotkv_damage_possible_loss{job="dotkv-good"}', values: 0x90}
      - {series: 'dotkv_damage_possible_loss{job="dotkv-bad"}', values: 1x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvPossibleDataLoss",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvTooManySiblings
    interval: 1m
    input_series:
      - {series: 'dotkv_request_failures_total{reason="too_many_siblings",job="dotkv-good"}', values: 0x90}
      - {series: 'dotkv_request_failures_total{reason="too_many_siblings",job="dotkv-bad"}', values: 0x55 1x35}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvTooManySiblings",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvGarbageCollectionsLong
    interval: 1m
    input_series:
      - {series: 'jvm_gc_time_seconds_total{job="dotkv-good"}', values: 0+1x90}
      - {series: 'jvm_gc_time_seconds_total{job="dotkv-bad"}', values: 0+30x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvGarbageCollectionsLong",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvCanaryViolation
    interval: 1m
    input_series:
      - {series: 'dotkv_canary_violations_total{job="dotkv-good"}', values: 0x90}
      - {series: 'dotkv_canary_violations_total{job="dotkv-bad"}', values: 0x55 1x35}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvCanaryViolation",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvCanaryFailing
    interval: 1m
    input_series:
      - {series: 'dotkv_canary_checks_total{outcome="ok",job="dotkv-good"}', values: 0+60x90}
      - {series: 'dotkv_canary_checks_total{outcome="ok",job="dotkv-bad"}', values: 60x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvCanaryFailing",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvInsecure
    interval: 1m
    input_series:
      - {series: 'dotkv_security_insecure{job="dotkv-good"}', values: 0x90}
      - {series: 'dotkv_security_insecure{job="dotkv-bad"}', values: 1x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvInsecure",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvCertificateExpiring
    interval: 1m
    input_series:
      - {series: 'dotkv_security_certificate_remaining_seconds{job="dotkv-good"}', values: 9000000x90}
      - {series: 'dotkv_security_certificate_remaining_seconds{job="dotkv-bad"}', values: 900000x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvCertificateExpiring",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
  - name: DotkvAuditLinesDropped
    interval: 1m
    input_series:
      - {series: 'dotkv_security_audit_dropped_total{job="dotkv-good"}', values: 0x90}
      - {series: 'dotkv_security_audit_dropped_total{job="dotkv-bad"}', values: 0+1x90}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="DotkvAuditLinesDropped",alertstate="firing"})
        eval_time: 1h
        exp_samples: [{labels: '{job="dotkv-bad"}', value: 1}]
