# Prometheus alerts for NATS KV agents. Tested by `packages/nats-kv/test/alerts.processes.test.ts` with promtool.
groups:
  - name: joinery-nats-kv
    rules:
      - alert: JoineryNatsAgentNotReady
        expr: joinery_nats_kv_ready == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} cannot replicate its bucket'
          action: 'Run joinery nats-kv status or read the log: NATS is unreachable or full, or rejects the credentials.'
      - alert: JoineryNatsAgentStopped
        expr: max_over_time(joinery_nats_kv_ready[1d]) unless joinery_nats_kv_ready
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'The agent at {{ $labels.instance }} has stopped'
          action: 'Read the end of its log, and restart it. Unless a standby has taken over, its site does not replicate.'
      - alert: JoineryNatsSiteSilent
        expr: joinery_nats_kv_peers_silent > 0 or joinery_nats_kv_peers + joinery_nats_kv_standby == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} does not hear from the agent of another site'
          action: 'Run joinery nats-kv status to find the site, and check its agent and its leaf node connection.'
      - alert: JoineryNatsBucketsDiffer
        expr: joinery_nats_kv_peers_differing > 0 and changes(joinery_nats_kv_clock[10m]) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The bucket of {{ $labels.instance }} differs from that of another site, although nobody writes'
          action: 'Run joinery nats-kv verify to list the keys, and look for refused writes in the logs of both agents.'
      - alert: JoineryNatsBacklog
        expr: joinery_nats_kv_pending + joinery_nats_kv_lag > 10000
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} is more than 10,000 operations behind'
          action: 'Check the CPU of the agent and the link between the sites, or start all agents with --batch.'
      - alert: JoineryNatsWritesNotReplicated
        expr: increase(joinery_nats_kv_kept_total[15m]) + increase(joinery_nats_kv_refused_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} could not publish or apply some writes'
          action: 'Its log names the keys. Give the bucket the same limits at all sites, and check the storage of NATS.'
