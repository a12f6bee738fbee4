/** A steady load of replayed frames on a warm server, and then as many as it takes. */

const LIMIT_MS = 120_000
const BURST_EDITS = 50_000

const replayed = ({ name, warmSeconds, burst, ...clients }) => ({
  name,
  only: ['joinery-sqlite', 'hocuspocus'],
  metrics: {
    cpu: { unit: 'us/edit' },
    p50: { unit: 'ms' },
    p99: { unit: 'ms' },
    rss: { unit: 'MB' },
    start: { unit: 'ms' },
    ...(burst && { max: { unit: 'edits/s', more: true } }),
    'rss-http': { unit: 'MB' },
    compactions: { unit: 'count' },
  },
  async measure(pair, { quick }) {
    const effort = quick
      ? { warmSeconds: 1, seconds: 2, burst: burst && burst / 10 }
      : { warmSeconds, seconds: 15, burst }
    return {
      start: pair.startCpuMs,
      ...(await pair.load({ do: 'replay', rate: 500, ...clients, ...effort }, LIMIT_MS)),
    }
  },
})

const team = { work: 'text', groups: 1, warmSeconds: 12 }
/** Filling the logs of some documents adds about 7 s to this warm-up. */
const pairs = { work: 'keys', size: 2, warmSeconds: 4 }

export const replayedLoads = [
  replayed({ name: 'team', ...team, size: 20, burst: BURST_EDITS }),
  replayed({ name: 'team-10x', ...team, size: 200 }),
  replayed({ name: 'pairs', ...pairs, groups: 100, burst: BURST_EDITS }),
  replayed({ name: 'pairs-10x', ...pairs, groups: 1000 }),
]
