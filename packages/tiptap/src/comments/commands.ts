/** The commands for comments. Writing one is not an undo step: undo would also remove the replies of others. */
import { type CaretUser, selectedText } from '@joinery/prosemirror'
import type { Editor, RawCommands } from '@tiptap/core'
import { afterDispatch, changeAsStep } from '../effects.ts'
import { ANONYMOUS, type CollaborationOptions, documentOf, textOf, threadsOf } from '../options.ts'
import { shownComments } from './plugin.ts'
import type { ShownComment } from './shown.ts'

type NewComment = Omit<ShownComment, 'id'>

export function commentCommands(options: CollaborationOptions, user: CaretUser | undefined): Partial<RawCommands> {
  const signed = (text: string): NewComment => ({ text, author: user?.name ?? ANONYMOUS, atMs: Date.now() })
  return {
    addComment: (text) => (props) =>
      options.comments !== undefined &&
      !props.tr.selection.empty &&
      selectedText(props.view) !== undefined &&
      afterDispatch(props, () => startThread(props.editor, options, signed(text))),
    replyToComment: (id, text) => (props) =>
      hasThread(props.editor, id) && afterDispatch(props, () => reply(options, id, signed(text))),
    resolveComment: (id) => (props) =>
      props.editor.isEditable && hasThread(props.editor, id) && afterDispatch(props, () => resolve(options, id)),
  }
}

const hasThread = ({ state }: Editor, id: string): boolean => shownComments(state).some((thread) => thread.id === id)

function startThread({ view, schema }: Editor, options: CollaborationOptions, comment: NewComment): void {
  const [selected, text] = [selectedText(view), textOf(options)]
  const place = selected && { start: text.cursorAt(selected.from), end: text.cursorAt(selected.to, 'former') }
  let id = ''
  const create = (): void => {
    id = threadsOf(options).create({ ...comment, ...place }).id
  }
  documentOf(options).change(create, { undo: false })
  if (!view.editable) return
  const { tr, selection } = view.state
  for (const { $from, $to } of selection.ranges) tr.addMark($from.pos, $to.pos, schema.mark('comment', { id }))
  view.dispatch(tr.setMeta('addToHistory', false))
}

function reply(options: CollaborationOptions, parent: string, comment: NewComment): void {
  documentOf(options).change(() => void threadsOf(options).create(comment, { parent }), { undo: false })
}

function resolve(options: CollaborationOptions, id: string): void {
  changeAsStep(options, () => {
    const text = textOf(options)
    threadsOf(options).delete(id)
    text.mark(0, text.length, `comment/${id}`, null)
  })
}
