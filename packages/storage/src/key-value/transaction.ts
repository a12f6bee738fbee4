import type { DocumentHead, DocumentKey, LogEntry, Receipt, StoredSnapshot } from '@joinery/sync'
import type { Transaction } from '../common/adapter.ts'
import { positionTaken } from '../common/rules.ts'
import { copyEntry, copySnapshot, type Medium, receiptName } from '../memory/medium.ts'
import type { Change } from './change.ts'

/** Collects the changes of a batch of writes. The in-memory data is not modified until they are stored. */
export class KeyValueTransaction implements Transaction {
  readonly changes: Change[] = []
  readonly #medium: Medium
  readonly #heads = new Map<string, DocumentHead>()
  readonly #receipts = new Map<string, Receipt | undefined>()
  /** The document id for each log position assigned in this batch. */
  readonly #taken = new Map<string, string>()
  #lastPosition: number

  constructor(medium: Medium) {
    this.#medium = medium
    this.#lastPosition = medium.nextPosition() - 1
  }

  head(key: DocumentKey): DocumentHead | undefined {
    return this.#heads.get(nameOf(key)) ?? this.#medium.head(key)
  }

  setHead(head: DocumentHead): void {
    this.#heads.set(nameOf(head.key), head)
    this.changes.push({ type: 'head', head })
  }

  nextPosition(): number {
    return this.#lastPosition + 1
  }

  putEntry(entry: LogEntry, isTombstone: boolean): void {
    const { key, position } = entry
    this.#lastPosition = Math.max(this.#lastPosition, position)
    this.#taken.set(JSON.stringify([key.tenant, position]), key.id)
    this.changes.push({ type: 'entry', entry: copyEntry(entry), isTombstone })
  }

  putSnapshot(key: DocumentKey, snapshot: StoredSnapshot): void {
    this.changes.push({ type: 'snapshot', key, snapshot: copySnapshot(snapshot) })
  }

  cutLog(head: DocumentHead, upTo: number): void {
    this.changes.push({ type: 'cut', head, upTo })
  }

  dropContent(head: DocumentHead): void {
    this.changes.push({ type: 'drop', head })
  }

  requireFree(key: DocumentKey, entries: readonly LogEntry[]): void {
    this.#medium.requireFree(key, entries)
    for (const { position } of entries) {
      const id = this.#taken.get(JSON.stringify([key.tenant, position])) ?? key.id
      if (id !== key.id) throw positionTaken(position)
    }
  }

  putReceipt(receipt: Receipt): void {
    this.#receipts.set(receiptName(receipt), receipt)
    this.changes.push({ type: 'receipt', receipt: { ...receipt } })
  }

  /** Deletes up to `limit` expired receipts and returns the count. */
  purgeReceipts(nowMs: number, limit: number): number {
    const all = [...new Map([...this.#medium.receipts, ...this.#receipts])]
    const due = all.filter(([, receipt]) => receipt?.expiresAtMs !== undefined && receipt.expiresAtMs <= nowMs)
    const receipts = due.slice(0, limit).map(([name]) => name)
    if (receipts.length > 0) this.changes.push({ type: 'purge', receipts })
    for (const name of receipts) this.#receipts.set(name, undefined)
    return receipts.length
  }

  setValue(name: string, value: string | undefined): void {
    this.changes.push({ type: 'value', name, value })
  }
}

function nameOf({ tenant, id }: DocumentKey): string {
  return JSON.stringify([tenant, id])
}
