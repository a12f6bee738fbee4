/** The suite `formats`: the time and space of format 2, as multiples of those of format 1. */
import { equal } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { sequentialTrace, traceNames } from '../engines/traces.mjs'
import { markdown, plain } from '../lib/format.mjs'
import { dateAndCommit } from '../lib/machine.mjs'
import { measure } from '../lib/measure.mjs'
import { published } from '../lib/published.mjs'

const { Doc, defineSchema, list, lww, struct, text, VersionVector } = await published('joinery')
const { purgeExpired } = await published('joinery/format-2')
const { newActor } = await published('joinery/system')

const REPORT = new URL('../results/formats.md', import.meta.url)
const RECORDS = 100_000
const SESSIONS = 20
/** Includes several major garbage collections. With short samples, these can all fall to one format. */
const SAMPLE_MS = 400
const INTRO = `# Formats

Written by \`npm run bench -- formats\`; do not edit. Each figure is format 2 divided by format 1. Times are medians of paired samples of CPU time, with their quartiles. Typing makes one change per edit, and receiving applies those changes. In the last column, ${SESSIONS} actors type the trace one after another.`

const fields = { notes: text(), cards: list(struct({ title: lww(), notes: text() })) }
const schemas = [2, 1].map((format) => defineSchema(fields, { format }))
const create = (schema, history = false) =>
  new Doc({ schema, actor: newActor('author'), incarnation: 'bench', history })
const load = (schema, bytes) => Doc.load(bytes, { schema, actor: newActor('reader') })

function type(doc, { positions, deletions, insertions, count }, from = 0, to = count) {
  let i = from
  const edit = ({ notes }) => {
    if (deletions[i] > 0) notes.delete(positions[i], deletions[i])
    if (insertions[i] !== '') notes.insert(positions[i], insertions[i])
  }
  for (; i < to; i += 1) doc.change(edit)
  return doc
}

function inSessions(schema, trace) {
  const bound = (session) => Math.round((trace.count * session) / SESSIONS)
  let bytes = create(schema).snapshot()
  for (let i = 0; i < SESSIONS; i += 1) bytes = type(load(schema, bytes), trace, bound(i), bound(i + 1)).snapshot()
  return bytes
}

const sizeRatio = ([later, first]) => (later.length / first.length).toFixed(3)

function lineOf(name, effort) {
  const trace = sequentialTrace(name)
  const typed = schemas.map((schema) => type(create(schema, true), trace))
  const snapshots = typed.map((doc) => doc.snapshot())
  const changes = typed.map((doc) => doc.changesSince(new VersionVector()))
  const timeRatio = (task) => {
    const subjects = schemas.map((schema, i) => ({
      name: `format ${2 - i}`,
      ops: 1,
      prepare: () => schema,
      run: () => task(schema, i).root.notes.toString(),
      check: (result) => equal(result.slice(0, trace.end.length), trace.end),
    }))
    const { value, q1, q3 } = measure({ suite: 'formats', name, subjects }, effort).at(-1)
    return `${value.toFixed(2)} (${q1.toFixed(2)}–${q3.toFixed(2)})`
  }
  const key = { positions: [trace.end.length], deletions: [0], insertions: ['.'], count: 1 }
  const receive = (schema, i) => {
    const doc = create(schema)
    doc.apply(changes[i])
    return doc
  }
  return [
    name,
    timeRatio((schema) => type(create(schema), trace)),
    timeRatio((schema, i) => load(schema, snapshots[i])),
    timeRatio((schema, i) => type(load(schema, snapshots[i]), key)),
    timeRatio(receive),
    sizeRatio(snapshots),
    sizeRatio(schemas.map((schema) => inSessions(schema, trace))),
  ]
}

function purgedList(schema) {
  const doc = create(schema)
  for (let i = 0; i < RECORDS; i += 1) {
    doc.change(({ cards }) => cards.push({ title: `Card ${i}`, notes: 'Some notes' }))
    doc.change(({ cards }) => cards.delete(0))
    if ((i + 1) % 10_000 === 0) purgeExpired(doc, { ageMsMax: 0 })
  }
  return doc.snapshot()
}

export function run({ flags }) {
  const effort = flags.quick ? { rounds: 5, warmups: 1 } : { rounds: 21, warmups: 3, sampleMs: SAMPLE_MS }
  const head = ['trace', 'typing', 'loading', 'loading and one key', 'receiving', 'size', 'size with many actors']
  const table = { head, lines: traceNames.map((name) => lineOf(name, effort)) }
  process.stdout.write(`${plain(table)}\n`)
  if (flags.quick) return
  const purged = `The size of a list in which ${RECORDS.toLocaleString('en')} records were created, deleted and purged: ${sizeRatio(schemas.map(purgedList))}.`
  process.stdout.write(`${purged}\n`)
  writeFileSync(REPORT, `${INTRO}\n\n${markdown(table)}\n\n${purged}\n\n${dateAndCommit()}.\n`)
}
