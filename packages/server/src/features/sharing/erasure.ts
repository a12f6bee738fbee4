/**
 * Erases references to one person, device or key: roles, invitations, rules, keys, idempotency receipts and authorship
 * in document histories. Histories and saved versions keep their content, with `erased` in place of the name.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { DamagedRecordError, type DocumentHead, type OnDamaged } from '@joinery/sync'
import { pages } from '@joinery/sync/internal'
import { exemptFromReview, requireAdmitted } from '../../access/admission.ts'
import type { SignOuts } from '../../access/sign-outs.ts'
import type { Erased } from '../../audit/audit.ts'
import { auditedRevocation, callerOfEntry, entryBy, recordOrDefer } from '../../audit/audit.ts'
import { ERASED } from '../../documents/arrivals.ts'
import { documentAttributes, grantsOf, suspendedOf } from '../../documents/attributes.ts'
import { isUnloadable } from '../../documents/load-guard.ts'
import { forgetReceipts } from '../../documents/receipts.ts'
import { ServerError } from '../../errors.ts'
import { defaultServerLimits } from '../../limits.ts'
import { requireNone } from '../../permissions/require.ts'
import type { RuleBook } from '../../permissions/rule-book.ts'
import { granting, ruling } from '../../policy/requests.ts'
import type { Caller } from '../../types.ts'
import { eraseFromHistory } from './erased-history.ts'
import { ErasureDamage } from './erasure-damage.ts'
import { listOf } from './grants.ts'
import type { InvitationEditor } from './invitations.ts'
import type { ErasureReceipt } from './people.ts'
import { CHANGES_MAX, keysNaming, type PersonSearchOptions, requirePerson, rulesNaming } from './person-search.ts'
import type { RuleEditor } from './rules.ts'
import { tracesOf } from './traces.ts'

export interface ErasureOptions extends PersonSearchOptions {
  readonly invitations: InvitationEditor
  readonly rules: RuleEditor | undefined
  readonly ruleBook: Pick<RuleBook, 'refresh'> | undefined
  readonly signOuts: SignOuts | undefined
}

type Counts = { -readonly [Kind in keyof Erased]: number }

interface Progress {
  readonly who: string
  readonly erased: Counts
  readonly damage: ErasureDamage
}

const REMAINS = [
  'what they wrote is still in the documents, with the names of their devices: edit or delete the documents',
  'histories and saved versions keep their content: delete named versions with personal data, and run joinery compact --keep 0',
  'responses stored for the idempotency keys of others may quote what they wrote, until they expire or are replaced',
  'deleted documents keep the roles that they granted',
  'devices, backups and exports keep their copies',
  'logs keep what they have recorded, the audit log included',
  'the disk may keep the blocks of deleted files, as may snapshots of its file system',
]
const STALLED_SERVERS =
  'a server that was stalled or cut off from the database may have stored later changes by this person, and one that was compacting a document may have kept their name in it: look the person up, and repeat the erasure if any are found'
const SEQUENCES = "the stored response to another node's latest NODE:SEQ request may quote them until its next request"
const NOT_SCRUBBED =
  'the database keeps deleted rows in its files: in PostgreSQL until VACUUM FULL, and in its WAL, archives and replicas'

const EVERYTHING = '*'
/** Time allowed for other servers to see a revocation and finish storing the changes they had already accepted. */
const OTHER_SERVERS_SETTLE_MS = 1_000
const PAGE = 1_000
const LISTED_MAX = 1_000
const LAST_OWNER = { title: 'Documents would have no owner', advice: 'Add another owner to these documents first.' }

/** Erases a person and returns a receipt. To resume an unfinished erasure, pass the previous receipt's `cursor`. */
export async function erasePerson(
  options: ErasureOptions,
  caller: Caller,
  who: string,
  cursor: string | undefined,
): Promise<ErasureReceipt> {
  const { permissions, gate, audit, nowMs } = options
  const { tenant } = caller
  requirePerson(who)
  requireNone(permissions.administers(caller) ? undefined : 'erasing a user requires the tenant-wide owner role')
  await gate.require(ruling(caller, { documents: EVERYTHING, who, role: 'none' }))
  await requireOtherOwners(options, tenant, who)
  requireAdmitted(caller)
  // Skip further credential checks, because owners who erase themselves lose their access partway through.
  const eraser = exemptFromReview(caller)
  const erased: Counts = { roles: 0, invitations: 0, rules: 0, keys: 0, histories: 0, answers: 0 }
  const damage = new ErasureDamage()
  const next = await auditedRevocation(audit, entryBy(caller, { event: 'erasure begun', who }), async () => {
    if (cursor === undefined) await eraseFromTenant(options, eraser, { who, erased, damage })
    return eraseFromDocuments(options, eraser, { who, erased, damage }, cursor)
  })
  const onDisk = next === undefined ? await scrub(options) : 'the store files are scrubbed by the final request'
  const damaged = damage.documents.length > 0 && { damaged: damage.documents }
  const hash = await recordOrDefer(audit, entryBy(caller, { event: 'person erased', who, erased, ...damaged }))
  const remains = [...damage.remains, ...REMAINS, ...(options.store.watch ? [SEQUENCES, STALLED_SERVERS] : []), onDisk]
  return {
    who,
    time: new Date(nowMs()).toISOString(),
    erased,
    remains: remains.filter((line) => line !== undefined),
    ...damaged,
    ...(damage.oversized.length > 0 && { oversized: damage.oversized }),
    ...(hash !== undefined && { audit: hash }),
    ...(next !== undefined && { cursor: next }),
  }
}

