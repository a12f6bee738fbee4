# Prometheus alerts for sync servers. Tested by `packages/server/test/alerts.processes.test.ts` with promtool.
groups:
  - name: joinery-server
    rules:
      - alert: JoineryEditsLate
        expr: >-
          histogram_quantile(0.99, sum by (le, instance) (rate(joinery_sync_lag_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'p99 of the time until edits reach others is above 100 ms on {{ $labels.instance }}'
          action: 'Compare joinery_store_commit_duration_seconds: if commits are slow, it is the disk or the database; otherwise the processor.'
      - alert: JoineryEditsLate
        expr: >-
          histogram_quantile(0.99, sum by (le, instance) (rate(joinery_sync_lag_seconds_bucket[5m]))) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'p99 of the time until edits reach others is above one second on {{ $labels.instance }}'
          action: 'Compare joinery_store_commit_duration_seconds: if commits are slow, it is the disk or the database; otherwise the processor.'
      - alert: JoineryConflicts
        expr: >-
          sum by (instance) (rate(joinery_conflicts_resolved_total[10m]))
          / sum by (instance) (rate(joinery_changes_stored_total[10m])) > 0.05
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'More than 5 % of the changes on {{ $labels.instance }} are merged with others that their author had not seen'
          action: 'Nothing is lost. Many people may write one document, or clients are cut off from the server: check joinery_sockets.'
      - alert: JoineryConflicts
        expr: >-
          sum by (instance) (rate(joinery_conflicts_resolved_total[10m]))
          / sum by (instance) (rate(joinery_changes_stored_total[10m])) > 0.2
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: 'More than 20 % of the changes on {{ $labels.instance }} are merged with others that their author had not seen'
          action: 'Nothing is lost. Many people may write one document, or clients are cut off from the server: check joinery_sockets.'
      - alert: JoineryMemory
        expr: >-
          nodejs_heap_size_used_bytes / joinery_heap_limit_bytes > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} uses more than 80 % of its memory'
          action: 'joinery_documents_resident_bytes, joinery_transfers_resident_bytes and joinery_unread_bytes show what takes it. Give the process more with NODE_OPTIONS=--max-old-space-size.'
      - alert: JoineryMemory
        expr: >-
          nodejs_heap_size_used_bytes / joinery_heap_limit_bytes > 0.95
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} uses more than 95 % of its memory'
          action: 'joinery_documents_resident_bytes, joinery_transfers_resident_bytes and joinery_unread_bytes show what takes it. Give the process more with NODE_OPTIONS=--max-old-space-size.'
      - alert: JoineryErrors
        expr: >-
          sum by (instance) (rate(joinery_operations_total{outcome="failed"}[5m]))
          / sum by (instance) (rate(joinery_operations_total[5m])) > 0.01
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'More than 1 % of the operations on {{ $labels.instance }} fail'
          action: 'The log of the server has the errors. The store may be full or out of reach.'
      - alert: JoineryErrors
        expr: >-
          sum by (instance) (rate(joinery_operations_total{outcome="failed"}[5m]))
          / sum by (instance) (rate(joinery_operations_total[5m])) > 0.05
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'More than 5 % of the operations on {{ $labels.instance }} fail'
          action: 'The log of the server has the errors. The store may be full or out of reach.'
      - alert: JoineryForwardFailures
        expr: >-
          sum by (instance) (rate(joinery_forward_failures_total[5m]))
          / sum by (instance) (rate(joinery_forwards_total[5m])) > 0.05
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'More than 5 % of the writes that {{ $labels.instance }} sends to other servers are not answered in time'
          action: 'Nothing is lost: it stores them itself, which costs more. Look which of the other servers has no processor time left.'
      - alert: JoineryServersApart
        expr: >-
          joinery_servers_unreachable > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} cannot connect to {{ $value }} other servers on the same database'
          action: 'Edits still arrive, slower, but people do not see who else is present. Check that --peer-addr of each server can be reached from the others, and that all have the same --peer-secret.'
      - alert: JoineryWebhookWaits
        expr: >-
          joinery_webhook_wait_seconds > 900
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'An event waits on {{ $labels.instance }} for {{ $value | humanizeDuration }}, because a webhook does not accept it'
          action: 'Nothing is lost. The console marks the tenant, and joinery webhooks refused shows what the receiver answers.'
      - alert: JoineryWebhookDisabled
        expr: >-
          joinery_webhooks_disabled > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} webhooks on {{ $labels.instance }} are disabled, because they responded with 410 or accepted nothing for days'
          action: 'The console marks the tenants. When a receiver works again, joinery webhooks replay sends what it has missed.'
      - alert: JoineryTrafficHigh
        expr: >-
          max without (direction) (rate(joinery_network_bytes_total[5m])) > 100e6
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} sends or receives more than 100 MB per second'
          action: 'This is 80 % of a gigabit link; adjust the threshold to yours. If joinery_session_bytes_total is much lower, the cause is files or the HTTP API.'
