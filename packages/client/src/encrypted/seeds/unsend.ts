/** Takes envelopes out of the carrier's pending changes. The changes keep their dots, so later ones stay valid. */
import { restampChanges } from '@joinery/core'
import { leaveOutFields } from '@joinery/core/internal'
import type { ReplicaParts } from '../../document/replica-hooks.ts'
import { baseIn } from '../../local/base-in-log.ts'
import { type LocalChange, localChange } from '../../local/pending-changes.ts'
import { restamped } from '../../local/restamp.ts'
import { stateOf } from '../../refusals/rebuild.ts'
import { type CarrierFields, ENVELOPES, FILES } from '../content/carrier.ts'
import { addedBy } from '../unconfirmed/additions.ts'

/**
 * @param ids envelopes that have never been sent.
 * @param log the stored one, if the history in memory has been compacted.
 */
export async function unsend(
  { copy, subscription }: ReplicaParts<CarrierFields>,
  ids: ReadonlySet<string>,
  log: readonly Uint8Array[] | undefined,
): Promise<void> {
  const { doc, actor, pending, remote, position } = copy.state
  const adding = new Set(pending.filter((change) => addedBy(doc, [change]).some((id) => ids.has(id))))
  const base = adding.size > 0 && baseIn(copy, log)
  if (!base) return
  const actors = new Set(adding.values().map((change) => change.actor))
  const emptied = (change: LocalChange): LocalChange =>
    adding.has(change) ? { ...change, bytes: leaveOutFields(change.bytes, isContent) } : change
  const theirs = pending.filter((change) => actors.has(change.actor)).map(emptied)
  const relinked = restamped(theirs, (each) => restampChanges(each, {})).values()
  const next = pending.map(({ actor, bytes, order }) =>
    actors.has(actor) ? (relinked.next().value as LocalChange) : localChange(bytes, order, 'made'),
  )
  await subscription.replace(stateOf(copy, actor, base, next, remote?.position ?? position))
}

const isContent = (field: string): boolean => field === ENVELOPES || field === FILES
