import { Doc, defineSchema, type JsonValue, richText } from '@joinery/core'
import { Editor } from '@tiptap/core'
import { TableKit } from '@tiptap/extension-table'
import StarterKit from '@tiptap/starter-kit'
import { onTestFinished } from 'vitest'
import { makeDoc } from '../../prosemirror/test/editor.ts'
import { behind, settled } from '../../prosemirror/test/tiptap/editors.ts'
import { Collaboration, type CollaborationOptions, commentThreads } from '../src/index.ts'

const schema = defineSchema({ body: richText(), comments: commentThreads() })

/** A document with the undo and presence of a client's. */
export function openDocument(name: string) {
  const doc = new Doc({ schema, actor: makeDoc(name).actor, incarnation: 'test' })
  let isUndoable = true
  const undo = doc.undoManager({ manner: () => (isUndoable ? undefined : 'never') })
  const sent: (JsonValue | undefined)[] = []
  const document = {
    root: doc.root,
    subscribe: doc.subscribe.bind(doc),
    change(mutate: (root: typeof doc.root) => void, options?: { readonly undo?: boolean }) {
      isUndoable = options?.undo ?? true
      doc.change(mutate)
    },
    undo: undo as never,
    presence: { set: (state?: JsonValue) => void sent.push(state), others: new Map(), subscribe: () => () => {} },
  }
  return { doc, document, sent }
}

export function open(name: string, options: Partial<CollaborationOptions> = {}, kit = StarterKit) {
  const opened = openDocument(name)
  const user = { name, color: 'red' }
  const editor = new Editor({
    extensions: [Collaboration.configure({ document: opened.document, user, comments: 'comments', ...options }), kit],
    editorProps: { handleScrollToSelection: () => true },
  })
  onTestFinished(() => editor.destroy())
  return Object.assign(editor, opened)
}

export async function pair(kit = StarterKit) {
  const [ada, ben] = [open('ada', {}, kit), open('ben', {}, kit)]
  const sync = async (): Promise<void> => {
    await settled()
    ada.doc.apply(ben.doc.snapshot())
    ben.doc.apply(ada.doc.snapshot())
    await settled()
  }
  ada.document.change(({ body }) => body.insert(0, 'Sail at noon'), { undo: false })
  await sync()
  return { ada, ben, sync }
}

export const rangeOf = (editor: Editor, word: string) => ({
  from: behind(editor, word) - word.length,
  to: behind(editor, word),
})

export const kitWithTables = StarterKit.extend({
  addExtensions() {
    return [...(this.parent?.() ?? []), TableKit]
  },
})
