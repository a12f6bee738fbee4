import type { RichText } from '@joinery/core'
import type { ReactElement } from 'react'
import { RichTextToolbar } from './toolbar.tsx'
import { type RichTextDocument, type UseRichTextOptions, useRichText } from './use-rich-text.ts'

/** Props of `RichTextEditor`. */
export interface RichTextEditorProps<R> extends UseRichTextOptions {
  /** The open document that contains the rich text. */
  readonly doc: RichTextDocument<R>
  /** Selects the rich text field from the document's root. */
  readonly select: (root: R) => RichText | undefined
}

/** A collaborative rich text editor with a formatting toolbar. */
export function RichTextEditor<R>({ doc, select, ...options }: RichTextEditorProps<R>): ReactElement {
  const editor = useRichText(doc, select, options)
  return (
    <div className="rich-text">
      <RichTextToolbar editor={editor} />
      <div ref={editor.ref} />
    </div>
  )
}
