# Prometheus alerts for joinery node, cluster and catalog.
groups:
  - name: joinery-node
    rules:
      - alert: JoineryNodePartitioned
        expr: >-
          joinery_node_partition_seconds > 300
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has not reached a member for more than five minutes'
          action: 'Find the dead members in the status of the node. Start them, or repair the network to them.'
      - alert: JoineryNodeConvergenceSlow
        expr: >-
          histogram_quantile(0.95, rate(joinery_node_convergence_seconds_bucket[5m])) > 10
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Changes take more than ten seconds to reach {{ $labels.instance }}'
          action: 'Unless the node is catching up, check its network and CPU, and the clocks of all nodes.'
      - alert: JoineryNodeSyncFails
        expr: >-
          sum without (outcome) (rate(joinery_node_comparisons_total{outcome="answered"}[5m]))
          / sum without (outcome) (rate(joinery_node_comparisons_total[5m])) < 0.2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Peers answer fewer than 20 % of the comparisons of {{ $labels.instance }}'
          action: 'Missed changes are repaired late. Look for refused connections in the log, and for overloaded peers.'
      - alert: JoineryNodeShardsUnderReplicated
        expr: >-
          joinery_node_shards_under_replicated > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Shards of {{ $labels.rule }} have too few copies, as seen from {{ $labels.instance }}'
          action: 'Start the owners that are down, retire lost ones with joinery node retire, or add nodes.'
      - alert: JoineryNodeShardsUnavailable
        expr: >-
          joinery_node_shards_unavailable > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} reaches no owner of some shards of {{ $labels.rule }}'
          action: 'Reads and writes of these documents fail. Start an owner, or repair the network to it.'
      - alert: JoineryNodeHandoverStalled
        expr: >-
          joinery_node_handover_remaining_documents > 0 and changes(joinery_node_handover_remaining_documents[5m]) == 0
          unless changes(joinery_node_handover_copied_documents[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The handover of {{ $labels.instance }} makes no progress'
          action: 'joinery node status names the new owners. Check that they are running and have disk space.'
      - alert: JoineryNodeDown
        expr: >-
          joinery_node_roster_nodes_down > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has not reached some nodes of its roster for an hour'
          action: 'The roster command names them. Start them, or forget those that will not return.'
      - alert: JoineryNodeUnsynced
        expr: >-
          joinery_node_unsynced > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} has not caught up with its cluster'
          action: 'It refuses requests, or its responses may be outdated. Check that it can reach the other owners of its data.'
      - alert: JoineryNodeShardsLost
        expr: >-
          joinery_node_shards_lost > 0
        labels:
          severity: critical
        annotations:
          summary: '{{ $labels.instance }} reports shards whose only copy is lost'
          action: 'joinery node roster names the node. Restore its store, or run joinery node accept-loss there.'
