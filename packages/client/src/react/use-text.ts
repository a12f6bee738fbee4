/** A hook for collaborative text fields. */
import type { FieldSpecs, Fields, JsonValue } from '@joinery/core'
import { useEffect, useRef, useState, useSyncExternalStore } from 'react'
import { never } from '../binding/no-ops.ts'
import { mayWriteText } from '../browser/read-only.ts'
import { type BoundText, bindText, type TextOptions, type TextSelection } from '../browser/text-binding.ts'
import type { TextElement } from '../browser/text-field.ts'
import type { LiveDoc, OpenDoc } from '../document/types.ts'

export type { TextSelection }

/** Options of `useText`. */
export type UseTextOptions = TextOptions

/** For `<input {...props} />` or `<textarea {...props} />`. */
export interface TextProps {
  /** Binds the element to the text while it is mounted. */
  readonly ref: (element: TextElement | null) => void
  /** The text at the first render. Later changes are written to the element directly. */
  readonly defaultValue: string
  /** True until the document is ready, and while the user may not write the text. */
  readonly readOnly: boolean
}

/**
 * Binds collaborative text to an input or textarea. Typing edits it without re-rendering, and remote edits preserve the
 * caret and selection. If the document rejects an edit (`CLIENT_QUEUE_FULL`), the field is reverted and the error is
 * thrown from the event handler.
 *
 * @param select returns the text in the document, or undefined if it does not exist.
 */
export function useText<S extends FieldSpecs>(
  doc: LiveDoc<S, JsonValue>,
  select: (root: Fields<S>) => BoundText | undefined,
  options: UseTextOptions = {},
): TextProps {
  const [element, setElement] = useState<TextElement | null>(null)
  const text = select(doc.root)
  const [defaultValue] = useState(() => `${text ?? ''}`)
  const { access } = doc as Partial<OpenDoc>
  const mayWrite = () => mayWriteText(access, text)
  const isWritable = useSyncExternalStore(access?.subscribe ?? never, mayWrite, mayWrite)
  const latest = useRef({ select, options })
  useEffect(() => {
    latest.current = { select, options }
  })
  // biome-ignore lint/correctness/useExhaustiveDependencies: rebind when `select` returns another text.
  useEffect(() => {
    if (element === null) return
    return bindText(element, doc, (root) => latest.current.select(root), {
      onSelect: (selection) => latest.current.options.onSelect?.(selection),
      undo: latest.current.options.undo,
    })
  }, [element, doc, text])
  return { ref: setElement, defaultValue, readOnly: !(doc.isReady && isWritable) }
}
