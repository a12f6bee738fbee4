/** Moves a person's private edits into a document that others have begun. */
import type { FieldSpecs } from '@joinery/core'
import { inspect, isAccepted, type Opened } from '../content/inspect.ts'
import type { Bridge } from '../document/bridge.ts'
import { onStoredSeed } from '../document/reseed.ts'
import type { Membership } from '../keys/membership.ts'

export const privateIn = ({ inbox }: Pick<Bridge<FieldSpecs>, 'inbox'>, { outside }: Membership): Opened[] =>
  inbox.accepted.filter(({ sender }) => outside.has(sender.epoch))

export async function sharePrivateEdits<S extends FieldSpecs>(
  bridge: Bridge<S>,
  membership: Membership,
): Promise<void> {
  const { inbox, outbox } = bridge
  const unread = bridge.edits.seed ? [...inbox.envelopes.values()].filter((each) => !isAccepted(each)) : []
  const stored = await Promise.all(unread.map(({ text }) => inspect(membership, text, { isOwn: false })))
  outbox.flush()
  const edits = privateIn(bridge, membership)
  const repeated = onStoredSeed(bridge.options, bridge.edits.seed, edits, stored.filter(isAccepted))
  if (repeated) outbox.write(repeated, edits, membership.sealer)
  else for (const envelope of edits) outbox.write(envelope.part, [envelope], membership.sealer)
}
