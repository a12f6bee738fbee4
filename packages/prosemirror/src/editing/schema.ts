/** A general-purpose schema with headings, lists, quotes, code, links, images by URL, and comments. */
import { type MarkSpec, Schema } from 'prosemirror-model'
import { marks, nodes } from 'prosemirror-schema-basic'
import { addListNodes } from 'prosemirror-schema-list'

/** Comment marks can overlap, since several people may comment on the same words. */
const comment: MarkSpec = {
  attrs: { id: {} },
  excludes: '',
  inclusive: false,
  toDOM: () => ['span', { class: 'commented' }, 0],
}

/** The default editor schema: that of `prosemirror-schema-basic`, with lists and a `comment` mark. */
export const richTextSchema: Schema = new Schema({
  nodes: addListNodes(new Schema({ nodes }).spec.nodes, 'paragraph block*', 'block'),
  marks: { ...marks, comment },
})
