/** The entries of a menu at the caret. The focus stays in the editor, which passes its keys on. */
import type { SuggestionProps } from '@tiptap/suggestion'
import { type ReactElement, type Ref, useEffect, useId, useImperativeHandle, useState } from 'react'
import { flushSync } from 'react-dom'
import type { Action } from './actions.ts'

export interface ActionListHandle {
  /** Returns whether the menu has used the key. */
  press(key: string): boolean
}

export interface ActionListProps extends SuggestionProps<Action, Action> {
  readonly label: string
  readonly ref?: Ref<ActionListHandle>
}

export function ActionList({ editor, items, query, command, label, ref }: ActionListProps): ReactElement | null {
  const id = useId()
  const [moved, setMoved] = useState({ query, index: 0 })
  const index = moved.query === query && moved.index < items.length ? moved.index : 0
  const selected = items[index]
  useImperativeHandle(ref, () => ({
    press(key) {
      if (selected === undefined) return false
      const step = { ArrowDown: 1, ArrowUp: items.length - 1 }[key]
      if (step !== undefined) {
        const next = (index + step) % items.length
        flushSync(() => setMoved({ query, index: next }))
        document.getElementById(`${id}-${next}`)?.scrollIntoView({ block: 'nearest' })
      } else if (key === 'Enter' || key === 'Tab') command(selected)
      else return false
      return true
    },
  }))
  useEffect(() => {
    if (selected === undefined) return
    const { dom } = editor.view
    dom.setAttribute('aria-controls', id)
    dom.setAttribute('aria-activedescendant', `${id}-${index}`)
    return () => {
      dom.removeAttribute('aria-controls')
      dom.removeAttribute('aria-activedescendant')
    }
  }, [editor, id, index, selected])
  if (selected === undefined) return null
  return (
    <div id={id} role="listbox" aria-label={label} onMouseDown={(event) => event.preventDefault()}>
      {items.map((item, i) => {
        const option = `${id}-${i}`
        return (
          <button
            key={option}
            id={option}
            type="button"
            role="option"
            aria-selected={i === index}
            onClick={() => command(item)}
          >
            <item.icon size={18} />
            <span>{item.label}</span>
            <small aria-hidden="true">{item.hint}</small>
          </button>
        )
      })}
    </div>
  )
}
