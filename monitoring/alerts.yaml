# Alert rules for Prometheus. docs/operate/troubleshoot.md says what to do for each.
groups:
  - name: dotkv
    rules:
      - alert: DotkvNodeDown
        expr: up{job=~"dotkv.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
          runbook: docs/operate/troubleshoot.md#dotkvnodedown
      - alert: DotkvNodeNotReady
        expr: dotkv_server_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs and does not serve requests."
          runbook: docs/operate/troubleshoot.md#dotkvnodenotready
      - alert: DotkvPartitionsDegraded
        expr: max by (job) (dotkv_cluster_partitions_degraded) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Partitions of {{ $labels.job }} have a replica that is not alive."
          runbook: docs/operate/troubleshoot.md#dotkvpartitionsdegraded
      - alert: DotkvPartitionsUnderReplicated
        expr: |
          max by (job) (dotkv_cluster_partitions_under_replicated) > 0
            and max by (job) (delta(dotkv_cluster_partitions_under_replicated[30m])) >= 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Partitions of {{ $labels.job }} have too few replicas, and do not gain any."
          runbook: docs/operate/troubleshoot.md#dotkvpartitionsunderreplicated
      - alert: DotkvPartitionsUnavailable
        expr: dotkv_cluster_partitions_unavailable > 0 or dotkv_health_partitions_without_quorum > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} sees partitions that cannot serve QUORUM."
          runbook: docs/operate/troubleshoot.md#dotkvpartitionsunavailable
      - alert: DotkvPeerUnreachable
        expr: min by (job, peer) (dotkv_stream_up) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A node of {{ $labels.job }} cannot reach the storage of {{ $labels.peer }}."
          runbook: docs/operate/troubleshoot.md#dotkvpeerunreachable
      - alert: DotkvRegionLagging
        expr: max by (job, from, to) (dotkv_region_lag_seconds) > 30
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The writes of region {{ $labels.from }} of {{ $labels.job }} reach {{ $labels.to }} late, or never."
          runbook: docs/operate/troubleshoot.md#dotkvregionlagging
      - alert: DotkvRequestsFailing
        expr: |
          sum by (job, instance) (rate(dotkv_request_failures_total{reason=~
            "too_few_replicas|refused_by_replicas|overloaded|deadline|level_lost|internal"}[5m])) > 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Requests through {{ $labels.instance }} fail for reasons of the cluster."
          runbook: docs/operate/troubleshoot.md#dotkvrequestsfailing
      - alert: DotkvRequestsSlow
        expr: |
          histogram_quantile(0.99, sum by (job, instance, le)
            (rate(dotkv_request_duration_seconds_bucket{operation!="scan"}[5m]))) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 1 % of the requests through {{ $labels.instance }} take over 0.5 s."
          runbook: docs/operate/troubleshoot.md#dotkvrequestsslow
      - alert: DotkvPeerLagging
        expr: max by (job, peer) (dotkv_peer_lag_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.peer }} lacks writes that are older than five minutes."
          runbook: docs/operate/troubleshoot.md#dotkvpeerlagging
      - alert: DotkvReplicasNotVoting
        expr: dotkv_storage_replicas_not_voting > 0 and rate(dotkv_moves_received_bytes_total[10m]) == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has replicas without a vote and receives no data for them."
          runbook: docs/operate/troubleshoot.md#dotkvreplicasnotvoting
      - alert: DotkvTakeovers
        expr: |
          changes(dotkv_replication_takeovers_total[15m]) > 3
            or rate(dotkv_replication_takeover_wait_seconds_total[15m]) > 5 * rate(dotkv_replication_takeovers_total[15m])
        labels: {severity: warning}
        annotations:
          summary: "The Redis commands of {{ $labels.instance }} wait for takeovers often or long."
          runbook: docs/operate/troubleshoot.md#dotkvtakeovers
      - alert: DotkvMovesStuck
        expr: |
          max by (job) (dotkv_moves_partitions{phase!="stable"}) > 0
            and sum by (job) (rate(dotkv_moves_received_bytes_total[10m])) == 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Partitions of {{ $labels.job }} are moving, and no data is copied."
          runbook: docs/operate/troubleshoot.md#dotkvmovesstuck
      - alert: DotkvRegisterFailing
        expr: rate(dotkv_register_failed_rounds_total[5m]) > 0 and changes(dotkv_register_version[5m]) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot get a change of the cluster agreed."
          runbook: docs/operate/troubleshoot.md#dotkvregisterfailing
      - alert: DotkvMembersFlapping
        expr: max by (job) (increase(dotkv_cluster_member_events_total{health="suspect"}[10m])) > 5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Members of {{ $labels.job }} are suspected repeatedly."
          runbook: docs/operate/troubleshoot.md#dotkvmembersflapping
      - alert: DotkvDiskFilling
        expr: |
          dotkv_storage_disk_free_bytes < 0.2 * dotkv_storage_disk_used_bytes
            or predict_linear(dotkv_storage_disk_free_bytes[1h], 4 * 3600) < 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full, or will be within four hours."
          runbook: docs/operate/troubleshoot.md#dotkvdiskfilling
      - alert: DotkvSyncsSlow
        expr: histogram_quantile(0.99, rate(dotkv_engine_sync_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 1 % of the syncs of {{ $labels.instance }} take over 0.25 s."
          runbook: docs/operate/troubleshoot.md#dotkvsyncsslow
      - alert: DotkvWritesStalled
        expr: rate(dotkv_engine_stall_seconds_total[5m]) > 0.05 or dotkv_engine_stalled == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The engine of {{ $labels.instance }} delays or stops writes."
          runbook: docs/operate/troubleshoot.md#dotkvwritesstalled
      - alert: DotkvDataDamaged
        expr: |
          dotkv_damage_rows > 0 or dotkv_damage_unreadable_files > 0
            or increase(dotkv_damage_rows_found_total[1h]) > 0 or increase(dotkv_scrub_differences_total[1h]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found damaged data."
          runbook: docs/operate/troubleshoot.md#dotkvdatadamaged
      - alert: DotkvPossibleDataLoss
        expr: dotkv_damage_possible_loss > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} may have lost acknowledged writes that no other node has."
          runbook: docs/operate/troubleshoot.md#dotkvpossibledataloss
      - alert: DotkvTooManySiblings
        expr: increase(dotkv_request_failures_total{reason="too_many_siblings"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Puts through {{ $labels.instance }} are refused because a key has too many siblings."
          runbook: docs/operate/troubleshoot.md#dotkvtoomanysiblings
      - alert: DotkvGarbageCollectionsLong
        expr: sum by (job, instance) (rate(jvm_gc_time_seconds_total{job=~"dotkv.*"}[5m])) > 0.2
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} spends over 20 % of its time in garbage collections."
          runbook: docs/operate/troubleshoot.md#dotkvgarbagecollectionslong
      - alert: DotkvCanaryViolation
        expr: increase(dotkv_canary_violations_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "The canary of {{ $labels.instance }} has seen a guarantee broken."
          runbook: docs/operate/troubleshoot.md#dotkvcanaryviolation
      - alert: DotkvCanaryFailing
        expr: rate(dotkv_canary_checks_total{outcome="ok"}[2m]) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The canary of {{ $labels.instance }} cannot read or write."
          runbook: docs/operate/troubleshoot.md#dotkvcanaryfailing
      - alert: DotkvInsecure
        expr: dotkv_security_insecure == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs without TLS and credentials."
          runbook: docs/operate/troubleshoot.md#dotkvinsecure
      - alert: DotkvCertificateExpiring
        expr: dotkv_security_certificate_remaining_seconds < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a certificate that expires within 30 days."
          runbook: docs/operate/troubleshoot.md#dotkvcertificateexpiring
      - alert: DotkvAuditLinesDropped
        expr: increase(dotkv_security_audit_dropped_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} drops lines of its audit log."
          runbook: docs/operate/troubleshoot.md#dotkvauditlinesdropped
