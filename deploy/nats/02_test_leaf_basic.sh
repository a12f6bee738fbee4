#!/usr/bin/env bash
# A put and a deletion at site a arrive at site b. Each is written once, and nothing is written back to site a.
source "$(dirname "$0")/lib.sh"
# Agents may publish an operation again to detect other agents, which writes nothing.
written() { kv status --json --nats-url "$1" | field agent.operations.applied; }
is() { [ "$(kv get "$2" --nats-url "$1")" = "$3" ]; }
gone() { ! kv get "$2" --nats-url "$1"; }

before_a=$(written "$A") before_b=$(written "$B")
kv put basic.color red --nats-url "$A"
until_true "b has the value" is "$B" basic.color red
kv del basic.color --nats-url "$A"
until_true "b has the deletion" gone "$B" basic.color
same
at_b=$(($(written "$B") - before_b)) at_a=$(($(written "$A") - before_a))
[ "$at_b" = 2 ] || fail "two writes at site a were written $at_b times at site b"
[ "$at_a" = 0 ] || fail "$at_a operations were written back at site a"
