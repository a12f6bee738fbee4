# promtool test rules deploy/server/alerts.test.yml
rule_files:
  - alerts.yml
evaluation_interval: 1m
tests:
  # All edits on a take between 100 and 250 ms, those on b less than 50.
  - interval: 1m
    input_series:
      - series: 'joinery_sync_lag_seconds_bucket{instance="a",le="0.1"}'
        values: '0x20'
      - series: 'joinery_sync_lag_seconds_bucket{instance="a",le="0.25"}'
        values: '0+100x20'
      - series: 'joinery_sync_lag_seconds_bucket{instance="a",le="+Inf"}'
        values: '0+100x20'
      - series: 'joinery_sync_lag_seconds_bucket{instance="b",le="0.05"}'
        values: '0+100x20'
      - series: 'joinery_sync_lag_seconds_bucket{instance="b",le="+Inf"}'
        values: '0+100x20'
    alert_rule_test:
      - eval_time: 3m
        alertname: JoineryEditsLate
        exp_alerts: []
      - eval_time: 15m
        alertname: JoineryEditsLate
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'p99 of the time until edits reach others is above 100 ms on a'
              action: 'Compare joinery_store_commit_duration_seconds: if commits are slow, it is the disk or the database; otherwise the processor.'
  # One in four changes on a was made beside others, one in a hundred on b.
  - interval: 1m
    input_series:
      - series: 'joinery_changes_stored_total{instance="a",door="http"}'
        values: '0+10x40'
      - series: 'joinery_changes_stored_total{instance="a",door="session"}'
        values: '0+90x40'
      - series: 'joinery_conflicts_resolved_total{instance="a"}'
        values: '0+25x40'
      - series: 'joinery_changes_stored_total{instance="b",door="session"}'
        values: '0+100x40'
      - series: 'joinery_conflicts_resolved_total{instance="b"}'
        values: '0+1x40'
    alert_rule_test:
      - eval_time: 30m
        alertname: JoineryConflicts
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'More than 5 % of the changes on a are merged with others that their author had not seen'
              action: 'Nothing is lost. Many people may write one document, or clients are cut off from the server: check joinery_sockets.'
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: 'More than 20 % of the changes on a are merged with others that their author had not seen'
              action: 'Nothing is lost. Many people may write one document, or clients are cut off from the server: check joinery_sockets.'
  - interval: 1m
    input_series:
      - series: 'nodejs_heap_size_used_bytes{instance="a"}'
        values: '850x20'
      - series: 'joinery_heap_limit_bytes{instance="a"}'
        values: '1000x20'
      - series: 'nodejs_heap_size_used_bytes{instance="b"}'
        values: '700x20'
      - series: 'joinery_heap_limit_bytes{instance="b"}'
        values: '1000x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: JoineryMemory
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'a uses more than 80 % of its memory'
              action: 'joinery_documents_resident_bytes, joinery_transfers_resident_bytes and joinery_unread_bytes show what takes it. Give the process more with NODE_OPTIONS=--max-old-space-size.'
  # Refusals are no errors.
  - interval: 1m
    input_series:
      - series: 'joinery_operations_total{instance="a",operation="put",outcome="done"}'
        values: '0+97x20'
      - series: 'joinery_operations_total{instance="a",operation="put",outcome="failed"}'
        values: '0+3x20'
      - series: 'joinery_operations_total{instance="b",operation="put",outcome="done"}'
        values: '0+50x20'
      - series: 'joinery_operations_total{instance="b",operation="put",outcome="refused"}'
        values: '0+50x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: JoineryErrors
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'More than 1 % of the operations on a fail'
              action: 'The log of the server has the errors. The store may be full or out of reach.'
  # One in ten forwarded writes of a fails, one in a hundred of b; a has lost the connection to one server.
  - interval: 1m
    input_series:
      - series: 'joinery_forwards_total{instance="a",door="session"}'
        values: '0+90x20'
      - series: 'joinery_forwards_total{instance="a",door="http"}'
        values: '0+10x20'
      - series: 'joinery_forward_failures_total{instance="a",door="session"}'
        values: '0+10x20'
      - series: 'joinery_forwards_total{instance="b",door="session"}'
        values: '0+100x20'
      - series: 'joinery_forward_failures_total{instance="b",door="session"}'
        values: '0+1x20'
      - series: 'joinery_servers_unreachable{instance="a"}'
        values: '0x4 1x16'
      - series: 'joinery_servers_unreachable{instance="b"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 15m
        alertname: JoineryForwardFailures
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'More than 5 % of the writes that a sends to other servers are not answered in time'
              action: 'Nothing is lost: it stores them itself, which costs more. Look which of the other servers has no processor time left.'
      - eval_time: 7m
        alertname: JoineryServersApart
        exp_alerts: []
      - eval_time: 15m
        alertname: JoineryServersApart
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'a cannot connect to 1 other servers on the same database'
              action: 'Edits still arrive, slower, but people do not see who else is present. Check that --peer-addr of each server can be reached from the others, and that all have the same --peer-secret.'
  # The receiver of a accepts nothing from the start on, that of b is down for ten minutes.
  - interval: 1m
    input_series:
      - series: 'joinery_webhook_wait_seconds{instance="a"}'
        values: '0+60x40'
      - series: 'joinery_webhook_wait_seconds{instance="b"}'
        values: '0+60x10 0x30'
      - series: 'joinery_webhooks_disabled{instance="a"}'
        values: '0x30 2x10'
      - series: 'joinery_webhooks_disabled{instance="b"}'
        values: '0x40'
    alert_rule_test:
      - eval_time: 14m
        alertname: JoineryWebhookWaits
        exp_alerts: []
      - eval_time: 30m
        alertname: JoineryWebhookWaits
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'An event waits on a for 30m 0s, because a webhook does not accept it'
              action: 'Nothing is lost. The console marks the tenant, and joinery webhooks refused shows what the receiver answers.'
      - eval_time: 30m
        alertname: JoineryWebhookDisabled
        exp_alerts: []
      - eval_time: 35m
        alertname: JoineryWebhookDisabled
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: '2 webhooks on a are disabled, because they responded with 410 or accepted nothing for days'
              action: 'The console marks the tenants. When a receiver works again, joinery webhooks replay sends what it has missed.'
  - interval: 1m
    input_series:
      - series: 'joinery_network_bytes_total{instance="a",direction="sent"}'
        values: '0+7000000000x20'
      - series: 'joinery_network_bytes_total{instance="b",direction="sent"}'
        values: '0+1000000x20'
    alert_rule_test:
      - eval_time: 5m
        alertname: JoineryTrafficHigh
        exp_alerts: []
      - eval_time: 15m
        alertname: JoineryTrafficHigh
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'a sends or receives more than 100 MB per second'
              action: 'This is 80 % of a gigabit link; adjust the threshold to yours. If joinery_session_bytes_total is much lower, the cause is files or the HTTP API.'
