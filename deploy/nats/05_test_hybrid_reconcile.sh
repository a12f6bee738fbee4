#!/usr/bin/env bash
# Users write while no agent is running at their site. When it starts again, it publishes the new value, the deletion and the new key.
source "$(dirname "$0")/lib.sh"
kv put hybrid.changed before --nats-url "$A"
kv put hybrid.deleted before --nats-url "$A"
same >/dev/null
stop agent-a
kv put hybrid.changed after --nats-url "$A"
kv del hybrid.deleted --nats-url "$A"
kv put hybrid.added new --nats-url "$A"
start_agent a "$A"
same
[ "$(kv get hybrid.changed --nats-url "$B")" = after ] || fail "site b has the old value"
[ "$(kv get hybrid.added --nats-url "$B")" = new ] || fail "site b lacks the new key"
kv get hybrid.deleted --nats-url "$B" && fail "site b still has the deleted key"
echo "site b has the writes that were made while no agent was running"
