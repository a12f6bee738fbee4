/** The author of a seed or migration is a hash of its bytes. If these change, two releases double content. */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { fromMarkdown } from '../../../prosemirror/src/markdown.ts'
import * as j from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'

const card = j.struct({ name: j.lww<string>(), notes: j.text() })
const schema = j.defineSchema({
  title: j.lww<string>(),
  choice: j.mvRegister<number>(),
  flag: j.ewFlag(),
  votes: j.pnCounter(),
  tags: j.orSet<number>(),
  notes: j.text(),
  values: j.list<number>(),
  records: j.list(card),
  map: j.orMap(card),
  tree: j.tree(card),
  graph: j.graph({ node: card }),
  data: j.json(),
  body: j.richText(),
})

/** Each write runs with `n` 1 and 2 in the seed, and with 3 in a migration of the seeded document. */
const writes: Record<string, (root: j.Fields<typeof schema.fields>, n: number) => unknown> = {
  registers: ({ title, choice, flag }, n) => [title.set(`Plan ${n}`), choice.set(n), flag.enable()],
  counter: ({ votes }, n) => votes.increment(n),
  set: ({ tags }, n) => [tags.add(n), tags.remove(n - 1)],
  'text.insert': ({ notes }, n) => notes.insert(n - 1, 'Agenda'),
  'text.set': ({ notes }, n) => notes.set(`Meet on day${n} in room ${n}b`),
  values: ({ values }, n) => [values.push(n, n + 1), values.delete(0)],
  records: ({ records, title }, n) => title.set(records.create({ name: `Card ${n}`, notes: 'Text' }).id),
  'map.set': ({ map }, n) => map.set('ann', { name: `Ann ${n}`, notes: `Room ${n}` }),
  'map.open': ({ map }, n) => map.open('ann').notes.insert(0, `${n}`),
  tree: ({ tree }, n) => tree.create({ name: `Page ${n}` }, { parent: tree.children()[0]?.id }),
  graph: ({ graph }, n) => graph.connect(graph.create({ name: `From ${n}` }).id, graph.create({ name: 'To' }).id),
  'json.set': ({ data }, n) => data.set(['page'], { size: [10, n], items: [{ n }, 'same'] }),
  'json array': ({ data }, n) => [data.push(['items'], n), data.set(['items', 0], -n)],
  'richText.insert': ({ body }, n) => [body.insert(0, `Line ${n}\n`), body.mark(0, n, 'strong')],
  markdown: ({ body }, n) => body.set(fromMarkdown(`# Day ${n}\n\n- **Buy** ${n} eggs\n  - ![](${n}.png)\n\n> Same`)),
  table: ({ body }, n) => body.set(fromMarkdown(`| Item | Price |\n|---|--:|${`\n| Rope | ${n} |`.repeat(n)}`)),
}

const read = (file: string) => JSON.parse(readFileSync(new URL(file, import.meta.url), 'utf8'))
const golden = read('initial-content.json')

test.each(Object.entries(writes))('%s writes the bytes that e16ee86a wrote', (name, write) => {
  const seed = j.defineSeed(schema, (root) => void [write(root, 1), write(root, 2)])
  const snapshot = j.Doc.load(seed.change('here'), { schema, actor: testActor('ann') }).snapshot()
  const migration = j.defineMigration({ name: 'next', from: schema, to: schema }, (root) => void write(root, 3))
  expect([seed.actor, j.openChange(migration.change(snapshot)).header.actor]).toEqual(golden[name])
})

interface RichMigration {
  readonly name: string
  readonly snapshot: string
  readonly calls: readonly [method: 'delete' | 'deleteBlocks' | 'mark' | 'replace' | 'set', ...values: unknown[]][]
  readonly actor: string
}

test.each<RichMigration>(read('rich-migrations.golden.json'))(
  'a migration that $name writes the bytes that e16ee86a wrote',
  ({ snapshot, calls, actor }) => {
    const rich = j.defineSchema({ body: j.richText() })
    const migration = j.defineMigration({ name: 'next', from: rich, to: rich }, ({ body }) => {
      for (const [method, ...values] of calls) Reflect.apply(body[method], body, values)
    })
    expect(j.openChange(migration.change(Buffer.from(snapshot, 'base64'))).header.actor).toBe(actor)
  },
)
