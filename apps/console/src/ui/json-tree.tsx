/** A JSON value as a tree. Branches are only rendered while they are open, so values may be large. */
import type { Path, RichNode } from '@joinery/core'
import { truncate } from '@joinery/core/internal'
import { createContext, type ReactElement, type ReactNode, use, useState } from 'react'
import { RichText } from './rich-text.tsx'
import { usePaged } from './use-paged.tsx'

export interface JsonTreeProps {
  readonly value: unknown
  /** The paths in `value` that hold rich text. */
  readonly richTexts?: readonly Path[]
}

const RichValues = createContext<ReadonlySet<unknown>>(new Set())

export function JsonTree({ value, richTexts = [] }: JsonTreeProps): ReactElement {
  const entries = entriesOf(value)
  if (entries === undefined) return <p className="json">{leafOf(value)}</p>
  if (entries.length === 0) return <p className="json hint">empty</p>
  const rich = new Set(richTexts.map((path) => path.reduce((at, step) => Reflect.get(at, step), value as object)))
  return (
    <RichValues value={rich}>
      <Branch entries={entries} depth={0} />
    </RichValues>
  )
}

type Entry = readonly [name: string, value: unknown]

/** Undefined for a value without parts. */
function entriesOf(value: unknown): readonly Entry[] | undefined {
  return typeof value === 'object' && value !== null ? Object.entries(value) : undefined
}

/** Small branches are open at first, down to this depth. */
const OPEN_DEPTH = 2
const OPEN_ENTRIES = 12

function Branch({ entries, depth }: { readonly entries: readonly Entry[]; readonly depth: number }): ReactElement {
  const [shown, more] = usePaged(entries)
  return (
    <ul className="json">
      {shown.map(([name, value]) => (
        <li key={name}>
          <Node name={name} value={value} depth={depth} />
        </li>
      ))}
      {more && <li>{more}</li>}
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
  const isRich = use(RichValues).has(value)
  const [isOpen, setOpen] = useState(isRich || (depth < OPEN_DEPTH && (entries?.length ?? 0) <= OPEN_ENTRIES))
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
        <span className="name">{name}</span> <small>{isRich ? 'rich text' : sizeOf(value, entries.length)}</small>
      </summary>
      {isOpen && (isRich ? <RichText document={value as RichNode} /> : <Branch entries={entries} depth={depth + 1} />)}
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
