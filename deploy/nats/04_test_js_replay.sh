#!/usr/bin/env bash
# Site a writes while the agent of site b is down. JetStream stores the operations, and the agent applies them when it is back.
source "$(dirname "$0")/lib.sh"
COUNT=${COUNT:-10000}
waiting() { kv status --nats-url "$B" | sed -n 's/.*Unprocessed Messages: //p'; }
at_least() { [ "$(waiting)" -ge "$1" ]; }
none() { [ "$(waiting)" = 0 ]; }
server_counts_none() {
  counts=$(curl -fs "http://127.0.0.1:$B_MONITOR/jsz?consumers=true" | node -e '
    const { account_details: [{ stream_detail: all }] } = JSON.parse(require("fs").readFileSync(0))
    const { consumer_detail: consumers } = all.find(({ name }) => name === "REPKVOPS")
    const { num_pending, num_ack_pending } = consumers.find(({ name }) => name === "syncd-site-b")
    console.log(`num_pending ${num_pending}, num_ack_pending ${num_ack_pending}`)')
  [ "$counts" = "num_pending 0, num_ack_pending 0" ]
}

stop agent-b
awk -v count="$COUNT" 'BEGIN { for (i = 0; i < count; i++) printf "{\"key\":\"replay.%d\",\"value\":\"%d\"}\n", i, i }' |
  kv import - --nats-url "$A" 2>&1
until_true "$COUNT operations wait at site b" at_least "$COUNT"
echo "while the agent is down, Unprocessed Messages: $(waiting)"
start_agent b "$B"
until_true "the agent has applied them" none
echo "Unprocessed Messages: $(waiting)"
until_true "the server reports none either" server_counts_none
echo "the server reports: $counts"
same
