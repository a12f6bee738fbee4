import { Mark } from '@tiptap/core'

/** The HTML attributes of commented text. */
export const highlightOf = (id: string): Record<string, string> => ({ class: 'commented', 'data-comment': id })

/** Anchors a thread to text. Has no parse rule, so pasting does not import comment highlights from other pages. */
export const CommentMark: Mark = Mark.create({
  name: 'comment',
  excludes: '',
  inclusive: false,
  keepOnSplit: false,
  clearable: false,
  addAttributes: () => ({ id: { rendered: false } }),
  renderHTML: ({ mark }) => ['span', highlightOf(mark.attrs.id), 0],
})
