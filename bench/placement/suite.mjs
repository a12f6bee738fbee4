/** The suite `placement`: the load on a node with three copies and with full replication. See README.md. */
import { Layout } from '../../packages/sync/dist/replication/placement/layout.js'
import { runRows } from '../lib/rows.mjs'
import { compression } from '../replication/cluster.mjs'
import { Stage } from './stage.mjs'
import { tombstones } from './tombstones.mjs'

const COPIES = 3
const LETTERS = 1_000
const JOINS = 3

const row = (metric, value, unit, more) => ({ metric, value, unit, runs: 1, ...more })
const total = (items, field) => items.reduce((sum, item) => sum + item[field], 0)

/** Returns the traffic of a minute, once anti-entropy has slowed down. */
function idleTraffic(stage) {
  stage.run(60_000)
  return stage.traffic(() => stage.run(60_000))
}

function load(nodes, documents, copies) {
  const stage = new Stage(nodes, copies, compression)
  const created = stage.traffic(() => stage.write(documents, LETTERS))
  const edited = stage.traffic(() => stage.write(documents, 10))
  const idle = idleTraffic(stage)
  const disks = stage.disks()
  return [
    row('documents', total(disks, 'documents') / nodes, 'per node'),
    row('fullest', Math.max(...disks.map((disk) => disk.documents)), 'documents'),
    row('emptiest', Math.min(...disks.map((disk) => disk.documents)), 'documents'),
    row('memory', stage.stop() / nodes / 1e6, 'MB per node'),
    row('creating', created.bytes / nodes / 1e3, 'kB sent per node'),
    row('editing', edited.bytes / nodes / 1e3, 'kB sent per node'),
    row('idle', idle.bytes / nodes / idle.seconds, 'bytes per node and second'),
    row('idle messages', idle.messages / nodes / idle.seconds, 'per node and second'),
  ].map((each) => ({ ...each, subject: copies ? `${copies} copies` : 'full replication' }))
}

/** Adds a node to each region in turn. A share is an equal part of all copies. Nothing is compressed. */
function join(nodes, documents) {
  const stage = new Stage(nodes, COPIES)
  stage.write(documents, LETTERS)
  return Array.from({ length: JOINS }, () => {
    const idle = idleTraffic(stage)
    stage.dropped = 0
    const { bytes, seconds } = stage.traffic(() => stage.join())
    const sent = bytes - (idle.bytes / idle.seconds) * seconds
    const disks = stage.disks()
    const share = (field) => total(disks, field) / disks.length
    return [
      row('owns', disks.at(-1).documents / share('documents'), 'shares'),
      row('moved', stage.dropped / share('documents'), 'shares of documents', { atMost: 1.5 }),
      row('sent', sent / share('bytes'), 'shares of bytes', { atMost: 1.5 }),
      row('traffic', sent / 1e3, 'kB'),
      row('time', seconds, 's'),
    ].map((each) => ({ ...each, subject: `node ${disks.length}` }))
  }).flat()
}

/** The memory for each further document of a node whose cache is full. */
function index(documents) {
  const [less, more] = [documents, 2 * documents].map((count) => {
    const stage = new Stage(1, COPIES)
    stage.write(count, 10)
    return stage.stop()
  })
  return [row('memory', (more - less) / documents, 'bytes per stored document')]
}

/** The CPU time to compute all owners, which each node spends when it starts and when the placement changes. */
function layout(nodeCount, ruleCount) {
  const names = Array.from({ length: nodeCount }, (_, i) => `node-${i}`).sort()
  const nodes = names.map((node, i) => ({ node, region: `r${i % 3}`, isRetired: false }))
  const rules = Array.from({ length: ruleCount }, (_, i) => ({ pattern: `${i}/*`, copies: COPIES }))
  const before = process.cpuUsage()
  const { shards } = new Layout({ rules, removed: [], nodes }, '')
  const { user, system } = process.cpuUsage(before)
  const owned = new Map()
  for (const node of shards.flatMap(({ owners }) => owners)) owned.set(node, (owned.get(node) ?? 0) + 1)
  return [row('time', (user + system) / 1e3, 'ms'), row('fullest', Math.max(...owned.values()), 'shards')]
}

const cases = [
  ...[12, 48].flatMap((nodes) => [
    {
      name: `load.${nodes}`,
      run: (quick) => [COPIES, undefined].flatMap((copies) => load(nodes, quick ? 200 : 1_000, copies)),
    },
    { name: `join.${nodes}`, run: (quick) => join(nodes, quick ? 1_000 : 5_000) },
  ]),
  { name: 'join.empty', run: () => join(48, 0).filter(({ metric }) => metric === 'traffic') },
  { name: 'layout', run: () => layout(1_000, 32) },
  { name: 'index', run: (quick) => index(quick ? 2_000 : 10_000) },
  {
    name: 'tombstones',
    run: async (quick) =>
      (await tombstones(quick ? 50_000 : 1_000_000)).map(([subject, ...figure]) => row(...figure, { subject })),
  },
]

export function run(options) {
  return runRows('placement', cases, options)
}
