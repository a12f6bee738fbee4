import type { Commit, DocumentKey, LogEntry, NewEntry, Receipt, Store, StoredSnapshot } from '@joinery/sync'

/** Optional adapter capabilities. Each is `true`, or a reason that is shown in the names of skipped tests. */
export interface StoreCapabilities {
  /** Data survives closing and reopening the store. */
  readonly persistence: true | string
  /** Opening a store fails while it is already open. */
  readonly singleOwner: true | string
  /** Several processes can open a store at once. Each gets its own `seat` id and is notified of the others' commits. */
  readonly manyOwners: true | string
}

/** The fixture of a test case: a store at its own location. */
export interface CaseContext {
  readonly store: Store
  /** Closes the store and reopens it. */
  reopen(): Promise<Store>
  /** Opens the same store again while the first instance is still open. */
  openAgain(): Promise<Store>
  /** Opens a separate, empty store. */
  openOther(): Promise<Store>
}

/** A test case for one requirement of the `Store` contract. */
export interface StoreCase {
  readonly name: string
  readonly needs?: keyof StoreCapabilities
  readonly run: (context: CaseContext) => Promise<void>
}

/** Defines a test case that applies to all stores. */
export function test(name: string, run: StoreCase['run']): StoreCase {
  return { name, run }
}

/** Restricts test cases to stores that have a capability. */
export function needing(needs: keyof StoreCapabilities, cases: readonly StoreCase[]): StoreCase[] {
  return cases.map((one) => ({ ...one, needs }))
}

export const doc: DocumentKey = { tenant: 'tenant', id: 'doc' }

export function docAt(id: string, tenant = 'tenant'): DocumentKey {
  return { tenant, id }
}

export interface StepOptions {
  /** The commit's `expectedVersion`. Default 0 for `begin`. */
  readonly on?: number
  readonly incarnation?: string
  /** The changes to commit, one log entry each. */
  readonly changes?: readonly string[]
  readonly attributes?: string
  readonly receipt?: Receipt
}

export function begin(key: DocumentKey, options: StepOptions = {}): Commit {
  return { ...step(key, 'begin', options), attributes: options.attributes ?? 'of document' }
}

export function append(key: DocumentKey, on: number, options: StepOptions = {}): Commit {
  return step(key, 'append', { ...options, on })
}

export function end(key: DocumentKey, on: number, options: StepOptions = {}): Commit {
  return step(key, 'end', { changes: ['end'], ...options, on })
}

function step(key: DocumentKey, kind: Commit['kind'], options: StepOptions): Commit {
  const { on = 0, incarnation = 'i1', changes = ['change'], receipt } = options
  const commit = { key, expectedVersion: on, kind, incarnation, entries: changes.map(entryOf) }
  return receipt ? { ...commit, receipt } : commit
}

function entryOf(text: string): NewEntry {
  return { change: bytesOf(text), attributes: `of ${text}` }
}

export function receiptOf(key: string, more: Partial<Receipt> = {}): Receipt {
  return { tenant: 'tenant', scope: 'scope', key, requestHash: `hash of ${key}`, answer: `answer to ${key}`, ...more }
}

export function snapshotOf(version: number, incarnation = 'i1'): StoredSnapshot {
  return { version, incarnation, bytes: bytesOf(`state at ${version}`), attributes: `tags at ${version}` }
}

export function bytesOf(text: string): Uint8Array {
  return new TextEncoder().encode(text)
}

/** Returns `length` bytes of deterministic, varied test data. */
export function manyBytes(length: number): Uint8Array {
  const bytes = new Uint8Array(length)
  for (let i = 0; i < length; i += 1) bytes[i] = (i * 31 + (i >> 8)) % 251
  return bytes
}

/** Formats log entries as `version:change`, for example `2:change`. */
export function brief(entries: readonly LogEntry[]): string[] {
  return entries.map(({ version, change }) => `${version}:${new TextDecoder().decode(change)}`)
}

const all = { after: 0, limit: 1_000_000 }

export async function logOf(store: Store, key: DocumentKey, after = 0): Promise<string[]> {
  return brief(await store.log(key, { ...all, after }))
}

export async function tenantLogOf(store: Store, tenant = 'tenant', after = 0): Promise<string[]> {
  const entries = await store.tenantLog(tenant, { ...all, after })
  return entries.map((entry) => `${entry.key.id}@${entry.incarnation} ${brief([entry])[0]}`)
}

/** Reads all pages of a listing, and returns the ids and the page count. */
export async function listAll(
  store: Store,
  tenant: string,
  options: { readonly prefix?: string; readonly limit?: number; readonly deleted?: boolean } = {},
): Promise<{ readonly ids: string[]; readonly pages: number }> {
  const ids: string[] = []
  let cursor: string | undefined
  let pages = 0
  do {
    const page = await store.documents(tenant, { limit: 1000, ...options, ...(cursor === undefined ? {} : { cursor }) })
    for (const { key } of page.items) ids.push(key.id)
    cursor = page.cursor
    pages += 1
    if (pages > 10_000) throw new Error('the listing did not end after 10,000 pages')
  } while (cursor !== undefined)
  return { ids, pages }
}
