/** Events about changes of documents. They are thin: which document, which version, and what kind of change. */
import type { DocumentHead, LogEntry } from '@joinery/sync'
import { documentAttributes, loggedOperation } from '../documents/attributes.ts'

export type EventKind = 'document.created' | 'document.updated' | 'document.deleted' | 'document.access'

export interface DocumentEvent {
  readonly kind: EventKind
  readonly document: string
  readonly version: number
  readonly incarnation: string
  /** In the tenant's order of arrival. */
  readonly position: number
  /** When the change was stored. RFC 3339. */
  readonly time: string
}

/** One event for each change, except that updates of a document which follow each other become one. */
export function eventsOf(entries: readonly LogEntry[], heads: ReadonlyMap<string, DocumentHead>): DocumentEvent[] {
  return withoutCovered(
    entries.map((entry) => {
      const { key, version, incarnation, position } = entry
      const { time } = loggedOperation(entry)
      return { kind: kindOf(entry, heads.get(key.id)), document: key.id, version, incarnation, position, time }
    }),
  )
}

/** Leaves out updates that the next event of the same document covers. */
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

/** When the earliest of the changes was made that these events are about; undefined for none. */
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

/** The request about an event. It is the same each time that the event is sent. */
export function messageOf(
  webhook: { readonly id: string; readonly tenant: string },
  { kind, document, version, incarnation, position, time }: DocumentEvent,
): { readonly id: string; readonly body: string } {
  const data = { tenant: webhook.tenant, document, version, incarnation }
  // A store whose files were restored uses positions again, and receivers drop events with an id that they know.
  const id = `${webhook.id}-${position}-${Date.parse(time)}`
  return { id, body: JSON.stringify({ type: kind, timestamp: time, data }) }
}
