/**
 * Notifies the other servers of new document versions. NOTIFY runs in the commit's transaction, so a notification
 * arrives only once the commit is visible.
 */
import type { DocumentKey, StoreEvent } from '@joinery/sync'

/** Identifies the sender, so that it can ignore its own notifications. */
export type Sender = string

interface Committed {
  readonly key: DocumentKey
  readonly version: number
}

/** Returns the notification channel. It must be a lowercase SQL identifier, as valid schema names are. */
export function channelOf(schema: string): string {
  return `joinery_${schema}`
}

/** Encodes a batch of commits as notification payloads of at most `bytesMax` bytes each. */
export function encodeNotifications(sender: Sender, commits: readonly Committed[], bytesMax: number): string[] {
  const head = `[${ascii(sender)}`
  const payloads: string[] = []
  let payload = head
  for (const { key, version } of commits) {
    const part = `,[${ascii(key.tenant)},${ascii(key.id)},${version}]`
    // The key is too long for any notification. Send a gap instead, which makes watchers check all documents.
    if (head.length + part.length + 1 > bytesMax) return [`${head}]`]
    if (payload.length + part.length + 1 > bytesMax) {
      payloads.push(`${payload}]`)
      payload = head
    }
    payload += part
  }
  return commits.length === 0 ? [] : [...payloads, `${payload}]`]
}

/** Encodes a string as ASCII-only JSON, because the database's encoding may not support every character. */
function ascii(text: string): string {
  return JSON.stringify(text).replace(
    /[\u007f-\uffff]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}

/** Returns the slot number that identifies the server that sent a notification. */
export function slotOf(payload: string | undefined): string | undefined {
  return /^\["(\d+)\./.exec(payload ?? '')?.[1]
}

/** Decodes a notification. Returns no events if this process sent it, and a `gap` event if it is malformed. */
export function decodeNotification(sender: Sender, payload: string | undefined): readonly StoreEvent[] {
  // Skip this process's own notifications without parsing. They are often half or more of the total.
  if (payload?.startsWith(`["${sender}"`)) return []
  let parts: unknown
  try {
    parts = JSON.parse(payload ?? '')
  } catch {
    // Report a malformed payload as a gap, which makes watchers reread everything.
    return [{ type: 'gap' }]
  }
  if (!Array.isArray(parts)) return [{ type: 'gap' }]
  const [, ...commits] = parts as unknown[]
  return commits.length === 0 ? [{ type: 'gap' }] : commits.map(eventOf)
}

function eventOf(commit: unknown): StoreEvent {
  const [tenant, id, version] = Array.isArray(commit) ? (commit as unknown[]) : []
  if (typeof tenant !== 'string' || typeof id !== 'string' || !Number.isSafeInteger(version)) return { type: 'gap' }
  return { type: 'commit', key: { tenant, id }, version: version as number }
}
