/** Converts Automerge objects. Reads the backend, which unlike the JavaScript value has types, ids and conflicts. */
import type { getBackend } from '@automerge/automerge'
import { fromData } from '../plain-data.ts'
import { type Location, listOf, mapOf, plain, type RootType, type Value } from '../value.ts'
import { readSpans } from './spans.ts'

export type Backend = ReturnType<typeof getBackend>

export const ROOT = '_root'

export function readMember(
  doc: Backend,
  parent: string,
  key: string | number,
  location: Location,
  wanted?: RootType,
): Value {
  const hidden = doc.getAll(parent, key).length - 1
  if (hidden > 0) location.lose(`conflicting values that do not show are omitted: ${hidden}`)
  const [type, data] = doc.getWithType(parent, key) ?? []
  const id = data as string
  const read = (step: string | number) => readMember(doc, id, step, location.at(step))
  switch (type) {
    case 'map':
    case 'table':
      return { ...mapOf(doc.keys(id).map((name) => [name, read(name)])), id }
    case 'list':
      return { ...listOf(Array.from({ length: doc.length(id) }, (_, i) => read(i))), id }
    case 'text': {
      const value = readText(doc, id, location, wanted)
      // Automerge makes a text of every string. Nested ones are mostly ids and states, whose letters must not merge.
      return value.kind === 'text' && parent !== ROOT ? plain(value.json) : { ...value, id }
    }
    case 'counter':
      return { kind: 'pnCounter', json: Number(data) }
    default:
      return fromData(data, location)
  }
}

function readText(doc: Backend, id: string, location: Location, wanted: RootType | undefined): Value {
  const spans = doc.spans(id)
  const isRich = spans.some((span) => span.type === 'block' || Object.keys(span.marks ?? {}).length > 0)
  if (wanted === undefined ? isRich : wanted === 'richText') return readSpans(spans, location)
  if (isRich) location.lose('the marks and blocks of a text are omitted')
  const parts = spans.map((span, i) => (span.type === 'text' ? span.value : i > 0 ? '\n' : ''))
  return { kind: 'text', json: parts.join('') }
}
