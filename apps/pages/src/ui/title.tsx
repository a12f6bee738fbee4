import { useText, useValue } from '@joinery/client/react'
import { type KeyboardEvent, type ReactElement, useEffect, useRef } from 'react'
import type { Page } from '../model.ts'

interface TitleProps {
  readonly doc: Page
  readonly canEdit: boolean
  /** Enter and the arrow key down lead into the text. */
  readonly onLeave: () => void
}

export function Title({ doc, canEdit, onLeave }: TitleProps): ReactElement {
  const title = useValue(doc, (root) => `${root.title}`)
  const { ref, defaultValue, readOnly } = useText(doc, (root) => root.title)
  const field = useRef<HTMLInputElement>(null)
  useEffect(() => {
    // A new page begins with its title.
    if (`${doc.root.title}${doc.root.body}`.trim() === '') field.current?.focus()
  }, [doc])
  const press = (event: KeyboardEvent): void => {
    if (event.key !== 'Enter' && event.key !== 'ArrowDown') return
    if (event.nativeEvent.isComposing) return
    event.preventDefault()
    onLeave()
  }
  return (
    <>
      <h1 className="spoken">{title || 'Untitled'}</h1>
      <input
        className="title"
        aria-label="Title"
        autoComplete="off"
        placeholder="Untitled"
        defaultValue={defaultValue}
        readOnly={readOnly || !canEdit}
        ref={(element) => {
          field.current = element
          ref(element)
        }}
        onKeyDown={press}
      />
    </>
  )
}
