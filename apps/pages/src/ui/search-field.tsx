import { type ReactElement, useEffect, useRef } from 'react'

interface SearchFieldProps {
  readonly value: string
  readonly onChange: (value: string) => void
}

/** Ctrl+K leads to it, and Escape empties it. */
export function SearchField({ value, onChange }: SearchFieldProps): ReactElement {
  const ref = useRef<HTMLInputElement>(null)
  useEffect(() => {
    const press = (event: KeyboardEvent): void => {
      if (!(event.ctrlKey || event.metaKey) || event.key.toLowerCase() !== 'k') return
      event.preventDefault()
      ref.current?.focus()
    }
    addEventListener('keydown', press)
    return () => removeEventListener('keydown', press)
  }, [])
  return (
    <input
      ref={ref}
      type="search"
      autoComplete="off"
      placeholder="Search"
      aria-label="Search"
      aria-keyshortcuts="Control+K"
      title="Ctrl+K"
      value={value}
      onChange={(event) => onChange(event.target.value)}
      onKeyDown={(event) => {
        if (event.key !== 'Escape' || value === '') return
        event.stopPropagation()
        onChange('')
      }}
    />
  )
}
