/** Document change events. They carry no content, only the document id, the version and the kind of change. */
import type { DocumentHead, LogEntry } from '@joinery/sync'
import { documentAttributes, loggedOperation } from '../../documents/attributes.ts'

export type EventKind = 'document.created' | 'document.updated' | 'document.deleted' | 'document.access'

export interface DocumentEvent {
  readonly kind: EventKind
  readonly document: string
  readonly version: number
  readonly incarnation: string
  /** The change's position in the tenant's log. */
  readonly position: number
  /** When the change was stored, as an RFC 3339 timestamp. */
  readonly time: string
}

/** Converts log entries to events, collapsing consecutive updates of a document into one. */
export function eventsOf(entries: readonly LogEntry[], heads: ReadonlyMap<string, DocumentHead>): DocumentEvent[] {
  return withoutCovered(
    entries.map((entry) => {
      const { key, version, incarnation, position } = entry
      const { time } = loggedOperation(entry)
      return { kind: kindOf(entry, heads.get(key.id)), document: key.id, version, incarnation, position, time }
    }),
  )
}

/** Drops each update event that is directly followed by another update of the same document. */
export function withoutCovered(events: readonly DocumentEvent[]): DocumentEvent[] {
  const next = new Map<string, EventKind>()
  const kept: DocumentEvent[] = []
  for (const event of events.toReversed()) {
    const isCovered = event.kind === 'document.updated' && next.get(event.document) === 'document.updated'
    if (!isCovered) kept.push(event)
    next.set(event.document, event.kind)
  }
  return kept.reverse()
}

/** Returns the time of the earliest event, or undefined if there are none. */
export function oldestMs(events: readonly DocumentEvent[]): number | undefined {
  return events.length === 0 ? undefined : Math.min(...events.map(({ time }) => Date.parse(time)))
}

function kindOf(entry: LogEntry, head: DocumentHead | undefined): EventKind {
  const { type } = loggedOperation(entry).op
  if (type === 'delete') return 'document.deleted'
  if (type === 'access' || type === 'invitation') return 'document.access'
  const isCurrent = head?.incarnation === entry.incarnation
  const base = isCurrent ? documentAttributes(head).base : 0
  return entry.version === base + 1 ? 'document.created' : 'document.updated'
}

/** Builds an event's message id and body, which are identical on every retry. */
export function messageOf(
  webhook: { readonly id: string; readonly tenant: string },
  { kind, document, version, incarnation, position, time }: DocumentEvent,
): { readonly id: string; readonly body: string } {
  const data = { tenant: webhook.tenant, document, version, incarnation }
  // Include the time, because a restored store reuses positions and receivers deduplicate events by id.
  const id = `${webhook.id}-${position}-${Date.parse(time)}`
  return { id, body: JSON.stringify({ type: kind, timestamp: time, data }) }
}
