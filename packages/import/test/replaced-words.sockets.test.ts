/** Every way to set a text, each against itself and against an application that has set the same text. */
import { Doc, defineSchema, type Fields, json, orMap, richText, struct, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { describe, expect, test } from 'vitest'
import * as Y from 'yjs'
import { Editor } from '../../prosemirror/test/editor.ts'
import { startPeople } from '../../server/test/live/people.ts'
import { yjsSource } from '../src/internal.ts'
import { importer } from './importer.ts'

const schema = defineSchema({ notes: text(), cards: orMap(struct({ notes: text() })), data: json(), body: richText() })
type Root = Fields<typeof schema.fields>
type Replica = Doc<typeof schema.fields>

const treeOf = (text: string) => ({ type: 'doc', content: [{ type: 'paragraph', content: [{ type: 'text', text }] }] })

const places = {
  text: { set: ({ notes }, value) => notes.set(value), get: ({ notes }) => notes },
  record: { set: ({ cards }, notes) => cards.set('a', { notes }), get: ({ cards }) => cards.get('a')?.notes },
  JSON: {
    set: ({ data }, value) => data.text(['notes']) && data.set(['notes'], value),
    get: ({ data }) => data.get(['notes']),
  },
  'rich text': { set: ({ body }, value) => body.set(treeOf(value)), get: ({ body }) => body },
} satisfies Record<string, { set(root: Root, value: string): unknown; get(root: Root): unknown }>
type Place = keyof typeof places

/** Each has the surrounding text, the word in it, and two replacements. */
const words = [
  ['Pay _ euros', '100', '300', '150'],
  ['_', '100', '1000', '2100'],
  ['It costs _.', '1.00', '3.00', '1.50'],
  ['It is _ now', 'open', 'opened', 'done'],
] as const

const eitherOrder = (around: string, a: string, b: string) =>
  [`${a} ${b}`, `${b} ${a}`].map((both) => around.replace('_', both))

describe.each(words)('in "%s", %s is replaced with %s and %s', (around, old, one, other) => {
  const [sentence, at, wanted] = [
    (word: string) => around.replace('_', word),
    around.indexOf('_'),
    eitherOrder(around, one, other),
  ]

  async function offline(place: Place, replace: (doc: Replica, word: string) => unknown): Promise<void> {
    const ann = new Doc({ schema, actor: newActor('ann'), incarnation: 'test' })
    ann.change((root) => places[place].set(root, sentence(old)))
    const ben: Replica = Doc.load(ann.snapshot(), { schema, actor: newActor('ben') })
    await replace(ann, one)
    await replace(ben, other)
    ann.apply(ben.snapshot())
    // Two people who have erased everything start a paragraph each.
    expect(wanted).toContain(`${places[place].get(ann.root)}`.replace(around === '_' ? '\n' : ' ', ' '))
  }

  test.each(Object.keys(places) as Place[])('by setting a %s', (place) =>
    offline(place, (doc, word) => doc.change((root) => places[place].set(root, sentence(word)))),
  )

  test.each(['pasting', 'typing', 'erasing and typing'])('by %s in editors that then close', (how) =>
    offline('rich text', async (doc, word) => {
      const editor = await new Editor(doc as unknown as Editor['doc']).ready()
      if (how.startsWith('erasing'))
        for (let end = at + old.length; end > at; end -= 1) editor.select(end, end + 1).type('')
      else editor.select(at + 1, at + 1 + old.length)
      for (const keys of how === 'pasting' ? [word] : word) editor.type(keys)
      editor.close()
    }),
  )

  const rich = { path: ['body'], of: 'richtext', type: 'set' }
  const plain = { path: ['notes'], of: 'text' }
  describe.each<[string, Place, (word: string) => object[]]>([
    [
      'a record',
      'record',
      (word) => [{ path: ['cards', 'a'], of: 'record', type: 'set', values: { notes: sentence(word) } }],
    ],
    [
      'positions',
      'text',
      (text) => [
        { ...plain, type: 'delete', index: at, count: old.length },
        { ...plain, type: 'insert', index: at, text },
      ],
    ],
    ['Markdown', 'rich text', (word) => [{ ...rich, markdown: sentence(word) }]],
    ['HTML', 'rich text', (word) => [{ ...rich, html: `<p>${sentence(word)}</p>` }]],
    ['nodes', 'rich text', (word) => [{ ...rich, prosemirror: treeOf(sentence(word)) }]],
  ])('over HTTP with %s', (_, place, operationsFor) => {
    // Edits of a plain text by position stay apart from a replacement, but do not count as one.
    test.each(place === 'text' ? ['an application'] : ['an application', 'another request'])(
      'after %s',
      async (rival) => {
        const server = await startPeople()
        const doc = server.client('backend').open('plan', schema)
        const save = (word: string) => {
          doc.change((root) => places[place].set(root, sentence(word)))
          return doc.saved()
        }
        await doc.loaded
        await save(old)
        const since = (await server.call('backend', 'GET', 'docs/plan')).json.version
        const send = (word: string) =>
          server.call('backend', 'POST', 'docs/plan/ops', { type: 'doc', since, ops: operationsFor(word) })
        await (rival === 'an application' ? save(one) : send(one))
        expect(await send(other)).toMatchObject({ status: 200 })
        const reader = server.client('backend', { nodeId: 'reader' }).open('plan', schema)
        await reader.loaded
        expect(wanted).toContain(`${places[place].get(reader.root)}`)
        await expect.poll(() => doc.toJSON()).toEqual(reader.toJSON())
      },
    )
  })

  test('by an import and an application', () => {
    const [source, { live, run }] = [new Y.Doc(), importer(yjsSource(Y), schema)]
    source.getText('notes').insert(0, sentence(old))
    run(Y.encodeStateAsUpdate(source))
    live.change(({ notes }) => notes.set(sentence(one)))
    source.getText('notes').applyDelta([{ retain: at }, { delete: old.length }, { insert: other }])
    run(Y.encodeStateAsUpdate(source))
    expect(wanted).toContain(`${live.root.notes}`)
  })
})
