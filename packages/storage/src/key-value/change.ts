/** The effects of writes as plain data. They are written to the journal first, then applied in memory. */
import { fromBase64 } from '@joinery/core/base64'
import type { DocumentHead, DocumentKey, LogEntry, Receipt, StoredSnapshot } from '@joinery/sync'
import type { Medium } from '../memory/medium.ts'

export type Change =
  | { readonly type: 'store'; readonly storeId: string; readonly lastPosition: number }
  | { readonly type: 'head'; readonly head: DocumentHead }
  | { readonly type: 'entry'; readonly entry: LogEntry; readonly isTombstone: boolean }
  | { readonly type: 'snapshot'; readonly key: DocumentKey; readonly snapshot: StoredSnapshot }
  | { readonly type: 'cut'; readonly head: DocumentHead; readonly upTo: number }
  | { readonly type: 'drop'; readonly head: DocumentHead }
  | { readonly type: 'receipt'; readonly receipt: Receipt }
  | { readonly type: 'purge'; readonly receipts: readonly string[] }
  | { readonly type: 'value'; readonly name: string; readonly value?: string | undefined }

export function applyChange(medium: Medium, change: Change): void {
  switch (change.type) {
    case 'store':
      medium.storeId = change.storeId
      medium.skipTo(change.lastPosition)
      break
    case 'head':
      medium.setHead(change.head)
      break
    case 'entry':
      medium.putEntry(change.entry, change.isTombstone)
      break
    case 'snapshot':
      medium.putSnapshot(change.key, change.snapshot)
      break
    case 'cut':
      medium.cutLog(change.head, change.upTo)
      break
    case 'drop':
      medium.dropContent(change.head)
      break
    case 'receipt':
      medium.putReceipt(change.receipt)
      break
    case 'purge':
      for (const name of change.receipts) medium.receipts.delete(name)
      break
    case 'value':
      medium.setValue(change.name, change.value)
      break
  }
}

/** Yields the changes that rebuild the in-memory data from scratch. */
export function* changesTo(medium: Medium): Iterable<Change> {
  for (const { documents } of medium.tenants.values()) {
    for (const { head, tombstone, log, snapshot } of documents.values()) {
      yield { type: 'head', head }
      if (tombstone !== undefined) yield { type: 'entry', entry: tombstone.entry, isTombstone: true }
      for (const { entry } of log) yield { type: 'entry', entry, isTombstone: false }
      if (snapshot !== undefined) yield { type: 'snapshot', key: head.key, snapshot }
    }
  }
  for (const receipt of medium.receipts.values()) yield { type: 'receipt', receipt }
  for (const [name, value] of medium.values) yield { type: 'value', name, value }
  // This must come last, because applying entries also updates the position.
  yield { type: 'store', storeId: medium.storeId ?? '', lastPosition: medium.nextPosition() - 1 }
}

/** Encodes changes as ASCII-only JSON, which every backend preserves and which can be split anywhere. */
export function encodeChanges(changes: Iterable<Change>): string {
  const encode = (_: string, value: unknown): unknown => (value instanceof Uint8Array ? value.toBase64() : value)
  const asAscii = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`
  return JSON.stringify([...changes], encode).replace(/[^ -~]/g, asAscii)
}

/** Fields that hold base64-encoded bytes. */
const BYTES = new Set(['change', 'bytes'])

export function decodeChanges(text: string): readonly Change[] {
  return JSON.parse(text, (name, value: unknown) => (BYTES.has(name) ? fromBase64(value as string) : value))
}