/** Removes erased data from the store's files. Returns a description of any data that may remain. */
async function scrub({ store, onWarning }: ErasureOptions): Promise<string | undefined> {
  if (store.scrub === undefined) return NOT_SCRUBBED
  try {
    return await store.scrub()
  } catch (cause) {
    onWarning?.('erased data could not be removed from the files of the store', cause)
    return 'the files of the store could not be rewritten and still contain the erased data: repeat the erasure'
  }
}

/** Yields a tenant's documents page by page, skipping deleted documents because they cannot be changed. */
function pagesOf({ store }: ErasureOptions, tenant: string, onDamaged: OnDamaged, cursor?: string) {
  return pages({ limit: PAGE, onDamaged, ...(cursor !== undefined && { cursor }) }, (next) =>
    store.documents(tenant, next),
  )
}

async function requireOtherOwners(options: ErasureOptions, tenant: string, who: string): Promise<void> {
  const owned: string[] = []
  // Skip damaged heads, because their grants are lost.
  for await (const { items: heads } of pagesOf(options, tenant, () => {})) {
    owned.push(...heads.filter((head) => isOnlyOwner(head, who)).map(({ key }) => key.id))
  }
  if (owned.length === 0) return
  const detail = `erasure refused: ${who} is the last owner of ${owned.length === 1 ? 'a document' : `${owned.length} documents`}`
  const documents = owned.slice(0, LISTED_MAX)
  throw new ServerError('PRECONDITION_FAILED', `${detail}: ${documents.slice(0, 10).join(', ')}`, {
    words: LAST_OWNER,
    extra: { documents },
  })
}

function isOnlyOwner(head: DocumentHead, who: string): boolean {
  const owners = listOf(grantsOf(head) ?? {}).filter(({ role }) => role === 'owner')
  return owners.length === 1 && owners[0]?.who === who
}

async function eraseFromTenant(
  options: ErasureOptions,
  caller: Caller,
  { who, erased, damage }: Progress,
): Promise<void> {
  const { tenant } = caller
  // Reload the rules and keys, in case another server has just added some.
  await Promise.all([options.ruleBook?.refresh(), options.keys?.refresh()])
  for (const rule of rulesNaming(options, tenant, who)) {
    const isRemoved = await options.rules?.removeRule(caller, rule).catch((error: unknown) => {
      // The rule is removed. The pass over the documents reports the one whose invitations could not be cleaned up.
      if (isUnloadable(error)) return true
      if (!(error instanceof DamagedRecordError) || error.record.type === 'value') throw error
      // Count the rule as removed: only the cleanup of its dependent invitations failed.
      damage.note(error)
      return true
    })
    if (isRemoved) erased.rules += 1
  }
  for (const { id, name, node, revokedAt } of keysNaming(options, tenant, who)) {
    // Skip keys that are already erased. They still match, because they keep their ids.
    if (revokedAt !== undefined && name === '' && node === undefined) continue
    await options.keys?.revoke(id, { isErased: true, by: callerOfEntry(caller) })
    erased.keys += 1
  }
  // Sign the person out, because an existing token would still give access.
  if (who.startsWith('user:')) await options.signOuts?.add({ tenant, who })
  await lastWrites(options, tenant)
  await options.hooks.erasePerson(tenant, who)
  erased.answers = await forgetReceipts(options, tenant, who, damage.note)
}

/** Resolves when nothing more can be stored with the credentials that were just revoked. */
async function lastWrites({ store, registry }: ErasureOptions, tenant: string): Promise<void> {
  // Other servers accept the revoked credentials until they next poll the store.
  if (store.watch !== undefined) await sleep(defaultServerLimits.keysRefreshMs + OTHER_SERVERS_SETTLE_MS)
  await registry.settled(tenant)
}

/** Erases a person from a tenant's documents. Returns a cursor to resume from if one request is not enough. */
async function eraseFromDocuments(
  options: ErasureOptions,
  caller: Caller,
  progress: Progress,
  from: string | undefined,
): Promise<string | undefined> {
  const { who, damage } = progress
  let changes = 0
  for await (const { items: heads, cursor } of pagesOf(options, caller.tenant, damage.note, from)) {
    for (const head of heads) {
      await damage.attempt(head.key.id, () => eraseFromDocument(options, caller, progress, head))
      changes += head.version - head.compactedVersion
    }
    if (changes > CHANGES_MAX && cursor !== undefined) return cursor
  }
  // Also erase the person from the saved versions of documents missing after a restore, as a device may recover them.
  await options.hooks.keptVersions?.forgetInMissing(caller.tenant, who, damage.note)
  return undefined
}

async function eraseFromDocument(
  { store, gate, invitations, compactor, registry, hooks }: ErasureOptions,
  caller: Caller,
  { who, erased, damage }: Progress,
  head: DocumentHead,
): Promise<void> {
  const { key } = head
  const traces = await tracesOf(store, head, who)
  const isNamed = traces.role !== 'none' || traces.invitations > 0 || suspendedOf(head)?.[who] !== undefined
  if (isNamed) {
    await gate.require(granting(caller, key.id, { type: documentAttributes(head).type, who, role: 'none' }))
    await invitations.remove(caller, key.id, who)
    if (traces.role !== 'none') erased.roles += 1
    erased.invitations += traces.invitations
  }
  const isInVersions = await hooks.keptVersions?.mentions(key, who, damage.note)
  if (!isNamed && !traces.isInHistory && !isInVersions) return
  // A compaction copies names from the log into checkpoints and the snapshot, so none may run in between.
  await compactor.exclusively(key, async () => {
    await hooks.keptVersions?.forget(key, who)
    await registry.locked(key, async () => {
      if (await eraseFromHistory(store, key, who)) erased.histories += 1
      registry.live(key)?.authors.rename(who, ERASED)
      // Evict the cached document, which still contains the name.
      registry.drop(key)
    })
  })
}
