/** A JSON value as a tree. Branches are only rendered while they are open, so values may be large. */
import { truncate } from '@joinery/core/internal'
import { type ReactElement, type ReactNode, useState } from 'react'

export interface JsonTreeProps {
  readonly value: unknown
}

export function JsonTree({ value }: JsonTreeProps): ReactElement {
  const entries = entriesOf(value)
  if (entries === undefined) return <p className="json">{leafOf(value)}</p>
  return entries.length === 0 ? <p className="json hint">empty</p> : <Branch entries={entries} depth={0} />
}

type Entry = readonly [name: string, value: unknown]

/** Undefined for a value without parts. */
function entriesOf(value: unknown): readonly Entry[] | undefined {
  return typeof value === 'object' && value !== null ? Object.entries(value) : undefined
}

/** Parts that are shown at a time. */
const PAGE = 50
/** Small branches are open at first, down to this depth. */
const OPEN_DEPTH = 2
const OPEN_ENTRIES = 12

function Branch({ entries, depth }: { readonly entries: readonly Entry[]; readonly depth: number }): ReactElement {
  const [count, setCount] = useState(PAGE)
  return (
    <ul className="json">
      {entries.slice(0, count).map(([name, value]) => (
        <li key={name}>
          <Node name={name} value={value} depth={depth} />
        </li>
      ))}
      {entries.length > count && (
        <li>
          <button type="button" className="link" onClick={() => setCount(count + PAGE)}>
            Show more of {entries.length.toLocaleString()}
          </button>
        </li>
      )}
    </ul>
  )
}

interface NodeProps {
  readonly name: string
  readonly value: unknown
  readonly depth: number
}

function Node({ name, value, depth }: NodeProps): ReactElement {
  const entries = entriesOf(value)
  const [isOpen, setOpen] = useState(depth < OPEN_DEPTH && (entries?.length ?? 0) <= OPEN_ENTRIES)
  if (entries === undefined || entries.length === 0) {
    return (
      <p>
        <span className="name">{name}</span> {entries === undefined ? leafOf(value) : emptyOf(value)}
      </p>
    )
  }
  return (
    <details open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        <span className="name">{name}</span> <small>{sizeOf(value, entries.length)}</small>
      </summary>
      {isOpen && <Branch entries={entries} depth={depth + 1} />}
    </details>
  )
}

function emptyOf(value: unknown): string {
  return Array.isArray(value) ? '[]' : '{}'
}

function sizeOf(value: unknown, count: number): string {
  const [one, many] = Array.isArray(value) ? ['item', 'items'] : ['field', 'fields']
  return `${count.toLocaleString()} ${count === 1 ? one : many}`
}

/** Units of a text that are shown at first. */
const TEXT_MAX = 400

function leafOf(value: unknown): ReactNode {
  if (typeof value !== 'string') return <span data-kind={typeof value}>{JSON.stringify(value)}</span>
  return value.length > TEXT_MAX ? <LongText text={value} /> : <span data-kind="string">{value}</span>
}

function LongText({ text }: { readonly text: string }): ReactElement {
  const [isWhole, setWhole] = useState(false)
  return (
    <span data-kind="string">
      {isWhole ? text : `${truncate(text, TEXT_MAX)}… `}
      {!isWhole && (
        <button type="button" className="link" onClick={() => setWhole(true)}>
          Show all {text.length.toLocaleString()} characters
        </button>
      )}
    </span>
  )
}
