/** Edits that others see: one document with many clients, and many documents with two. */

const metrics = {
  p50: { unit: 'ms' },
  p99: { unit: 'ms' },
  delivered: { unit: '%', more: true },
  cpu: { unit: 'us/edit' },
  'client-cpu': { unit: 'us/edit' },
  max: { unit: 'edits/s', more: true },
  'cpu-max': { unit: 'us/edit' },
  'load-max': { unit: '%', about: true },
  'overload-delivered': { unit: '%', more: true },
  'overload-recovery': { unit: 'ms' },
}

const LIMIT_MS = 240_000

const loadCase = ({ name, rate, ...clients }) => ({
  name,
  metrics,
  measure: (pair, { quick }) =>
    pair.load(
      { do: 'load', ...clients, fixed: { rate, seconds: quick ? 3 : 8 }, rampSeconds: quick ? 1.5 : 3 },
      LIMIT_MS,
    ),
})

/** A load that every server carries, at which CPU times can be compared even on a busy machine. */
const fixedCase = ({ name, only, rate, ...clients }) => ({
  name,
  only,
  metrics: {
    cpu: { unit: 'us/edit' },
    'client-cpu': { unit: 'us/edit' },
    p50: { unit: 'ms' },
    p99: { unit: 'ms' },
    delivered: { unit: '%', more: true },
    rss: { unit: 'MB' },
    'cpu-warm': { unit: 'us/edit' },
    'p50-warm': { unit: 'ms' },
    'p99-warm': { unit: 'ms' },
  },
  measure: (pair, { quick }) =>
    pair.load({ do: 'fixed', ...clients, fixed: { rate, seconds: 8 }, repeatsWarm: !quick }, LIMIT_MS),
})

const only = ['joinery-sqlite', 'hocuspocus']

export const steadyLoads = [
  fixedCase({ name: 'equal', groups: 1, size: 50, muted: 47, rate: 1000 }),
  fixedCase({ name: 'team', only, groups: 1, size: 20, muted: 17, rate: 500 }),
  fixedCase({ name: 'team-10x', only, groups: 1, size: 200, muted: 197, rate: 500 }),
  fixedCase({ name: 'pairs', only, groups: 100, size: 2, rate: 500 }),
  fixedCase({ name: 'pairs-10x', only, groups: 1000, size: 2, rate: 500 }),
]
export const fanout = loadCase({ name: 'fanout', groups: 1, size: 50, muted: 47, rate: 100 })
export const spread = loadCase({ name: 'spread', groups: 200, size: 2, muted: 0, rate: 400 })
