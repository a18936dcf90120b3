# Alert rules for Prometheus: add this file to rule_files in prometheus.yml.
# They complement etcd's own rules, which work with this server as well.
groups:
  - name: quorate
    rules:
      - alert: QuorateMemberDown
        expr: up{job=~".*(etcd|quorate).*"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not answer."
      - alert: QuorateNoLeader
        expr: quorate_keyspace_has_leader == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} knows no leader of keyspace {{ $labels.keyspace }}."
          description: Writes fail. Check whether a majority of the members runs and can connect to each other.
      - alert: QuorateLeaderChanges
        expr: increase(quorate_keyspace_leader_changes_total[15m]) > 4
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Keyspace {{ $labels.keyspace }} changed its leader {{ $value | humanize }} times in 15 minutes."
          description: Look for slow disks, long pauses of a server, and lost connections. Compare quorate_broadcast_seconds with the election timeout.
      - alert: QuorateSlowQuorum
        expr: quorate_groups_slow > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} needs more than a tenth of the election timeout to reach a quorum."
          description: Leaders may be lost without a failure. Raise --election-timeout, or find the slow disk or connection.
      - alert: QuorateLagging
        expr: quorate_groups_lagging > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is behind the other members."
      - alert: QuorateDiverged
        expr: quorate_diverged_replicas > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} reports replicas with different data."
          description: "'quorate status' names the member. Keep a copy of its data directory, then run 'quorate repair'."
      - alert: QuorateLostValues
        expr: quorate_keyspace_lost_values > 0
        labels:
          severity: critical
        annotations:
          summary: "Keyspace {{ $labels.keyspace }} has lost values, because files are damaged."
          description: "'quorate status' names the keys. Write them again, then compact."
      - alert: QuorateAlarm
        expr: etcd_debugging_server_alarms > 0
        labels:
          severity: critical
        annotations:
          summary: "Alarm {{ $labels.alarm_type }} of member {{ $labels.server_id }} is active."
          description: Writes may fail. Remove the cause, then run 'etcdctl alarm disarm'.
      - alert: QuorateKeyspaceAlmostFull
        expr: quorate_keyspace_bytes / (quorate_keyspace_quota_bytes > 0) > 0.9
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Keyspace {{ $labels.keyspace }} uses {{ $value | humanizePercentage }} of its quota."
          description: Delete keys, then compact. Puts fail when the quota is used up.
      - alert: QuorateMemoryForKeysAlmostFull
        expr: quorate_keys_bytes / (quorate_keys_bytes_max > 0) > 0.9
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Leases and the index of the values on {{ $labels.instance }} use {{ $value | humanizePercentage }} of their memory."
          description: Give all members more memory (QUORATE_MEMORY=...), or delete keys and compact.
      - alert: QuorateDiskFull
        expr: quorate_log_full == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} is full."
          description: Free space; the server continues by itself.
      - alert: QuorateDiskStalled
        expr: quorate_disk_stalled == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Writes to the disk of {{ $labels.instance }} do not end."
      - alert: QuorateDiskSlow
        expr: histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m])) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "One of 100 writes to the log of {{ $labels.instance }} takes longer than {{ $value | humanizeDuration }}."
      - alert: QuorateTransactionsInDoubt
        expr: quorate_transactions_in_doubt > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} transactions on {{ $labels.instance }} wait for an operator."
          description: "Their keys are locked. Run 'quorate txn list', then 'quorate txn resolve'."
      - alert: QuorateKeyspaceRequestsFail
        expr: sum by (job, keyspace) (rate(quorate_keyspace_request_failures_total[5m])) / (sum by (job, keyspace) (rate(quorate_keyspace_requests_total[5m])) > 1) > 0.05
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests in keyspace {{ $labels.keyspace }} fail."
          description: "'quorate top' shows the methods and clients, and 'quorate status' the problems of the cluster."
      - alert: QuorateKeyspaceRequestsSlow
        expr: histogram_quantile(0.99, sum by (job, keyspace, le) (rate(quorate_keyspace_request_duration_seconds_bucket[5m]))) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The p99 latency of keyspace {{ $labels.keyspace }} is {{ $value | humanizeDuration }}."
          description: "'quorate top' and the server's log name the slow requests."
      - alert: QuorateLateHeartbeats
        expr: increase(etcd_server_heartbeat_send_failures_total[5m]) > 10
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps sending heartbeats late."
          description: "Followers may start elections. Look for CPU throttling and long garbage collections."
      - alert: QuorateNodeThreadBusy
        expr: rate(quorate_node_thread_busy_seconds_total[5m]) > 0.8
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The thread of all groups on {{ $labels.instance }} is busy {{ $value | humanizePercentage }} of the time."
          description: "Latency rises in all its keyspaces. Look for CPU throttling, find the load with 'quorate top', or place keyspaces on more members."
      - alert: QuorateOpenFilesAlmostUsedUp
        expr: process_open_fds{job=~".*(etcd|quorate).*"} / process_max_fds > 0.7
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its limit of open files."
          description: Connections are refused first, and then writes stop. Raise the limit (ulimit -n, LimitNOFILE), and restart the member.
      - alert: QuorateReadsTimeOut
        expr: increase(etcd_server_read_indexes_failed_total[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Linearizable reads time out on {{ $labels.instance }}."
          description: "The member lags or cannot reach a leader. Run 'quorate status'."
      - alert: QuorateFailedLogins
        expr: rate(quorate_failed_logins_total[5m]) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanize }} logins per second fail on {{ $labels.instance }}."
          description: "The server's log names the addresses of the clients."
      - alert: QuorateAuditLogIncomplete
        expr: increase(quorate_audit_lost_requests_total[15m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} serves requests that its audit log does not record."
          description: "The disk of the audit log is full or stalls."
