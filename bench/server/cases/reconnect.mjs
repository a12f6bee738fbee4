/** All clients come back at once after a restart of the server. */

const CLIENTS = { groups: 1000, size: 2, prefix: 'reconnect' }
const LIMIT_MS = 120_000

export const reconnect = {
  name: 'reconnect',
  only: ['joinery-sqlite', 'joinery-leveldb', 'joinery-postgres', 'hocuspocus'],
  metrics: {
    p50: { unit: 'ms' },
    p99: { unit: 'ms' },
    cpu: { unit: 'us/client' },
    'client-cpu': { unit: 'us/client' },
  },
  async measure(pair) {
    await pair.load({ do: 'connect', ...CLIENTS }, LIMIT_MS)
    await pair.load({ do: 'leave' }, LIMIT_MS)
    await pair.restartServer()
    return pair.load({ do: 'at-once', ...CLIENTS }, LIMIT_MS)
  },
}
