/**
 * Compares a device's encrypted documents with the server, which may have lost them in a restore. Subscribing shows
 * that, and gives them back where the role allows it. An operator could not tell what is missing, or repair it.
 */
import { documentOf, recordPrefix } from '../../local/record-listing.ts'
import { forEachDocument, type Holdings, report, visit } from '../holdings.ts'
import type { Keyring } from '../identity/keyring.ts'
import { failInStorage } from '../identity/vault.ts'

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

/** Returns what the server still lacks afterwards, by id. */
export async function compare(holdings: Holdings, ids: Iterable<string>): Promise<Map<string, string>> {
  const lacking = new Map<string, string>()
  await forEachDocument(holdings, ids, async (id) => {
    const found = await visit(holdings, id, ({ bridge }) => bridge.carrier.access?.lacking)
    if (found) lacking.set(id, found)
  })
  return lacking
}
