/**
 * The suite `records`: documents of 1,000 to 100,000 records, as they are opened, edited and shown. Times are CPU
 * times, medians of the rounds. The guide to modelling has the figures.
 */
import { figure, plain } from '../lib/format.mjs'
import { timed } from '../lib/main-thread.mjs'
import { quantile } from '../lib/statistics.mjs'

const HOME = new URL('../../packages/core/dist/', import.meta.url)
const { Doc, defineSchema, list, lww, struct, text, tree } = await import(new URL('index.js', HOME).href)
const { newActor } = await import(new URL('system.js', HOME).href)

const SIZES = [1000, 10_000, 100_000]
const ROUNDS = 3
const EDITS = 100
const BLOCK = 1000
const NOTES = 'What has to be done, and by whom.'

const record = struct({ title: lww(), done: lww(), notes: text() })
const kinds = {
  list: { schema: defineSchema({ cards: list(record) }), middle: (cards) => cards.idAt(cards.length >> 1) },
  tree: {
    schema: defineSchema({ cards: tree(record) }),
    middle: (cards) => {
      const all = cards.children()
      return all[all.length >> 1].id
    },
  },
}

function snapshotOf(schema, size) {
  const doc = new Doc({ schema, incarnation: 'records', actor: newActor('author') })
  for (let from = 0; from < size; from += BLOCK) {
    doc.change(({ cards }) => {
      for (let i = from; i < from + BLOCK; i += 1) cards.create({ title: `Card ${i}`, done: false, notes: NOTES })
    })
  }
  return doc.snapshot()
}

/** What a device does with a document: the times of one round. */
function use({ schema, middle }, snapshot, size) {
  const { result: doc, cpu: load } = timed(() => Doc.load(snapshot, { schema, actor: newActor('reader') }))
  const edit = (title) => doc.change(({ cards }) => cards.byId(middle(cards)).title.set(title))
  const { cpu: first } = timed(() => edit('first'))
  const id = middle(doc.root.cards)
  const { cpu: edits } = timed(() => {
    for (let i = 0; i < EDITS; i += 1) doc.change(({ cards }) => cards.byId(id).title.set(`title ${i}`))
  })
  const { result: json, cpu: read } = timed(() => doc.toJSON())
  if (json.cards.length !== size) throw new Error('not all was loaded')
  return { load, 'first edit': first, edit: edits / EDITS, 'read all': read }
}

function measure(kind, size) {
  const snapshot = snapshotOf(kind.schema, size)
  const rounds = Array.from({ length: ROUNDS }, () => use(kind, snapshot, size))
  const medianOf = (metric) => {
    const sorted = rounds.map((round) => round[metric]).toSorted((a, b) => a - b)
    return { metric, value: quantile(sorted, 0.5), unit: 'ms' }
  }
  return [{ metric: 'size', value: snapshot.length / 1e6, unit: 'MB' }, ...Object.keys(rounds[0]).map(medianOf)]
}

export async function run({ wanted, flags, fail }) {
  const names = Object.keys(kinds).flatMap((kind) => SIZES.map((size) => `${kind}:${size}`))
  for (const name of wanted) if (!names.includes(name)) fail(`no case ${name}; there are:\n${names.join('\n')}`)
  const lines = []
  for (const name of wanted.length === 0 ? names : wanted) {
    const [kind, size] = name.split(':')
    for (const { metric, value, unit } of measure(kinds[kind], Number(size))) {
      const row = { suite: 'records', case: name, subject: 'joinery', metric, value, unit, runs: ROUNDS }
      if (flags.json) process.stdout.write(`${JSON.stringify(row)}\n`)
      lines.push([name, metric, figure(value), unit])
    }
  }
  if (!flags.json) process.stdout.write(`${plain({ head: ['case', 'metric', 'median', 'unit'], lines })}\n`)
}
