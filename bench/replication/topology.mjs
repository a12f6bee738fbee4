/** Three regions, with peers chosen by hash and chance ("hashed") or by measured links ("measured"). */
import { seededRandom } from '@joinery/testing'
import { Cluster, edits } from './cluster.mjs'

const NODES = 24
const WARM_UP_MS = 300_000
/** One-way delays between regions, roughly those of Europe, America and Asia. Node i is in region i % 3. */
const DELAYS_MS = [
  [1, 40, 110],
  [40, 1, 75],
  [110, 75, 1],
]

const link = (ms, loss = 0) => ({ loss, delayMs: { min: ms, max: Math.ceil(1.2 * ms) } })
const distance = (a, b) => DELAYS_MS[a % 3][b % 3]
const isAcross = (a, b) => a % 3 !== b % 3

/** Each network is a title, and a function from a source of randomness to `linkOf`. */
const networks = {
  uplinks: [
    'a random third of the nodes have an uplink that adds 100 ms and loses 10 %',
    (random) => {
      const isPoor = Array.from({ length: NODES }, () => random.below(3) === 0)
      return (a, b) => {
        const poor = isAcross(a, b) ? isPoor[a] + isPoor[b] : 0
        return link(distance(a, b) + 100 * poor, 1 - 0.9 ** poor)
      }
    },
  ],
  detour: [
    'the longest link takes 250 ms and loses 10 %',
    () => (a, b) => (distance(a, b) === 110 ? link(250, 0.1) : link(distance(a, b))),
  ],
  distance: ['40, 75 and 110 ms apart, with no better path to find', () => (a, b) => link(distance(a, b))],
  equal: ['all links take 20 to 120 ms (control)', () => () => ({})],
  'equal-loss': ['all links take 20 to 120 ms and lose 30 % (control)', () => () => ({ loss: 0.3 })],
}

/** Lets each node write once, two seconds apart. Returns the time and traffic of each update. */
function updatesIn(cluster) {
  cluster.run(WARM_UP_MS)
  return cluster.engines.map((_, author) => {
    const beganMs = cluster.schedule.nowMs
    const waiting = new Set(cluster.engines.keys())
    waiting.delete(author)
    const update = { ms: 0, bytes: 0, across: 0 }
    cluster.observe = (index, { type, to, bytes }) => {
      if (type === 'changed' && waiting.delete(index)) update.ms = cluster.schedule.nowMs - beganMs
      if (type !== 'send') return
      update.bytes += bytes.length
      if (isAcross(index, Number(to.slice(1)))) update.across += bytes.length
    }
    cluster.edit(author, 'd', edits.add(`${author}`))
    for (let round = 0; waiting.size > 0; round += 1) {
      if (round === 60) throw new Error(`an update did not reach ${waiting.size} nodes`)
      cluster.run(2_000)
    }
    return update
  })
}

function rowsOf(name, updates) {
  const runs = updates.length
  const times = updates.map(({ ms }) => ms).sort((a, b) => a - b)
  const mean = (key) => updates.reduce((sum, update) => sum + update[key], 0) / runs
  return [
    { metric: `${name}-median`, value: times[runs >> 1], unit: 'ms', runs },
    { metric: `${name}-p95`, value: times[Math.ceil(0.95 * runs) - 1], unit: 'ms', runs },
    { metric: `${name}-traffic`, value: mean('bytes'), unit: 'bytes', runs },
    { metric: `${name}-between-regions`, value: mean('across'), unit: 'bytes', runs },
  ]
}

export const topologyCases = Object.entries(networks).map(([name, [title, linksOf]]) => ({
  name: `topology.${name}`,
  title: `Time and traffic until ${NODES} nodes in three regions have an update: ${title}`,
  run(quick) {
    const seeds = Array.from({ length: quick ? 3 : 10 }, (_, i) => i + 1)
    return [false, true].flatMap((measureLinks) => {
      const updates = seeds.flatMap((seed) =>
        updatesIn(new Cluster({ nodes: NODES, seed, measureLinks, linkOf: linksOf(seededRandom(seed)) })),
      )
      return rowsOf(measureLinks ? 'measured' : 'hashed', updates)
    })
  },
}))
