# promtool test rules deploy/node/alerts.test.yml
# In each test, node a has the problem and node b does not.
rule_files:
  - alerts.yml
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: 'joinery_node_partition_seconds{instance="a"}'
        values: '0+60x10'
      - series: 'joinery_node_partition_seconds{instance="b"}'
        values: '0+60x4 0x6'
    alert_rule_test:
      - eval_time: 4m
        alertname: JoineryNodePartitioned
        exp_alerts: []
      - eval_time: 7m
        alertname: JoineryNodePartitioned
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'a has not reached a member for more than five minutes'
              action: 'Find the dead members in the status of the node. Start them, or repair the network to them.'
  - interval: 1m
    input_series:
      - series: 'joinery_node_convergence_seconds_bucket{instance="a",le="10"}'
        values: '0+80x20'
      - series: 'joinery_node_convergence_seconds_bucket{instance="b",le="10"}'
        values: '0+99x20'
      - series: 'joinery_node_convergence_seconds_bucket{instance="a",le="60"}'
        values: '0+100x20'
      - series: 'joinery_node_convergence_seconds_bucket{instance="b",le="60"}'
        values: '0+100x20'
      - series: 'joinery_node_convergence_seconds_bucket{instance="a",le="+Inf"}'
        values: '0+100x20'
      - series: 'joinery_node_convergence_seconds_bucket{instance="b",le="+Inf"}'
        values: '0+100x20'
    alert_rule_test:
      - eval_time: 5m
        alertname: JoineryNodeConvergenceSlow
        exp_alerts: []
      - eval_time: 15m
        alertname: JoineryNodeConvergenceSlow
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'Changes take more than ten seconds to reach a'
              action: 'Unless the node is catching up, check its network and CPU, and the clocks of all nodes.'
  - interval: 1m
    input_series:
      - series: 'joinery_node_comparisons_total{instance="a",outcome="answered"}'
        values: '0+5x20'
      - series: 'joinery_node_comparisons_total{instance="b",outcome="answered"}'
        values: '0+40x20'
      - series: 'joinery_node_comparisons_total{instance="a",outcome="failed"}'
        values: '0+55x20'
      - series: 'joinery_node_comparisons_total{instance="b",outcome="failed"}'
        values: '0+20x20'
    alert_rule_test:
      - eval_time: 5m
        alertname: JoineryNodeSyncFails
        exp_alerts: []
      - eval_time: 15m
        alertname: JoineryNodeSyncFails
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'Peers answer fewer than 20 % of the comparisons of a'
              action: 'Missed changes are repaired late. Look for refused connections in the log, and for overloaded peers.'
  - interval: 1m
    input_series:
      - series: 'joinery_node_shards_under_replicated{instance="a",rule="eu/*"}'
        values: '3x30'
      - series: 'joinery_node_shards_under_replicated{instance="a",rule="us/*"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: JoineryNodeShardsUnderReplicated
        exp_alerts:
          - exp_labels: { severity: warning, instance: a, rule: 'eu/*' }
            exp_annotations:
              summary: 'Shards of eu/* have too few copies, as seen from a'
              action: 'Start the owners that are down, retire lost ones with joinery node retire, or add nodes.'
  - interval: 1m
    input_series:
      - series: 'joinery_node_shards_unavailable{instance="a",rule="eu/*"}'
        values: '3x30'
      - series: 'joinery_node_shards_unavailable{instance="b",rule="eu/*"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: JoineryNodeShardsUnavailable
        exp_alerts:
          - exp_labels: { severity: critical, instance: a, rule: 'eu/*' }
            exp_annotations:
              summary: 'a reaches no owner of some shards of eu/*'
              action: 'Reads and writes of these documents fail. Start an owner, or repair the network to it.'
  - interval: 1m
    input_series:
      - series: 'joinery_node_handover_remaining_documents{instance="a"}'
        values: '50x30'
      - series: 'joinery_node_handover_remaining_documents{instance="b"}'
        values: '50-1x30'
      - series: 'joinery_node_handover_remaining_documents{instance="c"}'
        values: '50x30'
      - series: 'joinery_node_handover_copied_documents{instance="c"}'
        values: '0+1x30'
    alert_rule_test:
      - eval_time: 20m
        alertname: JoineryNodeHandoverStalled
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'The handover of a makes no progress'
              action: 'joinery node status names the new owners. Check that they are running and have disk space.'
  - interval: 1m
    input_series:
      - series: 'joinery_node_roster_nodes_down{instance="a"}'
        values: '1x90'
      - series: 'joinery_node_roster_nodes_down{instance="b"}'
        values: '0x90'
    alert_rule_test:
      - eval_time: 80m
        alertname: JoineryNodeDown
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'a has not reached some nodes of its roster for an hour'
              action: 'The roster command names them. Start them, or forget those that will not return.'
  - interval: 1m
    input_series:
      - series: 'joinery_node_unsynced{instance="a"}'
        values: '1x90'
      - series: 'joinery_node_unsynced{instance="b"}'
        values: '0x90'
    alert_rule_test:
      - eval_time: 80m
        alertname: JoineryNodeUnsynced
        exp_alerts:
          - exp_labels: { severity: warning, instance: a }
            exp_annotations:
              summary: 'a has not caught up with its cluster'
              action: 'It refuses requests, or its responses may be outdated. Check that it can reach the other owners of its data.'
  - interval: 1m
    input_series:
      - series: 'joinery_node_shards_lost{instance="a"}'
        values: '1x90'
      - series: 'joinery_node_shards_lost{instance="b"}'
        values: '0x90'
    alert_rule_test:
      - eval_time: 80m
        alertname: JoineryNodeShardsLost
        exp_alerts:
          - exp_labels: { severity: critical, instance: a }
            exp_annotations:
              summary: 'a reports shards whose only copy is lost'
              action: 'joinery node roster names the node. Restore its store, or run joinery node accept-loss there.'
