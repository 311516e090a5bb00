# Alert rules for Prometheus. docs/alerts.md says what to do for each. The names of the scraped jobs must begin with `grape`.
groups:
  - name: grape
    rules:
      - alert: GrapeServerDown
        expr: up{job=~"grape.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "Prometheus gets no metrics from {{ $labels.instance }}."}
      - alert: GrapeRequestsFail
        expr: >-
          sum by (job) (rate(rest_responses_total{job=~"grape.*", status=~"500|503|507", endpoint!~"/readyz|/health"}[5m])) > 0
          or sum by (job) (rate(grpc_responses_total{job=~"grape.*", status=~"2|13|14"}[5m])) > 0
        for: 10m
        labels: {severity: critical}
        annotations: {summary: "Requests keep failing."}
      - alert: GrapeDiskLow
        expr: grape_disk_free_bytes < 2 * 1024 ^ 3
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of free disk space."}
      - alert: GrapeNoRecentBackup
        expr: time() - max by (job) (max_over_time(grape_last_snapshot_timestamp_seconds[26h])) > 26 * 3600
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "No server has made a snapshot in the last 26 hours."}
      - alert: GrapeArchiveLags
        expr: grape_archive_failing == 1 or grape_archive_lag_seconds > 600
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "The archive lacks changes of {{ $labels.instance }}."}
      - alert: GrapeNotWritable
        expr: grape_writable == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "A failure has stopped all writes on {{ $labels.instance }}."}
      - alert: GrapeNodeSilent
        expr: max by (job) (cluster_peers_silent) > 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "Some nodes do not hear from each other."}
      - alert: GrapeShardWithoutLeader
        expr: min by (job) (cluster_shards_without_leader) > 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "{{ $value }} shards have no leader, so their requests fail."}
      - alert: GrapeShardStalled
        expr: max by (job) (cluster_shards_stalled) > 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "{{ $value }} shards have a replica that takes no writes."}
      - alert: GrapeReplicaLags
        expr: cluster_replica_lag_entries > 1000
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "A replica on {{ $labels.instance }} is {{ $value }} writes behind."}
      - alert: GrapeTooFewReplicas
        expr: max by (job) (cluster_shards_under_replicated) > 0
        for: 30m
        labels: {severity: warning}
        annotations: {summary: "{{ $value }} shards have fewer replicas than their replication_factor."}
      - alert: GrapeReplicasDiffer
        expr: max by (job) (cluster_shards_diverged + increase(cluster_replica_renewals_total[1h])) > 0
        for: 0s
        labels: {severity: critical}
        annotations: {summary: "The replicas of a shard differ, or did so in the last hour."}
