/** Whatever other programs write in the parts of a rich text, it can be read, shown and edited. */
import { type JsonValue, type OrMap, orMap, struct, text } from '@joinery/core'
import { historyRuns, historySeed } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Editor, makeDoc, setContent } from './editor.ts'

const parts = struct({ text: text(), formats: orMap(), containers: orMap() })

const anchor = fc.constantFrom<JsonValue>('', '^', '>1', '<2', '>3.zz', 'x', 7, null, '@')
const name = fc.constantFrom<JsonValue>('strong', 'link', 'nobody', ':type', ':in', ':level', '=', '-', '@', 5, null)
const value = fc.oneof(
  fc.constantFrom<JsonValue>(true, null, 'heading', 'c1', '>2', 3, [], {}, { type: 'image' }, { type: 4, attrs: 'x' }),
  fc.constantFrom<JsonValue>({ type: 'bullet_list', attrs: [] }, { type: 'nobody', attrs: { a: 1 } }, { href: 1 }),
)
const write = fc.oneof(
  fc.tuple(name, value, anchor, anchor).map((format) => ({ map: 'formats' as const, value: format as JsonValue })),
  value.map((each) => ({ map: 'formats' as const, value: each })),
  value.map((each) => ({ map: 'containers' as const, value: each })),
)

test('an editor shows a text with formats that make no sense, and goes on', async () => {
  await fc.assert(
    fc.property(fc.array(write, { maxLength: 12 }), async (writes) => {
      const doc = makeDoc('a')
      setContent(doc, [{ type: 'paragraph', content: [{ type: 'text', text: 'one' }] }, { type: 'paragraph' }])
      const own = `1.${ownName(doc)}`
      doc.change(() => {
        const body = doc.field('body', parts)
        for (const [i, { map, value: written }] of writes.entries()) {
          const into = body[map] as OrMap
          into.setLww(map === 'containers' ? `c${i % 3}` : `${i}${own}`, written)
          if (map === 'containers') into.setLww(`c${i % 3}/in`, `c${(i + 1) % 3}`)
        }
      })
      const editor = await new Editor(doc).ready()
      editor.state.doc.check()
      editor.select(1).type('!')
      expect(`${doc.root.body}`).toContain('!')
      expect(editor.state.doc.textContent).toContain('one')
      editor.close()
    }),
    { seed: historySeed, numRuns: historyRuns },
  )
})

/** The name of the local actor in the keys of formats. */
function ownName(doc: ReturnType<typeof makeDoc>): string {
  const copy = makeDoc('a')
  copy.change(({ body }) => {
    body.insert(0, 'x')
    body.mark(0, 1, 'strong')
  })
  expect(doc.actor.id).toBe(copy.actor.id)
  const [key = ''] = copy.field('body', parts).formats.keys()
  return key.split('.')[1] ?? ''
}
