import type { Commit, LogOptions, Receipt, StoredSnapshot } from '@joinery/sync'
import { StoreError } from '@joinery/sync/internal/store'
import type { ReceiptKey } from './adapter.ts'

/** Argument validation for all adapters. Runs before any data is read, so invalid values never reach a driver. */

const receiptMark = 'receipt:'

/** The scope and key after which a receipt listing continues. */
export type ReceiptPlace = Omit<ReceiptKey, 'tenant'>

export function cursorAfterReceipt({ scope, key }: ReceiptPlace): string {
  return receiptMark + JSON.stringify([scope, key])
}

export function placeOfCursor(cursor: string): ReceiptPlace {
  const names = cursor.startsWith(receiptMark) ? namesIn(cursor.slice(receiptMark.length)) : undefined
  if (!names) throw refusal('the cursor is invalid')
  return names
}

function namesIn(text: string): ReceiptPlace | undefined {
  try {
    const names: unknown = JSON.parse(text)
    if (!Array.isArray(names) || names.length !== 2) return undefined
    const [scope, key] = names as unknown[]
    return typeof scope === 'string' && typeof key === 'string' ? { scope, key } : undefined
  } catch {
    // Malformed JSON: the caller reports an invalid cursor.
    return undefined
  }
}

export function checkCommitArguments(commit: Commit): void {
  checkVersion(commit.expectedVersion, 'expectedVersion')
  const isDescription = commit.kind === 'append' && commit.attributes !== undefined
  if (commit.entries.length === 0 && !isDescription) throw refusal('a commit must have at least one entry')
  if (commit.kind === 'end' && commit.entries.length !== 1) {
    throw refusal('a commit of kind "end" must have exactly one entry')
  }
  if (commit.receipt) checkReceiptArguments(commit.receipt)
}

export function checkReceiptArguments({ expiresAtMs }: Receipt): void {
  if (expiresAtMs === undefined || Number.isSafeInteger(expiresAtMs)) return
  throw refusal(`expiresAtMs must be an integer, got ${expiresAtMs}`)
}

export function checkCompactionArguments(snapshot: StoredSnapshot, keepAfter: number): void {
  checkVersion(snapshot.version, 'the snapshot version')
  if (snapshot.version === 0) throw refusal('a snapshot must cover at least one change')
  checkVersion(keepAfter, 'keepAfter')
  if (keepAfter > snapshot.version) throw refusal('keepAfter must not exceed the snapshot version')
}

export function checkLogArguments({ after, limit }: LogOptions): void {
  checkVersion(after, 'after')
  checkLimit(limit)
}

export function checkPurgeArguments(nowMs: number): void {
  if (Number.isNaN(nowMs)) throw refusal('nowMs must be a number')
}

function checkVersion(value: number, name: string): void {
  if (!Number.isSafeInteger(value)) throw refusal(`${name} must be an integer, got ${value}`)
  if (value < 0) throw refusal(`${name} must be at least 0, got ${value}`)
}

export function checkLimit(limit: number): void {
  if (!Number.isSafeInteger(limit)) throw refusal(`limit must be an integer, got ${limit}`)
  if (limit < 1) throw refusal(`limit must be at least 1, got ${limit}`)
}

function refusal(message: string): StoreError {
  return new StoreError('STORE_ARGUMENT', message)
}
