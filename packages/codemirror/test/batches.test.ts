// Integration test: runs editors in jsdom.
// @vitest-environment jsdom
/** Changes that arrive together are applied before their events are delivered. */
import type { Extension } from '@codemirror/state'
import { EditorView } from '@codemirror/view'
import { actorId, Doc, defineSchema, HybridClock, list, replicaId, struct, type Text, text } from '@joinery/core'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { sharedText } from '../src/index.ts'

const schema = defineSchema({ notes: list(struct({ body: text() })) })
type Notes = Doc<typeof schema.fields>

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

function newDoc(name: string): Notes {
  const actor = { id: actorId(replicaId(name), new Uint8Array(12)), clock: new HybridClock(() => 1) }
  return new Doc({ schema, actor, incarnation: 'test' })
}

const send = (from: Notes, to: Notes) => to.apply(from.changesSince(to.version()))
const lastOf = ({ notes }: Notes['root']): Text => notes.at(notes.length - 1)?.body as Text

/** An editor for the last note, and another replica. */
async function open(extension: Extension = []) {
  const [doc, other] = [newDoc('a'), newDoc('b')]
  other.change(({ notes }) => notes.push({ body: 'one\ntwo\nthree' }))
  send(other, doc)
  const errors: unknown[] = []
  const sink = EditorView.exceptionSink.of((error) => errors.push(error))
  const view = new EditorView({ extensions: [sharedText(doc, lastOf), sink, extension] })
  await settled()
  return { doc, other, view, errors }
}

const edits = fc.record({
  kind: fc.constantFrom('text', 'text', 'text', 'new first note', 'first note'),
  at: fc.nat(),
  count: fc.nat(4),
  inserted: fc.constantFrom('', 'x', 'yz', '\n'),
})

function edit(doc: Notes, { kind, at, count, inserted }: typeof edits extends fc.Arbitrary<infer T> ? T : never): void {
  doc.change((root) => {
    if (kind === 'new first note') root.notes.insert(0, { body: 'other' })
    const body = kind === 'text' ? lastOf(root) : (root.notes.at(0)?.body as Text)
    const from = at % (body.length + 1)
    body.delete(from, Math.min(count, body.length - from))
    body.insert(from, inserted)
  })
}

/** Appends to the text in reaction to the first change of each batch, as a formatter might. */
function reacting() {
  const state = { isArmed: false, count: 0 }
  const extension = EditorView.updateListener.of(({ docChanged, view }) => {
    if (!docChanged || !state.isArmed) return
    state.isArmed = false
    state.count += 1
    view.dispatch({ changes: { from: view.state.doc.length, insert: '#' } })
  })
  return { state, extension }
}

test.each([false, true])('the editor shows the text after any batch; with edits in between: %s', (reacts) =>
  fc.assert(
    fc.property(fc.array(fc.array(edits, { maxLength: 6 }), { maxLength: 3 }), async (batches) => {
      const { state, extension } = reacting()
      const { doc, other, view, errors } = await open(extension)
      for (const batch of batches) {
        for (const each of batch) edit(other, each)
        state.isArmed = reacts
        send(other, doc)
        await settled()
        const stored = `${lastOf(doc.root)}`
        expect([`${view.state.doc}`, errors]).toEqual([stored, []])
        expect([stored.replaceAll('#', ''), stored.split('#').length - 1]).toEqual([
          `${lastOf(other.root)}`,
          state.count,
        ])
      }
      view.destroy()
    }),
    { numRuns: 150, seed: 1 },
  ),
)

test('the caret stays at its character between the changes of a batch', async () => {
  const { doc, other, view } = await open()
  view.dispatch({ selection: { anchor: 5 } })
  other.change((root) => lastOf(root).insert(0, 'zero\n'))
  other.change((root) => lastOf(root).delete(13, 5))
  send(other, doc)
  await settled()
  expect([`${view.state.doc}`, view.state.selection.main.head]).toEqual(['zero\none\ntwo\n', 10])
  view.destroy()
})

test('the editor shows a text that takes the place of its own', async () => {
  const { doc, view } = await open()
  doc.change(({ notes }) => notes.push({ body: 'three\ntwo\none' }))
  await settled()
  expect(`${view.state.doc}`).toBe('three\ntwo\none')
  view.destroy()
})
