/** The TipTap editor of a page. */
import { openFiles } from '@joinery/client/files'
import { useClient } from '@joinery/client/react'
import { Collaboration } from '@joinery/tiptap'
import type { Editor } from '@tiptap/core'
import { Placeholder, Selection } from '@tiptap/extensions'
import { useEditor } from '@tiptap/react'
import { useEffect, useRef } from 'react'
import { useToast } from '../../../todo/src/ui/toast.tsx'
import { me, nodeId } from '../device.ts'
import { nameOfWriter } from '../history/writers.ts'
import type { Page } from '../model.ts'
import type { Outline } from '../tree/outline.ts'
import { slashActions } from './actions.ts'
import { caretMenu } from './caret-menu.ts'
import { Links } from './links.ts'
import { useMentions } from './mentions.ts'
import { pasting } from './pasting.ts'
import { pictures } from './pictures.ts'
import { content } from './schema.ts'

/** Keeps the caret clear of the sticky toolbar. */
const MARGIN = { top: 110, bottom: 40, left: 5, right: 5 }

export function usePageEditor(doc: Page, outline: Outline, canEdit: boolean): Editor {
  const client = useClient()
  const toast = useToast()
  const onError = (error: unknown): void => toast({ text: `This did not work: ${(error as Error).message}` })
  const mentions = useMentions(doc, outline)
  const latestMentions = useRef(mentions)
  latestMentions.current = mentions
  const suggestions = { by: nodeId, nameOf: (by: string) => nameOfWriter(doc, by) }
  const editor = useEditor(
    {
      extensions: [
        ...content,
        Collaboration.configure({ document: doc, field: 'body', comments: 'comments', user: me, suggestions, onError }),
        caretMenu('/', 'Blocks', () => slashActions),
        caretMenu('@', 'People and pages', () => latestMentions.current()),
        Placeholder.configure({ placeholder: 'Write, or type / for blocks and @ to mention' }),
        Selection,
        Links,
        pasting(onError),
        ...(client ? [pictures(openFiles(client), doc.id, onError)] : []),
      ],
      editable: canEdit,
      // `pasting` decides what is Markdown.
      enablePasteRules: ['link'],
      // The content security policy allows no inline style sheet.
      injectCSS: false,
      editorProps: {
        attributes: { 'aria-label': 'Text of the page', 'aria-multiline': 'true' },
        scrollMargin: MARGIN,
        scrollThreshold: MARGIN,
      },
    },
    [client, doc],
  )
  useEffect(() => {
    if (editor.isDestroyed) return
    editor.setEditable(canEdit)
    // Components render again only after a transaction.
    editor.view.dispatch(editor.state.tr)
  }, [editor, canEdit])
  return editor
}
