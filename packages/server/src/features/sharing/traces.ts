/** Finds references to a person in a stored document: their role, their invitations and mentions in its history. */
import type { DocumentHead, Store } from '@joinery/sync'
import { authorOf, documentAttributes } from '../../documents/attributes.ts'
import { yieldToEventLoop } from '../../documents/yield-to-event-loop.ts'
import { grantedTo } from '../../permissions/grant.ts'
import type { PersonDocument } from './people.ts'

export interface Traces extends Omit<PersonDocument, 'id' | 'type'> {
  /** Whether the log or snapshot mentions the person, as an author or otherwise. */
  readonly isInHistory: boolean
}

const PAGE = 1_000

export async function tracesOf(store: Store, head: DocumentHead, who: string): Promise<Traces> {
  const { access, suspended, invitations = [], base } = documentAttributes(head)
  // Most entries do not contain the name and need not be parsed.
  const quoted = JSON.stringify(who)
  let isInLog = false
  let firstChange: string | undefined
  let lastChange: string | undefined
  for (let after = Math.max(head.compactedVersion, base); after < head.version;) {
    const entries = await store.log(head.key, { after, limit: PAGE })
    for (const entry of entries.filter(({ attributes }) => attributes.includes(quoted))) {
      isInLog = true
      const { author, time } = authorOf(entry)
      if (author !== who) continue
      firstChange ??= time
      lastChange = time
    }
    // If a concurrent compaction removed entries, their authors are found in the snapshot, which is read below.
    after = entries.at(-1)?.version ?? head.version
    await yieldToEventLoop()
  }
  const snapshot = await store.snapshot(head.key)
  const isInSnapshot = snapshot?.attributes.includes(quoted) === true
  const suspendedRole = grantedTo(suspended, who)
  return {
    role: grantedTo(access, who),
    ...(suspendedRole !== 'none' && { suspendedRole }),
    invitations: invitations.filter(({ by }) => by === who).length,
    wrote: isInSnapshot || firstChange !== undefined,
    ...(firstChange !== undefined && { firstChange }),
    ...(lastChange !== undefined && { lastChange }),
    isInHistory: isInLog || isInSnapshot,
  }
}
