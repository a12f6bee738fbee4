# promtool test rules deploy/nats/alerts.test.yml
# In each test, the agent a has the problem, and b does not.
rule_files:
  - alerts.yml
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: 'joinery_nats_kv_ready{instance="a"}'
        values: '0x30'
      - series: 'joinery_nats_kv_ready{instance="b"}'
        values: '0 1x29'
    alert_rule_test:
      - eval_time: 1m
        alertname: JoineryNatsAgentNotReady
        exp_alerts: []
      - eval_time: 25m
        alertname: JoineryNatsAgentNotReady
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: 'a cannot replicate its bucket'
              action: 'Run joinery nats-kv status or read the log: NATS is unreachable or full, or rejects the credentials.'
  - interval: 1m
    input_series:
      - series: 'joinery_nats_kv_ready{instance="a"}'
        values: '1 1 stale'
      - series: 'joinery_nats_kv_ready{instance="b"}'
        values: '1x30'
    alert_rule_test:
      - eval_time: 1m
        alertname: JoineryNatsAgentStopped
        exp_alerts: []
      - eval_time: 25m
        alertname: JoineryNatsAgentStopped
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: 'The agent at a has stopped'
              action: 'Read the end of its log, and restart it. Unless a standby has taken over, its site does not replicate.'
  - interval: 1m
    input_series:
      - series: 'joinery_nats_kv_peers_silent{instance="a"}'
        values: '1x30'
      - series: 'joinery_nats_kv_peers_silent{instance="b"}'
        values: '1 1 0x28'
    alert_rule_test:
      - eval_time: 1m
        alertname: JoineryNatsSiteSilent
        exp_alerts: []
      - eval_time: 25m
        alertname: JoineryNatsSiteSilent
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'a does not hear from the agent of another site'
              action: 'Run joinery nats-kv status to find the site, and check its agent and its leaf node connection.'
  - interval: 1m
    input_series:
      - series: 'joinery_nats_kv_peers_differing{instance="a"}'
        values: '1x30'
      - series: 'joinery_nats_kv_clock{instance="a"}'
        values: '7x30'
      - series: 'joinery_nats_kv_peers_differing{instance="b"}'
        values: '1x30'
      - series: 'joinery_nats_kv_clock{instance="b"}'
        values: '0+9x30'
    alert_rule_test:
      - eval_time: 1m
        alertname: JoineryNatsBucketsDiffer
        exp_alerts: []
      - eval_time: 25m
        alertname: JoineryNatsBucketsDiffer
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'The bucket of a differs from that of another site, although nobody writes'
              action: 'Run joinery nats-kv verify to list the keys, and look for refused writes in the logs of both agents.'
  - interval: 1m
    input_series:
      - series: 'joinery_nats_kv_pending{instance="a"}'
        values: '6000x30'
      - series: 'joinery_nats_kv_lag{instance="a"}'
        values: '6000x30'
      - series: 'joinery_nats_kv_pending{instance="b"}'
        values: '100x30'
      - series: 'joinery_nats_kv_lag{instance="b"}'
        values: '100x30'
    alert_rule_test:
      - eval_time: 1m
        alertname: JoineryNatsBacklog
        exp_alerts: []
      - eval_time: 25m
        alertname: JoineryNatsBacklog
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'a is more than 10,000 operations behind'
              action: 'Check the CPU of the agent and the link between the sites, or start all agents with --batch.'
  - interval: 1m
    input_series:
      - series: 'joinery_nats_kv_kept_total{instance="a"}'
        values: '0x30'
      - series: 'joinery_nats_kv_refused_total{instance="a"}'
        values: '0x20 1x9'
      - series: 'joinery_nats_kv_kept_total{instance="b"}'
        values: '3x30'
      - series: 'joinery_nats_kv_refused_total{instance="b"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 1m
        alertname: JoineryNatsWritesNotReplicated
        exp_alerts: []
      - eval_time: 25m
        alertname: JoineryNatsWritesNotReplicated
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'a could not publish or apply some writes'
              action: 'Its log names the keys. Give the bucket the same limits at all sites, and check the storage of NATS.'
  # A restarted agent has heard from no site yet. A standby never does.
  - interval: 1m
    input_series:
      - series: 'joinery_nats_kv_peers{instance="a"}'
        values: '0x30'
      - series: 'joinery_nats_kv_standby{instance="a"}'
        values: '0x30'
      - series: 'joinery_nats_kv_peers{instance="b"}'
        values: '0x30'
      - series: 'joinery_nats_kv_standby{instance="b"}'
        values: '1x30'
    alert_rule_test:
      - eval_time: 1m
        alertname: JoineryNatsSiteSilent
        exp_alerts: []
      - eval_time: 25m
        alertname: JoineryNatsSiteSilent
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'a does not hear from the agent of another site'
              action: 'Run joinery nats-kv status to find the site, and check its agent and its leaf node connection.'
