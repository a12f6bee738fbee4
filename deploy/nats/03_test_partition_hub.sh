#!/usr/bin/env bash
# Both sites write the same keys while the hub is down. Ten seconds after it is back at the latest, both are equal.
source "$(dirname "$0")/lib.sh"
COUNT=${COUNT:-1000}
stop hub
writes a "$COUNT" 300 | kv import - --nats-url "$A" 2>&1 &
writes b "$COUNT" 300 | kv import - --nats-url "$B" 2>&1 &
wait %1 %2
kv verify --a "$A" --b "$B" >/dev/null && fail "the sites were still connected"
start_server hub
until_true "the hub sees both sites" linked
writes a "$COUNT" 50 | kv import - --nats-url "$A" 2>&1 &
writes b "$COUNT" 50 | kv import - --nats-url "$B" 2>&1 &
wait %2 %3 2>/dev/null || true
WAIT=10 same
