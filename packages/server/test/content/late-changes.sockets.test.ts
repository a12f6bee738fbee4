/** Edits of a rich text that reach the server after a request which their author had not seen. */
import type { Block, RichText } from '@joinery/core'
import { toMarkdown } from '@joinery/prosemirror/markdown'
import { expect, test } from 'vitest'
import { heldSockets } from '../late/held-sockets.ts'
import { until } from '../live/harness.ts'
import { openBoard, schema } from './board.ts'
import { normal, table } from './rich-text-stories.ts'

const grid = (rows: string) => table(...rows.split(' ').map((row) => `|${row.replaceAll(',', '|')}|`))
const TABLE = grid('N,Q ant,1 bee,2 cat,3')

/** A device whose changes wait on their way to the server. */
async function openHeld(markdown: string, nodeId = 'tablet') {
  const { at, doc: other, call, ops } = await openBoard()
  const write = (value: string) => ops([{ path: ['body'], of: 'richtext', type: 'set', markdown: value }])
  await write(markdown)
  const held = heldSockets()
  const doc = at.client('backend', { nodeId, openSocket: held.openSocket }).open('board', schema)
  await doc.loaded
  const shown = () => [doc, other].map(({ root }) => toMarkdown(root.body.toJSON()))
  return {
    write,
    edit(mutate: (body: RichText) => void) {
      held.hold()
      doc.change(({ body }) => mutate(body))
    },
    async expectAfterArrival(wanted: string) {
      held.release()
      await doc.saved()
      expect((await call('GET', '/richtext?path=body')).json.value).toBe(normal(wanted))
      await until(() => shown().every((each) => each === normal(wanted)))
    },
  }
}

const blockOf = (text: string, inside: Block['inside']): Block => ({
  type: 'paragraph',
  inside,
  runs: [{ text, marks: {} }],
})
const addColumn = (body: RichText) => {
  for (const [y, text] of [...'Cxyz'].entries()) {
    const { inside } = body.blocks()[3 * y]!
    body.replace(3 * y + 1, 3 * y + 1, [blockOf(text, inside.with(2, { ...inside[2]!, ref: {} }))])
  }
}
const addRow = (body: RichText) => {
  const [around, row, cell] = body.blocks()[2]!.inside
  const added = { ...row!, ref: {} }
  const cells = ['dog', '4'].map((text) => blockOf(text, [around!, added, { ...cell!, ref: {} }]))
  body.replace(6, 6, cells)
}
const type = (body: RichText) => body.insert(body.blocks()[5]!.to, 'X')
const deleteRow = (body: RichText) => body.replace(4, 6, [])
const addParagraph = (body: RichText) => body.replace(4, 4, [blockOf('X', [])])
const moveFirst = (body: RichText) => body.replace(0, 3, [...body.slice(1, 3), ...body.slice(0, 1)])
const makeHeading = (body: RichText) => body.setBlocks(0, 0, { type: 'heading', attrs: { level: 1 } })

test.each([
  ['a column in sorted rows', TABLE, [addColumn], grid('N,Q cat,3 bee,2 ant,1'), grid('N,C,Q cat,z,3 bee,y,2 ant,x,1')],
  [
    'a row in swapped columns',
    TABLE,
    [type, addRow],
    grid('Q,N 1,ant 2,bee 3,cat'),
    grid('Q,N 1,ant 2X,bee 4,dog 3,cat'),
  ],
  ['the deletion of an edited row', TABLE, [deleteRow], TABLE.replace('2', '2 kg'), `${grid('N,Q ant,1 cat,3')}\n\nkg`],
  ['typing in a deleted row', TABLE, [type], grid('N,Q ant,1 cat,3'), `${grid('N,Q ant,1 cat,3')}\n\nX`],
  ['a paragraph in a moved section', '# A\na\n# B\nb', [addParagraph], '# B\nb\n# A\na', '# B\nb\n\nX\n# A\na'],
  ['a move of the first block', 'a\n\nb\n\nc', [moveFirst], 'Intro\n\na\n\nb\n\nc', 'Intro\n\nb\n\nc\n\na'],
  ['a type for the first block', 'Hello', [makeHeading], 'Intro\n\nHello', 'Intro\n# Hello'],
])('%s arrives late', async (_, before, edits, sent, wanted) => {
  const { write, edit, expectAfterArrival } = await openHeld(before)
  for (const each of edits) edit(each)
  await write(sent)
  await expectAfterArrival(wanted)
})

// Concurrent insertions are ordered by their authors.
test.each(['ann', 'zoe'])('typing of %s at the very start arrives after a new title', async (nodeId) => {
  const { write, edit, expectAfterArrival } = await openHeld('Hello', nodeId)
  edit((body) => body.insert(0, 'Oh'))
  edit((body) => body.insert(2, ' '))
  await write('# Title\nHello')
  await expectAfterArrival('# Title\nOh Hello')
})

test('a column arrives after two requests', async () => {
  const { write, edit, expectAfterArrival } = await openHeld(TABLE)
  edit(addColumn)
  await write(grid('N,Q cat,3 bee,2 ant,1'))
  await write(grid('Q,N 3,cat 4,dog 2,bee 1,ant'))
  await expectAfterArrival(grid('Q,N,C 3,cat,z 4,dog, 2,bee,y 1,ant,x'))
})

test.each(['ann', 'zoe'])('an edit of %s arrives who had seen nothing of the document', async (nodeId) => {
  const { at, call, ops } = await openBoard()
  await ops([{ path: ['body'], of: 'richtext', type: 'set', markdown: '# Title\nImported' }])
  const doc = at.client('backend', { nodeId }).open('board', schema)
  await doc.ready
  doc.change(({ body }) => body.insert(0, 'Early\nWords'))
  await doc.saved()
  const { value } = (await call('GET', '/richtext?path=body')).json
  expect(value.match(/[A-Z][a-z]+/g).sort()).toEqual(['Early', 'Imported', 'Title', 'Words'])
})
