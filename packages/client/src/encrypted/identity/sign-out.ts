/** Takes a person's keys and encrypted documents off this device. */
import { defineSchema, type FieldSpecs } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import type { ClientParts } from '../../client/parts.ts'
import type { DocReplica } from '../../client/storage-provider.ts'
import { documentOf, recordPrefix } from '../../local/record-listing.ts'
import { undoName } from '../../local/records.ts'
import { outboxOf } from '../../outbox/outbox.ts'
import { unsentIn } from '../../outbox/stored-edits.ts'
import { forget } from '../../removal/removal.ts'
import type { Bridge } from '../document/bridge.ts'
import { whenRestored } from '../document/restoring.ts'
import { fail } from '../errors.ts'
import { departureOf } from './departures.ts'
import { activeHolders, includesKey } from './identity-log.ts'
import type { Keyring } from './keyring.ts'
import type { SignOutOptions } from './types.ts'
import { failInStorage } from './vault.ts'

interface Leaving {
  readonly keyring: Keyring
  readonly parts: ClientParts
  readonly isEncrypted: (id: string) => boolean
}

/** The departure comes after the documents, so that a device that fails to remove one can still send its edits. */
export async function signOut(leaving: Leaving, { unsent, lastKeys }: SignOutOptions = {}): Promise<void> {
  const { keyring } = leaving
  await keyring.update()
  if (lastKeys !== 'drop') requireOtherHolder(keyring)
  if (unsent !== 'drop') {
    await requireSent(leaving)
    for (const id of await documentsOf(leaving)) await requireOnServer(leaving, id)
  }
  await forgetDocuments(leaving, unsent)
  await keyring.update(async ({ who, pair }) => {
    if (lastKeys !== 'drop') requireOtherHolder(keyring)
    const joined = keyring.listing.identities.filter(
      ({ added, departed }) => includesKey(added, pair.sign) && !departed.includes(pair.sign),
    )
    const keys = joined.map(({ key }) => key.sign)
    return keys.length > 0 ? departureOf(who, pair, keys) : undefined
  })
  await keyring.erase()
}

/** Only a device that is ready has passed all of its keys on to the current identity. */
function requireOtherHolder(keyring: Keyring): void {
  const { keys, state, rival, device } = keyring
  if (keys.length === 0) return
  const holders = state === 'ready' ? activeHolders(rival ?? keyring.identity) : []
  if (holders.some(({ sign }) => sign !== device?.pair.sign)) return
  fail('ENCRYPTION_LAST_DEVICE', 'no other device or recovery code is known to have the keys')
}

async function requireSent({ keyring, parts, isEncrypted }: Leaving): Promise<void> {
  const { context } = keyring.options
  const open = [...parts.documents.living].filter(({ status }) => status.pending + status.refused > 0)
  const storage = await context.storage()
  const stored = storage ? await unsentIn(storage, context).catch(failInStorage) : []
  // The storage lags behind an open document, whose status is exact.
  const closed = stored.filter((id) => !parts.documents.isOpen(id))
  const id = [...open.map((each) => each.id), ...closed].find(isEncrypted)
  if (id !== undefined) refuse('CLIENT_UNSENT', `"${id}" has unsent or refused edits`)
  if ([...parts.features].some((feature) => feature.status?.().uploads))
    refuse('CLIENT_UNSENT', 'files are waiting to be uploaded')
}

/** A restored server may lack saved edits. Subscribing shows that, and gives them back where the role allows it. */
async function requireOnServer(leaving: Leaving, id: string): Promise<void> {
  const { keyring, parts } = leaving
  const { context } = keyring.options
  const open = [...parts.documents.living].findLast((each) => each.id === id && parts.documents.isOpen(id))
  const { background } = outboxOf(parts)
  const schemaless = { beforeMerge() {} }
  const options = { id, context, schema: defineSchema({}), type: 'doc', types: undefined, seed: undefined, schemaless }
  const lackingIn = async (replica: DocReplica<FieldSpecs>): Promise<string | undefined> => {
    const { bridge } = replica as typeof replica & { readonly bridge: Bridge<FieldSpecs> }
    await replica.loaded
    await bridge.until(() => bridge.carrier.isLive || !!bridge.carrier.refusal || !context.session.online)
    await whenRestored(bridge)
    if (!context.session.online) refuse('CLIENT_OFFLINE', 'signing out needs a connection')
    return bridge.isClosed ? undefined : (bridge.carrier.access?.lacking ?? '')
  }
  const lacking = await (open ? lackingIn(open.replica) : background.run(options, () => true, lackingIn))
  // The document was opened or closed meanwhile.
  if (lacking === undefined) return requireOnServer(leaving, id)
  if (lacking !== '') refuse('CLIENT_UNSENT', `"${id}": ${lacking}`)
}

/** Returns the ids of the encrypted documents that are open or stored. */
async function documentsOf({ keyring, parts, isEncrypted }: Leaving): Promise<Set<string>> {
  const { context } = keyring.options
  const stored = await (await context.storage())?.store.values(recordPrefix(context.scope)).catch(failInStorage)
  const ids = [
    ...[...parts.documents.living].map(({ id }) => id),
    ...(stored ?? []).map(({ name }) => documentOf(name)),
  ]
  return new Set(ids.filter(isEncrypted))
}

async function forgetDocuments(leaving: Leaving, unsent: 'drop' | undefined): Promise<void> {
  const { keyring, parts, isEncrypted } = leaving
  const { context } = keyring.options
  const { documents } = parts
  const living = [...documents.living].filter(({ id }) => isEncrypted(id))
  // What such a document has left to send is upkeep, such as compaction.
  const withoutEdits = new Set<string>()
  for (const document of living) {
    while (!document.isClosed && documents.isOpen(document.id)) {
      const { isReady, id, status } = document
      if (isReady && status.pending + status.refused === 0) withoutEdits.add(id)
      else withoutEdits.delete(id)
      await document.close()
    }
  }
  for (const id of new Set([...living.map((each) => each.id), ...(await documentsOf(leaving))])) {
    await forget(parts, id, unsent || withoutEdits.has(id) ? { unsent: 'drop' } : undefined)
    await context.shelf?.write(undoName(context.scope, id), undefined)
  }
}
