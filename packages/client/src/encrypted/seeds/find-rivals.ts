/** Finds the unsent edits that were made on another seed than the rest of the document. */
import { type ActorId, type ChangeRecord, isSeedActor } from '@joinery/core'
import { type SeededHistory, seededHistories } from '@joinery/core/internal'
import type { DocReplica } from '../../local/storage-provider.ts'
import type { CarrierFields } from '../content/carrier.ts'
import type { Opened } from '../content/inspect.ts'
import { replay } from '../content/replay.ts'
import { partsOf, recordsOf } from '../document/compactor.ts'
import type { Inbox } from '../document/inbox.ts'
import { addedBy, removesEnvelopes } from '../unconfirmed/additions.ts'

/** A seed that nobody else has seen, with the edits that were made on it. */
export interface Rival {
  readonly seed: ActorId
  readonly history: SeededHistory<ChangeRecord>
  readonly envelopes: readonly Opened[]
}

const authorOf = ({ header }: ChangeRecord): ActorId => header.actor

/** If the document has no other content, the seed that the device has stored first is no rival. */
export function findRivals(inbox: Inbox, carrier: DocReplica<CarrierFields>): Rival[] {
  const seeded = inbox.seeded.intersection(inbox.unsent)
  if (seeded.size === 0) return []
  const seeds = new Set(inbox.editsIn(seeded).map(authorOf).filter(isSeedActor))
  if (seeds.size === 1 && inbox.count('accepted') <= inbox.unsent.size) return []
  const pending = carrier.state?.pending ?? []
  // An envelope that replaces others, as a pack does, may have stored content. Members cannot read a draft.
  const added = pending.filter((change) => change.state !== 'sent' && !removesEnvelopes(carrier.doc, change))
  const unseen = new Set([...addedBy(carrier.doc, added), ...inbox.drafts])
  const { accepted } = inbox
  const byId = new Map(accepted.map((envelope) => [envelope.id, envelope]))
  const unsent = addedBy(carrier.doc, pending).flatMap((id) => (inbox.unsent.has(id) && byId.get(id)) || [])
  const rivals = seededHistories(recordsOf(unsent))
    .flatMap((history) => rivalOf(history, unsent, accepted) ?? [])
    .filter(({ envelopes }) => envelopes.every(({ id }) => unseen.has(id) || !seeded.has(id)))
  return replay(partsOf(without(accepted, rivals))).steps.length > 0 ? rivals : rivals.slice(1)
}

export function without(envelopes: readonly Opened[], rivals: readonly Rival[]): Opened[] {
  const ids = new Set(rivals.flatMap((rival) => rival.envelopes.map(({ id }) => id)))
  return envelopes.filter(({ id }) => !ids.has(id))
}

/** Returns undefined if other content has the history, or depends on it. */
function rivalOf(history: Rival['history'], unsent: readonly Opened[], all: readonly Opened[]): Rival | undefined {
  const lasts = new Map(history.map(({ header }) => [header.actor, header.first]))
  const isPart = ({ header }: ChangeRecord): boolean => header.first <= (lasts.get(header.actor) ?? 0)
  const envelopes = unsent.filter(({ part }) => part.kind === 'changes' && part.records.every(isPart))
  const rival = { seed: authorOf(history[0]), history, envelopes }
  const isUsed = without(all, [rival]).some(({ part }) =>
    part.kind === 'snapshot'
      ? part.version.get(rival.seed) > 0
      : part.records.some(({ header }) => [header, ...header.deps].some(({ actor }) => lasts.has(actor))),
  )
  return isUsed ? undefined : rival
}
