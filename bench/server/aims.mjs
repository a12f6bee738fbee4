/**
 * What rows are to reach: `atMost` or `atLeast`, in the unit of the metric. The aims of the soak and the steady loads
 * are for SQLite, and the others for each durable store. An overload is twice the maximum: 40 % of it is 80 % of that.
 */
const durable = [
  { case: 'fanout', metric: 'ratio:max', atLeast: 2 },
  { case: 'fanout', metric: 'ratio:p99', atMost: 1 },
  { case: 'fanout', metric: 'overload-delivered', atLeast: 40 },
  { case: 'fanout', metric: 'overload-recovery', atMost: 2_000 },
  { case: 'spread', metric: 'ratio:max', atLeast: 2 },
  { case: 'spread', metric: 'overload-delivered', atLeast: 40 },
  { case: 'spread', metric: 'overload-recovery', atMost: 2_000 },
  { case: 'join', metric: 'warm', atMost: 100 },
  { case: 'join', metric: 'restart', atMost: 300 },
  { case: 'memory', metric: 'rss-connection', atMost: 40 },
  { case: 'memory', metric: 'left-to-idle', atMost: 1.3 },
  { case: 'memory', metric: 'heap-left', atMost: 2_000 },
]
const DURABLE = ['joinery-sqlite', 'joinery-leveldb', 'joinery-postgres']

const aims = [
  ...durable.flatMap((aim) => DURABLE.map((subject) => ({ ...aim, subject }))),
  ...['team', 'team-10x', 'pairs', 'pairs-10x'].flatMap((name) =>
    Object.entries({ cpu: 1.2, p50: 2.5, p99: 4, rss: 1.5, start: 2.2 }).map(([metric, atMost]) => ({
      case: name,
      metric: `ratio:${metric}`,
      subject: 'joinery-sqlite',
      atMost,
    })),
  ),
  { case: 'soak', metric: 'heap-slope', subject: 'joinery-sqlite', atMost: 0.3 },
  { case: 'soak', metric: 'rss-slope', subject: 'joinery-sqlite', atMost: 0.3 },
]

/** One entry per aim whose case was measured. */
export function reachedAims({ cases }) {
  return aims.flatMap((aim) => {
    const rows = cases[aim.case]?.rows ?? []
    const row = rows.find(({ subject, metric }) => subject === aim.subject && metric === aim.metric)
    if (row === undefined) return []
    const { atMost = Number.POSITIVE_INFINITY, atLeast = Number.NEGATIVE_INFINITY } = aim
    return [{ ...aim, row, passes: row.value !== null && row.value <= atMost && row.value >= atLeast }]
  })
}
