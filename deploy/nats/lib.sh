# Functions that the scripts share. The variables below change ports and paths.
set -euo pipefail
HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
ROOT=$(cd "$HERE/../.." && pwd)

RUN=${RUN:-$HERE/.run}
HUB_PORT=${HUB_PORT:-4333} HUB_MONITOR=${HUB_MONITOR:-8333} HUB_LEAFS=${HUB_LEAFS:-7422}
A_PORT=${A_PORT:-4222} A_MONITOR=${A_MONITOR:-8222}
B_PORT=${B_PORT:-5222} B_MONITOR=${B_MONITOR:-8223}

A=nats://127.0.0.1:$A_PORT
B=nats://127.0.0.1:$B_PORT
BUCKET=${BUCKET:-config}

if [ -n "${JOINERY_NATS_SERVER:-}" ]; then NATS_SERVER=$JOINERY_NATS_SERVER
elif [ -x "$ROOT/.joinery-tools/usr/sbin/nats-server" ]; then NATS_SERVER=$ROOT/.joinery-tools/usr/sbin/nats-server
else NATS_SERVER=nats-server; fi

kv() { node "$ROOT/lib/cli/bin/joinery.js" nats-kv "$@" --bucket "$BUCKET"; }

fail() { echo "FAILED: $*" >&2; exit 1; }

# until_true WHAT COMMAND...: waits until a command succeeds, for WAIT seconds or a minute.
until_true() {
  local end=$((SECONDS + ${WAIT:-60})) what=$1; shift
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || fail "timeout while waiting until $what"
    sleep 0.1
  done
}

# field NAME: a field of the JSON on the standard input, such as agent.clock.
field() { node -e 'const { argv: [, path] } = process; let at = JSON.parse(require("fs").readFileSync(0)); for (const name of path.split(".")) at = at?.[name]; console.log(at)' "$1"; }

start_server() { # NAME
  local name=$1
  sed -e "s/:4333$/:$HUB_PORT/; s/:8333$/:$HUB_MONITOR/; s/:7422/:$HUB_LEAFS/" \
    -e "s/:4222$/:$A_PORT/; s/:8222$/:$A_MONITOR/; s/:5222$/:$B_PORT/; s/:8223$/:$B_MONITOR/" "$HERE/$name.conf" >"$RUN/$name.conf"
  (cd "$RUN" && exec "$NATS_SERVER" -c "$name.conf" >>"$name.log" 2>&1) &
  echo $! >"$RUN/$name.pid"
}

start_agent() { # SITE URL
  local site=$1 url=$2
  (exec node "$ROOT/packages/cli/bin/nats-kv-syncd.js" --nats-url "$url" --bucket "$BUCKET" --node-id "site-$site" \
    --peer-domains a,b --announce-on-start=true --announce-on-reconnect=true --reconcile-every=5m \
    --log-format=json >>"$RUN/agent-$site.log" 2>&1) &
  echo $! >"$RUN/agent-$site.pid"
  until_true "the agent of site $site is running" is_served "$url"
}

is_served() { kv status --json --nats-url "$1" | grep -q '"agent":{'; }

# stop NAME...: stops processes by their pid files, and waits until they have ended.
stop() {
  local name pid
  for name in "$@"; do
    [ -f "$RUN/$name.pid" ] || continue
    pid=$(cat "$RUN/$name.pid")
    rm -f "$RUN/$name.pid"
    kill "$pid" 2>/dev/null || continue
    while kill -0 "$pid" 2>/dev/null; do sleep 0.05; done
  done
}

healthy() { curl -fs "http://127.0.0.1:$1/healthz" | grep -q ok; }
linked() { [ "$(curl -fs "http://127.0.0.1:$HUB_MONITOR/leafz" | field leafnodes)" = 2 ]; }

# same: waits until both sites have the same keys, values and timestamps, and prints the result of verify.
same() {
  until_true "both sites are equal" kv verify --a "$A" --b "$B"
  kv verify --a "$A" --b "$B"
}

# writes SITE COUNT KEYS: COUNT random writes to KEYS keys, one per line; a quarter of them are deletions.
writes() {
  awk -v site="$1" -v count="$2" -v keys="$3" 'BEGIN {
    srand(length(site) + count); for (i = 0; i < count; i++) {
      key = sprintf("shared.%d", int(rand() * keys))
      if (rand() < 0.25) printf "{\"key\":\"%s\",\"value\":null}\n", key
      else printf "{\"key\":\"%s\",\"value\":\"%s %d\"}\n", key, site, i
    } }'
}
