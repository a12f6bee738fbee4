/** Concurrent edits in the structure of BlockNote. */
import { type Node, Schema } from 'prosemirror-model'
import { sinkListItem } from 'prosemirror-schema-list'
import { expect, test } from 'vitest'
import { Editor, makeDoc, meet, setContent } from '../editor.ts'

const schema = new Schema({
  nodes: {
    doc: { content: 'blockGroup' },
    blockGroup: { content: 'blockContainer+' },
    blockContainer: { content: '(paragraph | video) blockGroup?', attrs: { id: { default: null } } },
    paragraph: { content: 'text*' },
    video: {},
    text: {},
  },
})

const group = (blocks: Node[]): Node => schema.node('blockGroup', null, blocks)
const block = (id: string, ...children: Node[]): Node =>
  schema.node('blockContainer', { id }, [
    schema.node('paragraph', null, schema.text(id.toUpperCase())),
    ...(children.length > 0 ? [group(children)] : []),
  ])
const outline = ({ children }: Node): string =>
  children
    .map(
      ({ attrs, children: [own, nested] }) => `${attrs.id}${own?.textContent}${nested ? `[${outline(nested)}]` : ''}`,
    )
    .join(' ')

function find({ state }: Editor, id: string): number {
  let found = -1
  state.doc.descendants(({ attrs }, at) => {
    if (attrs.id === id) found = at
  })
  return found
}

function moveToTop(editor: Editor, id: string): void {
  const [at, { doc, tr }] = [find(editor, id), editor.state]
  const node = doc.nodeAt(at) as Node
  editor.view.dispatch(tr.delete(at, at + node.nodeSize).insert(1, node))
}

async function open(blocks: Node[]) {
  const [one, other] = [makeDoc('a'), makeDoc('b')]
  setContent(one, [group(blocks).toJSON()])
  meet(one, other)
  const [a, b] = [await new Editor(one, schema).ready(), await new Editor(other, schema).ready()]
  const merged = (): string[] => {
    meet(one, other)
    return [...new Set([a, b].map(({ state }) => outline(state.doc.child(0))))]
  }
  return { a, b, merged }
}

const flat = [block('a'), block('b'), block('c'), block('d')]

test.each([
  ['c', 'b', 'bB[cC] aA', flat],
  ['b', 'b', 'aA[bB] cC', flat],
  ['c', 'b', 'bB[cC] aA', [block('a', block('b'), block('c')), block('d')]],
])('indenting %s while another person moves %s gives %s', async (indented, moved, expected, blocks) => {
  const { a, b, merged } = await open(blocks)
  a.select(find(a, indented) + 2).run(sinkListItem(schema.nodes.blockContainer))
  moveToTop(b, moved)
  expect(merged()).toEqual([`${expected} dD`])
  moveToTop(a, 'd')
  expect(merged()).toEqual([`dD ${expected}`])
})

test.each([
  ['a', 'null! a bB cC dD'],
  ['b', 'aA null! b cC dD'],
])('a video that replaces the paragraph %s keeps its id while another person types there', async (id, expected) => {
  const { a, b, merged } = await open(flat)
  const at = find(a, id) + 1
  a.view.dispatch(a.state.tr.replaceWith(at, at + 3, schema.node('video')))
  b.select(at + 2).type('!')
  expect(merged()).toEqual([expected])
})
