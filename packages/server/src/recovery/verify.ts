/** Reads everything in a store, and describes what is damaged. */
import { setTimeout as delay } from 'node:timers/promises'
import { archiveLimits, readStore, type Scope } from '@joinery/storage/archive'
import { readDocument, structureOf } from '@joinery/storage/internal'
import {
  type DamagedRecord,
  type DamagedRecordError,
  DamagedStoreError,
  type DocumentKey,
  documentValue,
  type Store,
} from '@joinery/sync'
import { isCompanionTenant, missingStepsValue } from '@joinery/sync/internal'
import { documentAttributes } from '../documents/attributes.ts'
import { unlessDamaged } from '../documents/watched-store.ts'
import { describedBy } from '../features/history/slots.ts'
import { announceDamage } from './announce.ts'
import { withMissingSettings } from './missing-settings.ts'
import { missingWrites } from './missing-writes.ts'
import { isDeleted, type Remains, readRemains } from './remains.ts'
import { REPAIR_NODE, repair, typeOf } from './repair.ts'
import { salvage } from './salvage.ts'
import { repairSettings } from './settings.ts'

export interface Finding {
  readonly record: DamagedRecord
  /**
   * The extent of a document's loss: `nothing` (history only), its `grants`, some `changes`, or `everything`. Absent
   * for a receipt or value.
   */
  readonly lost?: 'nothing' | 'grants' | 'changes' | 'everything'
  /** Whether an earlier upload from a device restored some, and possibly all, of the lost changes. */
  readonly mayBeComplete?: boolean
  /** The readable part of the document's value. Set only with the `extracts` option. */
  readonly value?: unknown
  /** The damaged saved version, if its metadata is readable. `name` is absent for an automatic checkpoint. */
  readonly kept?: { readonly version: number; readonly name?: string }
  readonly isRepaired?: boolean
}

/** The result of checking a store for damage. */
export interface Verified {
  /** The numbers of intact documents, receipts and values. */
  readonly documents: number
  /** The number of intact receipts. */
  readonly receipts: number
  /** The number of intact named values. */
  readonly values: number
  /** Acknowledged transactions missing from the store. Repairing the whole store accepts their loss. */
  readonly missing?: { readonly steps: number; readonly isAccepted: boolean }
  /** Present if the store's counters are so low that numbers would be reused. A full repair raises them. */
  readonly lowCounters?: { readonly isRepaired: boolean }
  /** The number of records that have no checksum, if there are any. */
  readonly unchecked?: number
}

/** What to check in a store, and what to do about damage. */
export interface VerifyOptions {
  /** The whole store, one tenant, or one document. */
  readonly scope: Scope
  /** Include the readable value of each damaged document. */
  readonly extracts: boolean
  /** Rebuilds a damaged document from its intact records. Resolves to true on success. */
  readonly repair?: ((key: DocumentKey) => Promise<boolean>) | undefined
  /** Called for each problem found. */
  readonly onFinding: (finding: Finding) => void | Promise<void>
  /** Called with the number of documents checked so far. */
  readonly onProgress?: (documents: number) => void
  /** Cancels the work when aborted. */
  readonly signal?: AbortSignal | undefined
}

/** How long to wait for servers on a shared store to repair a document from memory before accepting the loss. */
const SERVERS_WAIT_MS = 5_000
const POLL_MS = 100
/** Maximum repairs per document. A repair can expose more damage, such as an entry mistaken for a tombstone. */
const REPAIRS_MAX = 3

/** Checks a store and reports damaged records to `onFinding`. Throws any other store or `readStore` error. */
export async function verifyStore(stored: Store, options: VerifyOptions): Promise<Verified> {
  const store = withMissingSettings(stored, Date.now)
  const { scope, signal, onProgress } = options
  const counts = { document: 0, receipt: 0, value: 0 }
  const damaged: DamagedRecord[] = []
  const onDamaged = ({ record }: DamagedRecordError): void => void damaged.push(record)
  for await (const { type } of readStore(store, { scope, content: 'everything', signal, onDamaged })) {
    counts[type] += 1
    if (type === 'document') onProgress?.(counts.document)
  }
  // Fix the store's counters first, because document repairs use them.
  const structure = await verifyStructure(store, options)
  await reportFindings(store, damaged, options)
  const intact = { documents: counts.document, receipts: counts.receipt, values: counts.value, ...structure }
  const steps = await missingWrites(store)
  if (steps === undefined) return intact
  const isAccepted = options.repair !== undefined && scope.tenant === undefined
  if (isAccepted) await store.setValue(missingStepsValue, undefined)
  return { ...intact, missing: { steps, isAccepted } }
}

async function verifyStructure(
  store: Store,
  { scope, repair }: VerifyOptions,
): Promise<Pick<Verified, 'lowCounters' | 'unchecked'>> {
  const structure = scope.tenant === undefined ? structureOf(store) : undefined
  if (structure === undefined) return {}
  const isLow = await structure.hasLowCounters()
  if (isLow && repair !== undefined) await structure.raiseCounters()
  const isRepaired = isLow && repair !== undefined && !(await structure.hasLowCounters())
  const unchecked = await structure.countUnchecked()
  return { ...(isLow && { lowCounters: { isRepaired } }), ...(unchecked > 0 && { unchecked }) }
}

