/**
 * Up to 0.4.0, a document had no grants until its first one, and until then everybody owned it, unless its tenant had
 * rules. Such documents get that as a grant. Every later head has grants, if only an empty set, so a second run is
 * harmless: the mark only saves the scan, and is not copied, because a backup may be joined with an older one.
 */
import { readHeads } from '@joinery/storage/archive'
import { type DocumentHead, type OnDamaged, ownValuePrefix, type Store, StoreError } from '@joinery/sync'
import { isCompanionTenant } from '@joinery/sync/internal'
import { documentAttributes, listingOf, writeDocumentAttributes } from '../documents/attributes.ts'
import { unlessDamaged } from '../documents/watched-store.ts'
import type { Grants } from '../permissions/grant.ts'
import type { TenantRules } from '../permissions/tenant-rules.ts'
import { EVERYBODY } from '../permissions/who.ts'

const MARK = `${ownValuePrefix}grants-format`
const FORMAT = '2'
/** Concurrent commits share a flush. */
const COMMITS_MAX = 500

export async function grantOpenDocuments(store: Store, rules: TenantRules, onDamaged: OnDamaged): Promise<void> {
  if ((await unlessDamaged(store.value(MARK))) === FORMAT) return
  const open: DocumentHead[] = []
  const flush = () => Promise.all(open.splice(0).map((head) => grantToEverybody(store, head)))
  for await (const head of readHeads(store, {}, undefined, onDamaged)) {
    const { tenant } = head.key
    if (head.deleted || isCompanionTenant(tenant) || rules.of(tenant) !== undefined || !lacksGrants(head)) continue
    if (open.push(head) === COMMITS_MAX) await flush()
  }
  await flush()
  await store.setValue(MARK, FORMAT)
}

/** Gives a head from an earlier release an empty set of grants, so that `grantOpenDocuments` leaves it closed. */
export function keptClosed(head: DocumentHead): DocumentHead {
  return lacksGrants(head) ? { ...head, attributes: attributesWith(head, {}) } : head
}

/** The documents of nodes and catalogs have no attributes. */
const lacksGrants = (head: DocumentHead): boolean =>
  head.attributes.startsWith('{"type":') && documentAttributes(head).access === undefined

const attributesWith = (head: DocumentHead, access: Grants): string =>
  writeDocumentAttributes({ ...documentAttributes(head), access }, listingOf(head))

async function grantToEverybody(store: Store, head: DocumentHead): Promise<void> {
  const { key, version: expectedVersion, incarnation } = head
  const attributes = attributesWith(head, { [EVERYBODY]: 'owner' })
  try {
    await store.commit({ key, expectedVersion, kind: 'append', incarnation, attributes, entries: [] })
  } catch (error) {
    // After a conflict there is nothing left to do: a server writes only once it has converted the whole store.
    if (!(error instanceof StoreError && error.code === 'STORE_CONFLICT')) throw error
  }
}
