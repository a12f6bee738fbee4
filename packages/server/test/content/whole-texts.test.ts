/** A request that writes a whole plain text writes only what differs. */
import { Doc, defineSchema, type JsonValue, json, orMap, struct, type Text, text } from '@joinery/core'
import { seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import type { WriteContext } from '../../src/content/records/context.ts'
import { applyTo, put } from '../../src/content/records/operations.ts'
import { restoreDocument } from '../../src/content/records/restore.ts'
import { writeText } from '../../src/content/records/write-text.ts'
import type { Operation } from '../../src/types.ts'
import { actor, request } from './direct.ts'

const schema = defineSchema({ top: text(), records: orMap(struct({ t: text() })), data: json() })
const [BEFORE, SENT] = ['Title\nPay 100 to Bob.\nEnd', 'New title\nPay 100 to Bob.\nEnd.']

function start(content: string) {
  const device = new Doc({ schema, actor: actor('device'), incarnation: 'one' })
  device.change(({ top, records, data }) => {
    records.set('a', { t: content })
    data.set([], { a: {}, items: [{ id: 1 }] })
    for (const target of [top, data.text(['a', 't']), data.text(['items', 0, 't'])]) target.insert(0, content)
  })
  return device
}

type Write = (server: Doc, context: WriteContext) => unknown
const op =
  (operation: Operation): Write =>
  (server, context) =>
    applyTo(server, 'doc', operation, context)
const putting =
  (name: string, type: string, value: JsonValue): Write =>
  (server, context) =>
    put(server, 'doc', { [name]: { type, value } }, context)
const patches = (name: string): [string, (string | number)[], Write][] => {
  const [map, path] = [{ path: [name], of: 'ormap' }, [name, 'a', 't']]
  return [
    [`PUT of ${name}`, path, putting(name, 'ormap', { a: { t: SENT } })],
    [`Merge Patch of ${name}`, path, op({ ...map, type: 'merge', value: { a: { t: SENT } } })],
    [
      `JSON Patch of ${name}`,
      path,
      op({ ...map, type: 'patch', patch: [{ op: 'replace', path: '/a/t', value: SENT }] }),
    ],
  ]
}
const ROUTES: ReturnType<typeof patches> = [
  ['PUT of a text', ['top'], putting('top', 'text', SENT)],
  [
    'set of a record',
    ['records', 'a', 't'],
    op({ path: ['records', 'a'], of: 'record', type: 'set', values: { t: SENT } }),
  ],
  [
    'Merge Patch of an array',
    ['data', 'items', 0, 't'],
    op({ path: ['data'], of: 'ormap', type: 'merge', value: { items: [{ id: 1, t: SENT }] } }),
  ],
  ...patches('records'),
  ...patches('data'),
]

/** Makes a request while a device changes 100 to 250, and returns the merged text. */
function besideEdit(device: ReturnType<typeof start>, path: (string | number)[], write: Write): string {
  const server = Doc.load(device.snapshot(), { actor: actor('server') })
  const target = device.find(path) as Text
  device.change(() => target.set(target.toString().replace('100', '251')))
  device.apply(request(server, (context) => write(server, context)))
  return target.toString()
}

test.each(ROUTES)('%s keeps an edit between two of its own', (_, path, write) => {
  expect(besideEdit(start(BEFORE), path, write)).toBe('New title\nPay 251 to Bob.\nEnd.')
})

test('a restore keeps an edit in text that was written again since', () => {
  const device = start(SENT)
  const past = Doc.load(device.snapshot(), { actor: actor('past') })
  device.change(({ top }) => {
    top.clear()
    top.insert(0, BEFORE)
  })
  const restore: Write = (server, context) => restoreDocument(server, past, context)
  expect(besideEdit(device, ['top'], restore)).toBe('New title\nPay 251 to Bob.\nEnd.')
})

test.each([
  ['Pay 100 to Bob', 'Send 100 to Eve'],
  ['one a\n\npay 100 b\n\nthree c', 'zero\n\none x\n\npay 100 y\n\nthree z'],
  ['甲付100元给乙', '丙付100元给丁'],
])('an edit of %j survives %j', (before, sent) => {
  expect(besideEdit(start(before), ['top'], putting('top', 'text', sent))).toBe(sent.replace('100', '251'))
})

function rewritten(before: string, after: string) {
  const doc = new Doc({ schema, actor: actor('device'), incarnation: 'one' })
  doc.change(({ top }) => top.insert(0, before))
  const change = doc.change(({ top }) => writeText(top, after))
  return { value: doc.root.top.toString(), bytes: change?.length ?? 0 }
}

test('any text becomes any other', () => {
  const parts = ['\n', '\n', '\r\n', ' ', ' ', '.', 'a', 'ab', 'word', 'words', '😀', '😁', '𝐀', '𝐁', '字', 'é']
  for (let seed = 0; seed < 300; seed += 1) {
    const random = seededRandom(seed)
    const some = (most: number) => Array.from({ length: random.below(most) }, () => parts[random.below(parts.length)])
    const before = some(30)
    const after = (seed % 2 ? some(30) : before.flatMap((part) => (random.below(5) ? [part] : some(3)))).join('')
    expect(rewritten(before.join(''), after).value, `seed ${seed}`).toBe(after)
  }
})

test('the change of a large text is as small as its edits, and never much larger than the text', () => {
  const random = seededRandom(1)
  const lines = () => Array.from({ length: 6000 }, (_, i) => `${i} ${random.below(1e6)} ${random.below(50)}`).join('\n')
  const [before, other] = [lines(), lines()]
  expect(rewritten(before, `New ${before}.`).bytes).toBeLessThan(200)
  const { value, bytes } = rewritten(before, other)
  expect(value).toBe(other)
  expect(bytes).toBeLessThan(2 * other.length)
})
