/** Takes away the access that a store gives, if changes of access may have been lost and no log has them. */
import { readHeads } from '@joinery/storage/archive'
import type { DocumentHead, Store } from '@joinery/sync'
import { isCompanionTenant } from '@joinery/sync/internal'
import { documentAttributes, listingOf, writeDocumentAttributes } from '../documents/attributes.ts'
import { describe } from '../documents/describe.ts'
import { isConflict } from '../documents/other-servers.ts'
import { isForAdministrators } from '../permissions/permissions.ts'
import type { TenantRule } from '../permissions/tenant-rules.ts'
import { RULES } from '../permissions/who.ts'
import { ALL_USERS, settingKinds } from '../values/setting-kinds.ts'
import { isSameSharing, type Sharing, sharingOf } from './records.ts'

/** How much `closeAccess` has taken away. */
export interface ClosedAccess {
  readonly documents: number
  readonly invitations: number
  readonly keys: number
  readonly rules: number
}

/** Replaces a document's sharing without adding a version. Returns false if it is the same. */
export async function setSharing(store: Store, head: DocumentHead, sharing: Sharing): Promise<boolean> {
  const { access, invitations, suspended } = sharing
  const next = { access, invitations, suspended }
  if (isSameSharing(sharingOf(head), next)) return false
  const attributes = writeDocumentAttributes({ ...documentAttributes(head), ...next }, listingOf(head))
  await describe(store, { ...head, attributes })
  return true
}

async function* liveHeads(store: Store): AsyncGenerator<DocumentHead> {
  // A damaged head gives no access, and is reported when its document is read.
  for await (const head of readHeads(store, {}, undefined, () => {})) {
    if (!head.deleted && !isCompanionTenant(head.key.tenant)) yield head
  }
}

export async function withdrawInvitations(store: Store): Promise<void> {
  for await (const head of liveHeads(store)) {
    const sharing = sharingOf(head)
    if (!sharing.invitations?.length) continue
    await setSharing(store, head, { ...sharing, invitations: [] }).catch((error: unknown) => {
      // Another server of the store is already writing, so it has finished the same pass.
      if (!isConflict(error)) throw error
    })
  }
}

/**
 * Closes every document until its roles are confirmed, and ends what reaches a closed document: keys, tokens, and the
 * rules that make somebody an owner of everything. No server may have the store open.
 */
export async function closeAccess(store: Store, nowMs: number): Promise<ClosedAccess> {
  const closed = { documents: 0, invitations: 0, keys: 0, rules: 0 }
  const { keys, rules, signOuts } = settingKinds
  const ruled = new Set<string>()
  for (const { name, value } of await store.values(rules.prefix)) {
    ruled.add(name.slice(rules.prefix.length))
    const before = JSON.parse(value) as readonly TenantRule[]
    const after = before.filter((rule) => !isForAdministrators(rule))
    closed.rules += before.length - after.length
    if (after.length < before.length) await store.setValue(name, JSON.stringify(after))
  }
  for (const { name, value } of await store.values(keys.prefix)) {
    const revoked = keys.withdraw?.(value, nowMs)
    if (revoked === value) continue
    closed.keys += 1
    await store.setValue(name, revoked)
  }
  await store.setValue(signOuts.prefix + ALL_USERS, String(nowMs))
  for await (const head of liveHeads(store)) {
    const { access, invitations = [], suspended } = sharingOf(head)
    const withoutRules = ruled.has(head.key.tenant) ? { [RULES]: 'none' as const } : {}
    const held = { ...suspended, ...access, ...withoutRules }
    closed.invitations += invitations.length
    if (Object.keys(held).length > 0) closed.documents += 1
    await setSharing(store, head, Object.keys(held).length > 0 ? { access: withoutRules, suspended: held } : { access })
  }
  return closed
}
