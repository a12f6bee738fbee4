// @vitest-environment jsdom
/** Ids that a plugin gives to the blocks of a seed. */
import { defineSeed } from '@joinery/core'
import { UniqueID } from '@tiptap/extension-unique-id'
import { expect, onTestFinished, test } from 'vitest'
import { fields, makeDoc } from '../editor.ts'
import { type BoundEditor, createEditor, exchange, settled, type } from './editors.ts'

const seed = defineSeed(fields, ({ body }) => body.insert(0, 'one\ntwo'))

async function open(name: string, loaded: Promise<void> = Promise.resolve()): Promise<BoundEditor> {
  const doc = Object.assign(makeDoc(name), { loaded })
  doc.apply(seed.change(doc.incarnation))
  const editor = createEditor(doc, { extensions: [UniqueID.configure({ types: ['paragraph'] })] })
  onTestFinished(() => editor.destroy())
  await new Promise((resolve) => editor.on('create', resolve))
  await settled()
  return editor
}

const shownIds = ({ state }: BoundEditor): unknown[] => state.doc.children.map(({ attrs }) => attrs.id)
const storedIds = ({ shared }: BoundEditor): unknown[] => shared.root.body.blocks().map(({ attrs }) => attrs?.id)
const TWO_IDS = [expect.any(String), expect.any(String)]

test('are stored with the first edit, and not by opening', async () => {
  const editor = await open('a')
  expect([shownIds(editor), editor.shared.version().size]).toEqual([TWO_IDS, 1])
  type(editor, '!', 'one')
  await settled()
  expect(storedIds(editor)).toEqual(TWO_IDS)
  expect(shownIds(editor)).toEqual(storedIds(editor))
  expect(editor.state.selection.head).toBe(5)
})

test('of a new device do not replace the stored ones', async () => {
  const first = await open('a')
  type(first, '!', 'one')
  await settled()
  const ids = storedIds(first)
  const later = await open('b')
  await exchange(first, later)
  expect([first, later].flatMap((editor) => [shownIds(editor), storedIds(editor)])).toEqual([ids, ids, ids, ids])
})

test('wait for the server in blocks that the user has not edited', async () => {
  let load = (): void => {}
  const editor = await open(
    'a',
    new Promise((resolve) => {
      load = resolve
    }),
  )
  type(editor, '!', 'one')
  await settled()
  expect(storedIds(editor)[1]).toBeUndefined()
  load()
  await settled()
  expect(storedIds(editor)).toEqual(TWO_IDS)
})
