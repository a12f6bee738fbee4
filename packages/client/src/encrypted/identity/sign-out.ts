/** Takes a person's keys and encrypted documents off this device. */

import type { FieldSpecs } from '@joinery/core'
import type { ClientError } from '@joinery/http-client/common'
import { refuse } from '@joinery/http-client/common'
import { undoName } from '../../local/records.ts'
import { unsentIn } from '../../outbox/stored-edits.ts'
import { forget } from '../../removal/removal.ts'
import type { Bridge } from '../document/bridge.ts'
import { fail } from '../errors.ts'
import type { Holdings } from '../holdings.ts'
import { withoutRenewal } from '../members/renewal.ts'
import { compare, documentsOf } from '../restore/stored-documents.ts'
import { departureOf } from './departures.ts'
import { activeHolders, includesKey } from './identity-log.ts'
import type { Keyring } from './keyring.ts'
import type { SignOutOptions } from './types.ts'
import { failInStorage } from './vault.ts'

export function signOut(leaving: Holdings, options: SignOutOptions = {}): Promise<void> {
  return withoutRenewal(leaving.keyring, () => leave(leaving, options))
}

/** The departure comes after the documents, so that a device that fails to remove one can still send its edits. */
async function leave(leaving: Holdings, { unsent, lastKeys }: SignOutOptions): Promise<void> {
  const { keyring } = leaving
  await keyring.update()
  if (lastKeys !== 'drop') requireOtherHolder(keyring)
  if (unsent !== 'drop') {
    const [lacking] = await compare(leaving, await documentsOf(leaving))
    if (lacking) refuse('CLIENT_UNSENT', `"${lacking[0]}": ${lacking[1]}`)
    await requireSent(leaving)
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

async function requireSent({ keyring, parts, isEncrypted }: Holdings): Promise<void> {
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

async function forgetDocuments(leaving: Holdings, unsent: 'drop' | undefined): Promise<void> {
  const { keyring, parts, isEncrypted } = leaving
  const { context } = keyring.options
  const { documents } = parts
  const living = [...documents.living].filter(({ id }) => isEncrypted(id))
  // What such a document has left to send is upkeep, such as compaction.
  const withoutEdits = new Set<string>()
  for (const document of living) {
    await conceal(leaving.encrypted(document.replica).bridge)
    while (!document.isClosed && documents.isOpen(document.id)) {
      const { isReady, id, status } = document
      if (isReady && status.pending + status.refused === 0) withoutEdits.add(id)
      else withoutEdits.delete(id)
      await document.close().catch((error: ClientError) => {
        // The caller has checked for unsent edits, or is to drop them.
        if (error.code !== 'CLIENT_UNSENT') throw error
      })
    }
  }
  for (const id of new Set([...living.map((each) => each.id), ...(await documentsOf(leaving))])) {
    await forget(parts, id, unsent || withoutEdits.has(id) ? { unsent: 'drop' } : undefined)
    await context.shelf?.write(undoName(context.scope, id), undefined)
  }
}

/** A closed document tells its listeners nothing, so the application would go on showing it. */
async function conceal(bridge: Bridge<FieldSpecs>): Promise<void> {
  if (bridge.isClosed) return
  await bridge.read()
  await bridge.flush()
  bridge.isConcealed = true
  bridge.plaintext.rebuild([], undefined, undefined)
  bridge.options.onChange({ origin: 'reset', patches: [] })
  bridge.changed.emit()
}
