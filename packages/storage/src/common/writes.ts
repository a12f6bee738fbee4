/** The write operations shared by all adapters. Document writes are validated against the document's head. */
import type {
  Commit,
  DocumentHead,
  DocumentKey,
  ImportOptions,
  LogEntry,
  Receipt,
  StoredDocument,
  StoredSnapshot,
} from '@joinery/sync'
import type { Transaction, Write } from './adapter.ts'
import { checkedHead } from './checked-records.ts'
import { headChecksum, type Unchecked } from './checksums.ts'
import {
  checkCommit,
  checkCompaction,
  checkImport,
  checkSameHead,
  headAfterCommit,
  headAfterCompaction,
} from './rules.ts'
import { entriesOf } from './stored-document.ts'

/** Reads a head and throws if it is damaged, because writing it back would give it a valid checksum. */
function intactHead(transaction: Transaction, key: DocumentKey): DocumentHead | undefined {
  const head = transaction.head(key)
  return head && checkedHead(head, key)
}

export const isIntact = (head: Unchecked<DocumentHead>): boolean =>
  (head.checksum ?? headChecksum(head)) === headChecksum(head)

/** Creates the write for a commit. Its result is the stored log entries. */
export function commitWrite(commit: Commit): Write {
  const { kind, incarnation, expectedVersion, receipt, attributes: replaced } = commit
  const { tenant, id } = commit.key
  const key = { tenant, id }
  const isEnd = kind === 'end'
  return {
    document: key,
    makesRoom: (transaction) => isEnd || shortensAttributes(commit, transaction.head(key)),
    run(transaction) {
      if (kind !== 'append' || replaced !== undefined || !transaction.append?.(commit)) {
        const head = intactHead(transaction, key)
        checkCommit(head, commit)
        if (isEnd) transaction.dropContent(head!)
        transaction.setHead(headAfterCommit(head, commit), head)
      }
      const entries = commit.entries.map(({ change, attributes }, i): LogEntry => {
        const version = expectedVersion + i + 1
        const entry = { key, version, position: transaction.nextPosition(tenant), incarnation, change, attributes }
        transaction.putEntry(entry, isEnd)
        return entry
      })
      if (receipt) transaction.putReceipt(receipt)
      return entries
    },
  }
}

/** The size of a change that has no content to speak of. */
const EMPTY_CHANGE_BYTES_MAX = 256

/** Attributes outlive a document, so a host clears them before it deletes one. */
function shortensAttributes({ attributes, entries }: Commit, head: DocumentHead | undefined): boolean {
  if (attributes === undefined || head === undefined || attributes.length >= head.attributes.length) return false
  return entries.reduce((sum, { change }) => sum + change.length, 0) <= EMPTY_CHANGE_BYTES_MAX
}

/** Creates a write that stores the snapshot and truncates the log. */
export function compactionWrite(key: DocumentKey, snapshot: StoredSnapshot, keepAfter: number): Write {
  return {
    document: key,
    isUpkeep: true,
    makesRoom: () => true,
    run(transaction) {
      const head = intactHead(transaction, key)
      checkCompaction(head, snapshot)
      if (keepAfter > head!.compactedVersion) transaction.cutLog(head!, keepAfter)
      transaction.putSnapshot(key, snapshot)
      transaction.setHead(headAfterCompaction(head!, snapshot, keepAfter), head)
    },
  }
}

export function importWrite(document: StoredDocument, options: ImportOptions): Write {
  const { head, snapshot, tombstone } = document
  const { tenant, id } = head.key
  const key = { tenant, id }
  const entries = entriesOf(document)
  const isKept = options.arrival === 'kept'
  return {
    document: key,
    // An erasure stores a document again without a name.
    makesRoom: () => options.ifSameHead === true,
    run(transaction) {
      // Read the head unchecked, as an import may replace a damaged one. Its versions are used only if it is intact.
      const before = transaction.head(key)
      checkImport(before, options)
      if (options.ifSameHead) checkSameHead(before, head)
      const store = () => {
        if (before) transaction.dropContent(isIntact(before) ? before : { ...head, compactedVersion: 0 })
        transaction.setHead({ ...head, key }, before)
        for (const entry of entries) {
          const position = isKept ? entry.position : transaction.nextPosition(tenant)
          transaction.putEntry({ ...entry, key, position }, entry === tombstone)
        }
        if (snapshot) transaction.putSnapshot(key, snapshot)
      }
      const checked = isKept ? transaction.requireFree?.(key, entries) : undefined
      return checked instanceof Promise ? checked.then(store) : store()
    },
  }
}

export function receiptsWrite(receipts: readonly Receipt[]): Write {
  return {
    run(transaction) {
      for (const receipt of receipts) transaction.putReceipt(receipt)
    },
  }
}

export function valueWrite(name: string, value: string | undefined): Write {
  return { isSmall: true, run: (transaction) => transaction.setValue(name, value) }
}
