/** Documents that release 0.4 stored in format 2. `revocable/golden.test.ts` shows that they are read as before. */
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { encodeBundle } from '../../src/document/bundle.ts'
import { isChange, openChange } from '../../src/document/change.ts'
import { isSnapshot } from '../../src/document/snapshot.ts'
import {
  Doc,
  defineMigration,
  defineSchema,
  restampChanges,
  ShortBundleReader,
  ShortBundleWriter,
} from '../../src/index.ts'
import { testActor } from '../fuzz/actors.ts'
import { fields, holders, type Root, schema } from '../revocable/board.ts'
import { formatOf } from './format-1.ts'

const vectors: Record<'change' | 'snapshot', string>[] = JSON.parse(
  readFileSync(new URL('../golden/format-2.golden.json', import.meta.url), 'utf8'),
)
const changes = vectors.map(({ change }) => Uint8Array.fromHex(change))
const snapshots = vectors.map(({ snapshot }) => Uint8Array.fromHex(snapshot))
const [first, last] = [snapshots[0], snapshots.at(-1)] as [Uint8Array, Uint8Array]

const write = ({ notes }: Root) => notes.append('one two')
const load = (...parts: Uint8Array[]) => Doc.load(parts, { schema, actor: testActor('eve') })

test('a document keeps its bytes until it is edited, also after an empty and a failed change', () => {
  const doc = load(last)
  doc.change(() => {})
  expect(() => doc.change((root) => [write(root), expect.fail('abandoned')])).toThrow('abandoned')
  expect(doc.snapshot()).toEqual(last)
  expect([doc.change(write)?.[0], doc.snapshot()[0]]).toEqual([0x33, 0x34])
})

test('replicas write the same snapshot, in whichever order they get the two formats', () => {
  const edit = load(first).change((root) => [write(root), holders.tree.remove(root)]) as Uint8Array
  const edited = load(first, edit).snapshot()
  const expected = load(last, edit).snapshot()
  expect(formatOf(expected)).toBe(3)
  for (const parts of [
    [...changes, edit],
    [first, edit, ...changes],
    [edited, ...changes],
    [edited, last],
    [last, edited],
  ])
    expect(load(...parts).snapshot()).toEqual(expected)
})

test('a refused batch does not upgrade a document', () => {
  const author = load(last)
  const edits = [author.change(write), author.change(write)] as [Uint8Array, Uint8Array]
  const doc = Doc.load(last, { schema, actor: testActor('dan') })
  expect(() => doc.apply(encodeBundle([edits[0], edits[1].subarray(0, -1)]))).toThrow()
  expect(doc.snapshot()).toEqual(last)
})

test('a migration has the bytes, and so the name, that release 0.4 gave it', () => {
  const migration = defineMigration({ name: 'note', from: schema, to: defineSchema(fields) }, write)
  expect(migration.change(last).toHex()).toBe(
    '230005666972737404276a6f696e6572793a6d6967726174696f6e3a6e6f74657e35496b66316d51414334685f364e566f1463656d7e4e71' +
      '646c54367935594f48516365616b14616e6e7e4e4c576a536271335874394f633954691462656e7e4e615f6b53727534593844506350586a' +
      '01070000000001020213031301056e6f7465730d1308076f6e652074776f01000100060733000000',
  )
})

test('the changes of an author keep their formats in a short bundle, and when they are rewritten', () => {
  const doc = Doc.load(changes, { schema, actor: testActor('ann') })
  const edits = [...changes.slice(1), doc.change(write), doc.change(write)] as Uint8Array[]
  const restored = new ShortBundleReader().readRecords(new ShortBundleWriter().write(edits).bytes)
  expect(restored.map(({ bytes }) => bytes.toHex())).toEqual(edits.map((bytes) => bytes.toHex()))
  const own = edits.filter((bytes) => openChange(bytes).header.actor === doc.actor.id)
  expect(new Set(own.map(formatOf))).toEqual(new Set([2, 3]))
  expect(restampChanges(own, {})).toEqual(own)
})

test('a later format is refused as unknown', () => {
  for (const bytes of [(changes[1] as Uint8Array).with(0, 0x43), last.with(0, 0x44)]) {
    expect([isChange(bytes), isSnapshot(bytes)]).toEqual([false, false])
    expect(() => load(bytes)).toThrow(expect.objectContaining({ code: 'CORE_FORMAT_UNSUPPORTED' }))
  }
})
