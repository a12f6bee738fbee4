/**
 * The suite `history`: what it costs a document to keep its past, and to be able to undo, and what looking back costs
 * then. A recorded writing of a text, a transaction per edit (see `engines/traces.mjs`).
 */
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { memoryOf } from '../engines/memory.mjs'
import { edit, sequentialTrace } from '../engines/traces.mjs'
import { plain } from '../lib/format.mjs'
import { summarize } from '../lib/statistics.mjs'

setFlagsFromString('--expose-gc')
globalThis.gc ??= runInNewContext('gc')

const HOME = new URL('../../packages/core/dist/', import.meta.url)
const { Doc, defineSchema, text } = await import(new URL('index.js', HOME).href)
const { newActor } = await import(new URL('system.js', HOME).href)

const schema = defineSchema({ field: text() })
const TRACE = 'automerge-paper'
/** Changes that `diff` tells apart, and steps that are undone. */
const RECENT = 1000

/** What a document is asked to keep. */
const ways = {
  plain: { options: {}, undo: false },
  history: { options: { history: true }, undo: false },
  undo: { options: {}, undo: true },
}

function write(way, edits, versions) {
  const { options, undo } = ways[way]
  const doc = new Doc({ schema, incarnation: 'past', actor: newActor('author'), ...options })
  const manager = undo ? doc.undoManager({ groupMs: 0 }) : undefined
  const { field } = doc.root
  const target = { insert: (at, string) => field.insert(at, string), remove: (at, count) => field.delete(at, count) }
  for (let i = 0; i < edits.count; i += 1) {
    doc.change(() => edit(target, edits, i))
    if (i === edits.count >> 1 || i === edits.count - RECENT) versions?.push(doc.version())
  }
  if (field.toString() !== edits.end) throw new Error(`${way}: another text`)
  return { doc, manager }
}

const timed = (run) => {
  globalThis.gc()
  const from = performance.now()
  run()
  return performance.now() - from
}

function lookBack(edits) {
  const versions = []
  const { doc } = write('history', edits, versions)
  const [middle, recent] = versions
  return {
    'at the middle': () => doc.at(middle).root.field.length,
    [`diff of the last ${RECENT}`]: () => doc.diff(recent, doc.version()),
  }
}

function takeBack(edits) {
  const { manager } = write('undo', edits)
  const all = (step) => () => {
    for (let i = 0; i < RECENT; i += 1) manager[step]()
  }
  return { [`undo ${RECENT}`]: all('undo'), [`redo ${RECENT}`]: all('redo') }
}

export async function run({ flags }) {
  const rounds = flags.quick ? 3 : 9
  const edits = sequentialTrace(TRACE)
  const names = Object.keys(ways)
  const times = new Map(names.map((name) => [`edits, ${name}`, []]))
  for (let round = -1; round < rounds; round += 1) {
    for (const name of names) {
      const ms = timed(() => write(name, edits))
      if (round >= 0) times.get(`edits, ${name}`).push(ms)
    }
  }
  const steps = { ...lookBack(edits), ...takeBack(edits) }
  for (const name of Object.keys(steps)) times.set(name, [])
  for (let round = 0; round < rounds; round += 1) {
    for (const [name, step] of Object.entries(steps)) times.get(name).push(timed(step))
  }
  const rows = [...times].map(([metric, all]) => ({ metric, unit: 'ms', ...summarize(all) }))
  for (const name of names) {
    const value = memoryOf(() => write(name, edits))
    rows.push({ metric: `memory, ${name}`, unit: 'MB', value, runs: 1, min: value, max: value })
  }
  show(rows, flags)
}

function show(rows, { json }) {
  if (json) {
    for (const row of rows)
      process.stdout.write(`${JSON.stringify({ suite: 'history', case: TRACE, subject: 'joinery', ...row })}\n`)
    return
  }
  const lines = rows.map(({ metric, value, unit, min, max }) => [
    metric,
    value.toFixed(2),
    unit,
    min.toFixed(2),
    max.toFixed(2),
  ])
  process.stdout.write(`${plain({ head: [TRACE, 'median', '', 'least', 'most'], lines })}\n`)
}
