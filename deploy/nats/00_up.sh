#!/usr/bin/env bash
# Starts the hub and two sites, and waits until they are connected.
source "$(dirname "$0")/lib.sh"
command -v "$NATS_SERVER" >/dev/null || fail "nats-server is missing: install it, or set JOINERY_NATS_SERVER to its path"
mkdir -p "$RUN"
for name in hub site-a site-b; do start_server $name; done
for port in $HUB_MONITOR $A_MONITOR $B_MONITOR; do until_true "port $port answers" healthy "$port"; done
until_true "the hub sees both sites" linked
echo "up: hub, site a at $A, site b at $B ($("$NATS_SERVER" --version))"
