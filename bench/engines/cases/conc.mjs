/**
 * Authors who write into one text at the same time, as recorded: each has a replica, makes a transaction at the version
 * at which it was made, and receives the updates of the others when the recording says so.
 *   stream  all of this, with the texts read at the end
 * Engines may order concurrent insertions in different ways: only ours must end as the recording does, the others must
 * converge, and their text must be about as long.
 */
import { expectEqual } from '../bench.mjs'
import { concurrentTrace, isRecorded } from '../traces.mjs'

const NAMES = ['clownschool', 'friendsforever']
/**
 * Positions of later edits fall elsewhere when insertions are ordered otherwise; a deletion then takes another
 * character.
 */
const LENGTH_TOLERANCE = 0.01

/**
 * What each author receives before each transaction, as indices of transactions in causal order, and after the last
 * one.
 * @returns {{ before: number[][], after: number[][] }}
 */
function deliveriesOf({ txns, numAgents }) {
  const known = Array.from({ length: numAgents }, () => new Uint8Array(txns.length))
  const before = txns.map(({ parents, agent }, i) => {
    const found = []
    const open = [...parents]
    while (open.length > 0) {
      const next = open.pop()
      if (known[agent][next] === 1) continue
      known[agent][next] = 1
      found.push(next)
      open.push(...txns[next].parents)
    }
    known[agent][i] = 1
    return found.sort((a, b) => a - b)
  })
  const after = known.map((has) => txns.flatMap((_, i) => (has[i] === 1 ? [] : [i])))
  return { before, after }
}

function perform(replica, patches) {
  for (const [position, deletions, insertion] of patches) {
    if (deletions > 0) replica.remove(position, deletions)
    if (insertion !== '') replica.insert(position, insertion)
  }
}

function replay(replicas, { txns, before, after }) {
  const updates = new Array(txns.length)
  const deliver = (replica, indices) => {
    // A transaction that deleted nothing and inserted nothing has no update.
    for (const i of indices) if (updates[i] !== undefined) replica.apply(updates[i])
  }
  txns.forEach(({ agent, patches }, i) => {
    const replica = replicas[agent]
    deliver(replica, before[i])
    updates[i] = replica.change(() => perform(replica, patches))
  })
  replicas.forEach((replica, agent) => {
    deliver(replica, after[agent])
  })
  return replicas.map((replica) => replica.read())
}

function checkEnd(peer, texts, expected) {
  for (const text of texts) expectEqual(text, texts[0], 'text of the other author')
  if (peer.name === 'joinery') return expectEqual(texts[0], expected, 'text')
  const off = Math.abs(texts[0].length - expected.length) / expected.length
  if (off > LENGTH_TOLERANCE) throw new Error(`${texts[0].length} units instead of about ${expected.length}`)
}

function round(bench, trace) {
  const replicas = Array.from({ length: trace.numAgents }, (_, i) => bench.open('text', i))
  bench.time('stream', {
    run: () => replay(replicas, trace),
    check: (texts) => checkEnd(bench.peer, texts, trace.endContent),
  })
}

function prepare(name) {
  const trace = concurrentTrace(name)
  return { ...trace, ...deliveriesOf(trace) }
}

export const concCases = NAMES.filter(isRecorded).map((name) => ({
  name: `conc:${name}`,
  kind: 'text',
  quick: true,
  metrics: { stream: 'ms' },
  limitMs: 30_000,
  prepare: () => prepare(name),
  round,
}))
