/** The comment commands. Adding a comment is not an undo step, as undoing it would remove other people's replies. */
import { type CaretUser, selectedText } from '@joinery/prosemirror'
import type { Editor, RawCommands } from '@tiptap/core'
import type { Selection } from '@tiptap/pm/state'
import { afterDispatch, changeAsStep } from '../effects.ts'
import { ANONYMOUS, type CollaborationOptions, documentOf, mayComment, mayEdit, textOf, threadsOf } from '../options.ts'
import { shownComments } from './plugin.ts'
import type { ShownComment } from './shown.ts'

type NewComment = Omit<ShownComment, 'id'>

export function commentCommands(options: CollaborationOptions, user: CaretUser | undefined): Partial<RawCommands> {
  const signed = (text: string): NewComment => ({ text, author: user?.name ?? ANONYMOUS, atMs: Date.now() })
  const mayChange = (editor: Editor, id: string): boolean => hasThread(editor, id) && mayComment(options)
  return {
    addComment: (text) => (props) => {
      const { tr, view, editor } = props
      if (!hasInline(tr.selection) || selectedText(view) === undefined || !mayComment(options)) return false
      // Bookmark the selection, because later commands in the chain may edit the text or select something else.
      const [bookmark, steps] = [tr.selection.getBookmark(), tr.steps.length]
      const selection = (): Selection => bookmark.map(tr.mapping.slice(steps)).resolve(view.state.doc)
      return afterDispatch(props, () => startThread(editor, options, signed(text), selection()))
    },
    replyToComment: (id, text) => (props) =>
      mayChange(props.editor, id) && afterDispatch(props, () => reply(options, id, signed(text))),
    resolveComment: (id) => (props) =>
      mayEdit(props.editor, options) && mayChange(props.editor, id) && afterDispatch(props, () => resolve(options, id)),
  }
}

/** Whether a selection has inline content. A thread cannot be anchored to a block without any, such as an image. */
function hasInline(selection: Selection): boolean {
  let found = false
  selection.content().content.descendants(({ isInline }) => {
    found ||= isInline
    return !found
  })
  return found
}

const hasThread = ({ state }: Editor, id: string): boolean => shownComments(state).some((thread) => thread.id === id)

function startThread(editor: Editor, options: CollaborationOptions, comment: NewComment, selection: Selection): void {
  const { view, schema } = editor
  const [selected, text, threads] = [selectedText(view, selection), textOf(options), threadsOf(options)]
  if (!text || !threads) return
  const place = selected && { start: text.cursorAt(selected.from), end: text.cursorAt(selected.to, 'former') }
  let id = ''
  const create = (): void => {
    id = threads.create({ ...comment, ...place }).id
  }
  documentOf(options).change(create, { undo: false })
  if (!mayEdit(editor, options)) return
  const { tr } = view.state
  for (const { $from, $to } of selection.ranges) tr.addMark($from.pos, $to.pos, schema.mark('comment', { id }))
  view.dispatch(tr.setMeta('addToHistory', false))
}

function reply(options: CollaborationOptions, parent: string, comment: NewComment): void {
  documentOf(options).change(() => void threadsOf(options)?.create(comment, { parent }), { undo: false })
}

function resolve(options: CollaborationOptions, id: string): void {
  changeAsStep(options, () => {
    const text = textOf(options)
    threadsOf(options)?.delete(id)
    text?.mark(0, text.length, `comment/${id}`, null)
  })
}