async function reportFindings(store: Store, damaged: readonly DamagedRecord[], options: VerifyOptions): Promise<void> {
  const repairs = options.repair !== undefined
  if (repairs) await leaveToServers(store, damaged, options.signal)
  const repairsSettings = repairs && damaged.some(({ type }) => type === 'value')
  const unrepaired = repairsSettings ? await repairSettings(store, Date.now()) : undefined
  for (const record of damaged) {
    const isReplaced = record.type === 'value' && unrepaired?.has(record.id) === false
    await options.onFinding(isReplaced ? { record, isRepaired: true } : await findingOf(store, record, options))
  }
  if (!repairs) for (const record of ofDocuments(damaged)) await announceDamage(store, record)
}

const ofDocuments = (records: readonly DamagedRecord[]) =>
  records.flatMap((record) => (record.type === 'value' || record.type === 'receipt' ? [] : [record]))

/** Asks running servers to repair documents from memory, and waits as long as they make progress. */
async function leaveToServers(store: Store, damaged: readonly DamagedRecord[], signal?: AbortSignal): Promise<void> {
  if (store.watch === undefined) return
  const versionOf = async (key: DocumentKey) => (await unlessDamaged(store.head(key)))?.version
  const waiting = new Map<DocumentKey, number | undefined>()
  for (const record of ofDocuments(damaged)) {
    const key = { tenant: record.tenant, id: record.id }
    waiting.set(key, await versionOf(key))
    await announceDamage(store, record)
  }
  for (let quietMs = 0; waiting.size > 0 && quietMs < SERVERS_WAIT_MS; quietMs += POLL_MS) {
    await delay(POLL_MS, undefined, { signal })
    for (const [key, before] of waiting) {
      if ((await versionOf(key)) === before || (await readRemains(store, key)) !== undefined) continue
      waiting.delete(key)
      quietMs = 0
    }
  }
}

async function findingOf(store: Store, record: DamagedRecord, options: VerifyOptions): Promise<Finding> {
  if (record.type === 'value' || record.type === 'receipt') return { record }
  const key = { tenant: record.tenant, id: record.id }
  let remains: Remains | undefined
  try {
    remains = await readRemains(store, key)
  } catch (error) {
    // Report a total loss: the database files are unreadable where this document is stored.
    if (error instanceof DamagedStoreError) return { record, lost: 'everything' }
    throw error
  }
  // No damage found now: either a server has repaired the document, or its key itself is corrupted.
  if (remains === undefined) {
    return (await isIntact(store, key)) ? { record, lost: 'nothing', isRepaired: true } : { record, lost: 'everything' }
  }
  const finding = { ...describe(record, remains, options.extracts), ...describeKept(remains) }
  return options.repair === undefined ? finding : { ...finding, isRepaired: await repaired(store, key, options.repair) }
}

/** Repairs a document up to `REPAIRS_MAX` times. Returns whether it is intact afterwards. */
async function repaired(
  store: Store,
  key: DocumentKey,
  repairOnce: NonNullable<VerifyOptions['repair']>,
): Promise<boolean> {
  for (let repairs = 0; repairs < REPAIRS_MAX && (await repairOnce(key)); repairs += 1) {
    if (await isIntact(store, key)) return true
  }
  return false
}

/** Returns whether a document is undamaged. Reads it in the same way as `verify`. */
async function isIntact(store: Store, key: DocumentKey): Promise<boolean> {
  return (await unlessDamaged(readDocument(store, key, archiveLimits))) !== undefined
}

function describe(record: DamagedRecord, remains: Remains, extracts: boolean): Finding {
  const { head } = remains
  const content = salvage(remains)
  if (content === undefined) return { record, lost: isDeleted(remains) ? 'nothing' : 'everything' }
  const lost = !content.isComplete ? 'changes' : head === undefined ? 'grants' : 'nothing'
  const mayBeComplete = lost === 'changes' && content.isRefilled && content.blocked.length === 0
  const finding: Finding = { record, lost, ...(mayBeComplete && { mayBeComplete }) }
  if (!extracts) return finding
  const type = head === undefined ? typeOf(content.doc) : documentAttributes(head).type
  return { ...finding, value: documentValue(content.doc, type) }
}

function describeKept({ key, head }: Remains): Pick<Finding, 'kept' | 'lost'> {
  const kept = head !== undefined && isCompanionTenant(key.tenant) ? describedBy(head) : undefined
  if (kept === undefined) return {}
  if (kept === 'empty') return { lost: 'nothing' }
  return { kept: { version: kept.version, ...('name' in kept && { name: kept.name }) } }
}

/** Rebuilds a document from its intact records. The store may be exclusive or shared with running servers. */
export async function acceptLoss(store: Store, key: DocumentKey, nowMs: number): Promise<boolean> {
  const endTurn = await store.turn?.(key)
  try {
    const remains = await readRemains(store, key)
    if (remains === undefined) return true
    return (await repair(store, remains, { content: salvage(remains), node: REPAIR_NODE, nowMs })) !== undefined
  } finally {
    endTurn?.()
  }
}
