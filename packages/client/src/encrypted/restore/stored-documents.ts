/**
 * Compares a device's encrypted documents with the server, which may have lost them in a restore. Subscribing shows
 * that, and gives them back where the role allows it. An operator could not tell what is missing, or repair it.
 */
import { defineSchema, type FieldSpecs } from '@joinery/core'
import { refuse } from '@joinery/http-client/common'
import type { ClientParts } from '../../client/parts.ts'
import { documentOf, recordPrefix } from '../../local/record-listing.ts'
import type { DocReplica } from '../../local/storage-provider.ts'
import { outboxOf } from '../../outbox/outbox.ts'
import type { Bridge } from '../document/bridge.ts'
import { whenRestored } from '../document/restoring.ts'
import type { Keyring } from '../identity/keyring.ts'
import { failInStorage } from '../identity/vault.ts'
import { isOffline } from '../request-failures.ts'

/** One person's encrypted documents on this device. */
export interface Holdings {
  readonly keyring: Keyring
  readonly parts: ClientParts
  readonly isEncrypted: (id: string) => boolean
  readonly bridgeOf: (replica: DocReplica<FieldSpecs>) => Bridge<FieldSpecs>
}

/** Has the id of the server's store with which all documents were last compared. */
const RECORD = 'store'

const following = new WeakSet<Keyring>()

/** Compares all documents if the server has another store. A failure is reported in the status of the keys. */
export async function followStore(holdings: Holdings): Promise<void> {
  const { keyring } = holdings
  const { storeId } = keyring.options.context.session
  const vault = keyring.state === 'ready' ? keyring.device?.vault : undefined
  if (!vault || !storeId || following.has(keyring)) return
  following.add(keyring)
  try {
    const before = await vault.read<string>(RECORD)
    if (before === storeId) return
    if (before !== undefined) await compare(holdings, await documentsOf(holdings))
    await vault.write(RECORD, storeId)
  } catch (error) {
    // The next check of the identity repeats the comparison.
    report(keyring, error as Error)
  } finally {
    following.delete(keyring)
  }
}

/** Compares documents that the server no longer lists, which shows a restore even if the store has kept its id. */
export function compareSoon(holdings: Holdings, ids: readonly string[]): void {
  compare(holdings, ids).catch((error: Error) => report(holdings.keyring, error))
}

function report(keyring: Keyring, error: Error): void {
  if (keyring.isClosed || isOffline(error)) return
  keyring.error = error
  keyring.changed.emit()
}

/** Returns the ids of the encrypted documents that are open or stored. */
export async function documentsOf({ keyring, parts, isEncrypted }: Holdings): Promise<Set<string>> {
  const { context } = keyring.options
  const stored = await (await context.storage())?.store.values(recordPrefix(context.scope)).catch(failInStorage)
  const ids = [
    ...[...parts.documents.living].map(({ id }) => id),
    ...(stored ?? []).map(({ name }) => documentOf(name)),
  ]
  return new Set(ids.filter(isEncrypted))
}

/** Returns what the server still lacks afterwards, by id. One document that fails does not keep the others back. */
export async function compare(holdings: Holdings, ids: Iterable<string>): Promise<Map<string, string>> {
  const [queue, lacking] = [[...ids], new Map<string, string>()]
  const failures: unknown[] = []
  async function work(): Promise<void> {
    for (let id = queue.shift(); id !== undefined; id = queue.shift()) {
      const found = await lackingOf(holdings, id).catch((error: unknown) => void failures.push(error))
      if (found) lacking.set(id, found)
    }
  }
  await Promise.all(Array.from({ length: holdings.keyring.options.limits.listReadsMax }, work))
  if (failures.length > 0) throw failures[0]
  return lacking
}

async function lackingOf(holdings: Holdings, id: string): Promise<string> {
  const { keyring, parts, bridgeOf } = holdings
  const { context } = keyring.options
  const isConnected = (): boolean => context.session.online && !keyring.isClosed && !context.turn.isOver
  const requireConnection = () => isConnected() || refuse('CLIENT_OFFLINE', 'comparing documents needs a connection')
  const lackingIn = async (replica: DocReplica<FieldSpecs>): Promise<string | undefined> => {
    const bridge = bridgeOf(replica)
    await replica.loaded
    await bridge.until(() => bridge.carrier.isLive || !!bridge.carrier.refusal || !isConnected())
    await whenRestored(bridge)
    requireConnection()
    return bridge.isClosed ? undefined : (bridge.carrier.access?.lacking ?? '')
  }
  requireConnection()
  const open = [...parts.documents.living].findLast((each) => each.id === id && parts.documents.isOpen(id))
  const schemaless = { beforeMerge() {} }
  const options = { id, context, schema: defineSchema({}), type: 'doc', types: undefined, seed: undefined, schemaless }
  const lacking = await (open
    ? lackingIn(open.replica)
    : outboxOf(parts).background.run(options, isConnected, lackingIn))
  // Undefined if the document was opened or closed meanwhile.
  return lacking ?? lackingOf(holdings, id)
}
