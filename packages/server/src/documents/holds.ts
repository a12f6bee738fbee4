/**
 * A hold keeps compaction from removing the version on which a queue of requests is based.
 *
 * A queue takes its hold when it reads, so a hold must not be a version of the document. The holds of a document are
 * stored as one receipt: stores expire receipts, and backups and migrations copy them. Attributes would not do, because
 * another server overwrites them with its cached copy unless the version has changed.
 */
import { purgeLimits } from '@joinery/core/internal'
import type { DocumentHead, DocumentKey, Store } from '@joinery/sync'
import { denial } from '../permissions/permission.ts'
import { sha256 } from '../sha256.ts'
import type { Caller } from '../types.ts'
import { beginOf, documentAttributes, grantsOf, type Hold } from './attributes.ts'
import type { ServiceContext } from './context.ts'
import type { DocumentRegistry } from './registry.ts'
import { unlessDamaged } from './watched-store.ts'

const SCOPE = 'holds'
const BRANCH_ID_LENGTH = 16
/** A hold is not stored again while it is this recent, so that most requests write nothing. */
const SLACK = { versions: 100, ms: 86_400_000 }
/** As long as log entries and deleted content are kept. */
const HELD_MS = purgeLimits.ageMsMax + SLACK.ms
/** The branches of a document that can move their holds. Further ones share holds, which end only with time. */
const BRANCHES_MAX = 16
/** Shared holds are this far apart. Together they reach further back than compaction honours by default. */
const SHARED = { branch: '', versions: 1_000, countMax: 64 }

export interface HoldsOptions extends Pick<ServiceContext, 'store' | 'mutex' | 'permissions' | 'nowMs'> {
  readonly registry: Pick<DocumentRegistry, 'peek'>
}

export interface WantedHold {
  readonly id: string
  /** The caller's name for its queue. */
  readonly branch: string
  readonly versions: readonly number[]
}

/** Replaces the versions that a branch holds, and resolves when that is durable. Ignores those who can only read. */
export async function hold(options: HoldsOptions, caller: Caller, { id, branch, versions }: WantedHold): Promise<void> {
  const { store, mutex, permissions, registry, nowMs } = options
  const key = { tenant: caller.tenant, id }
  const head = registry.peek(key)?.head ?? (await store.head(key))
  if (head === undefined || denial(permissions.of(caller, id, grantsOf(head)), 'commenter') !== undefined) return
  const wanted = [...new Set(versions)]
    .filter((version) => version > 0 && version >= beginOf(head))
    .map((version) => ({ branch: branchId(caller, branch), version, atMs: nowMs() }))
  const changed = async () => withHolds(await holdsOf(store, head, nowMs()), wanted)
  if ((await changed()) === undefined) return
  const slot = slotOf(key)
  await mutex.run(JSON.stringify(slot), async () => {
    const endTurn = await store.turn?.({ tenant: key.tenant, id: `${SCOPE}\n${slot.key}` })
    try {
      const holds = await changed()
      if (holds === undefined) return
      const expiresAtMs = Math.ceil(Math.max(...holds.map(({ atMs }) => atMs)) + HELD_MS)
      await store.importReceipts([{ ...slot, requestHash: '', answer: JSON.stringify(holds), expiresAtMs }])
    } finally {
      endTurn?.()
    }
  })
}

/** Returns the holds that are in force, on versions that the log still has. */
export async function holdsOf(store: Store, head: DocumentHead, nowMs: number): Promise<readonly Hold[]> {
  const { tenant, scope, key } = slotOf(head.key)
  const receipt = await unlessDamaged(store.receipt(tenant, scope, key))
  const holds = receipt ? (JSON.parse(receipt.answer) as Hold[]) : (documentAttributes(head).holds ?? [])
  return holds.filter(({ version, atMs }) => version >= beginOf(head) && nowMs < atMs + HELD_MS)
}

/** The hash keeps the key short, whatever the length of the id. */
const slotOf = ({ tenant, id }: DocumentKey) => ({ tenant, scope: SCOPE, key: sha256('base64url', id) })

/** Returns the holds with those of one branch replaced, or undefined if the stored ones will do. */
export function withHolds(holds: readonly Hold[], wanted: readonly Hold[]): readonly Hold[] | undefined {
  const branch = wanted[0]?.branch
  if (branch === undefined) return undefined
  const others = holds.filter((other) => other.branch !== branch)
  const named = new Set(others.map((other) => other.branch).filter((name) => name !== SHARED.branch))
  if (named.size >= BRANCHES_MAX) {
    const shared = wanted.reduce(withShared, holds)
    return shared === holds ? undefined : shared
  }
  const own = holds.filter((other) => other.branch === branch)
  const serves = (stored: Hold, one: Hold) => isJustBefore(stored, one, SLACK.versions) && isRecent(stored, one)
  const isKept = wanted.every((one) => own.some((stored) => serves(stored, one)))
  const isNeeded = own.every((stored) => wanted.some((one) => serves(stored, one)))
  return isKept && isNeeded ? undefined : [...others, ...wanted]
}

/** Adds a shared hold, or renews the one that is just before it. */
function withShared(holds: readonly Hold[], wanted: Hold): readonly Hold[] {
  const shared = holds.filter(({ branch }) => branch === SHARED.branch)
  const before = shared.find((stored) => isJustBefore(stored, wanted, SHARED.versions))
  if (before && isRecent(before, wanted)) return holds
  const added = { ...wanted, branch: SHARED.branch, version: (before ?? wanted).version }
  const kept = [...shared.filter((stored) => !isJustBefore(added, stored, SHARED.versions)), added]
  const newest = kept.sort((a, b) => a.version - b.version).slice(-SHARED.countMax)
  return newest.includes(added) ? [...holds.filter((stored) => !shared.includes(stored)), ...newest] : holds
}

const isJustBefore = (one: Hold, other: Hold, versions: number): boolean =>
  one.version <= other.version && other.version < one.version + versions

const isRecent = (stored: Hold, wanted: Hold): boolean => wanted.atMs < stored.atMs + SLACK.ms

/** Returns the name of a branch in the log. Callers cannot reach each other's branches. */
export function branchId({ node, subject }: Caller, name: string): string {
  return sha256('base64url', JSON.stringify([node, subject, name])).slice(0, BRANCH_ID_LENGTH)
}
