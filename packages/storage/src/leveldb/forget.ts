/**
 * Removes documents, including their heads. An intact head leads to all records of its document. Those of a damaged
 * document are found by scanning, which is asynchronous and therefore happens before the write.
 */
import type { DocumentKey } from '@joinery/sync'
import type { Write } from '../common/adapter.ts'
import { isIntact } from '../common/writes.ts'
import * as keys from './keys.ts'
import { levelReads, type ReadContext, scan } from './reads.ts'
import { decodeArrival } from './records.ts'
import { isIntactEntry, type LevelTransaction } from './transaction.ts'

export async function forgetting(
  context: ReadContext,
  documents: readonly DocumentKey[],
): Promise<Write<LevelTransaction>> {
  const damaged: DocumentKey[] = []
  for (const key of documents) if (await isDamaged(context, key)) damaged.push(key)
  const scanned: string[] = []
  for await (const at of logRecordsOf(context, damaged)) scanned.push(at)
  return {
    isSmall: true,
    run(transaction) {
      for (const key of documents) forget(transaction, key)
      for (const at of scanned) transaction.batch.del(at)
    },
  }
}

function forget(transaction: LevelTransaction, key: DocumentKey): void {
  const head = transaction.head(key)
  if (head && isIntact(head)) transaction.dropContent(head)
  for (const at of [keys.headKey(key, false), keys.headKey(key, true), keys.snapshotKey(key), keys.tombstoneKey(key)]) {
    // Deleting an absent key would write the document's name to the files.
    if (transaction.batch.get(at)) transaction.batch.del(at)
  }
}

/** A concurrent write can cause a false positive, which only costs a scan. */
async function isDamaged(context: ReadContext, key: DocumentKey): Promise<boolean> {
  const head = await levelReads.head(context, key)
  const log = await levelReads.log(context, key, { after: 0, limit: Infinity })
  const tombstone = await levelReads.tombstone(context, key)
  if (!head) return log.length > 0 || tombstone !== undefined
  if (!isIntact(head) || (tombstone ? !isIntactEntry(tombstone) : head.deleted)) return true
  const { version, compactedVersion } = head
  if (log.length !== version - compactedVersion) return true
  return log.some((entry, i) => !isIntactEntry(entry) || entry.version !== compactedVersion + i + 1)
}

/** Yields the keys of the documents' log entries and position index records. */
async function* logRecordsOf(context: ReadContext, documents: readonly DocumentKey[]): AsyncGenerator<string> {
  for (const key of documents) for await (const [at] of recordsIn(context, keys.logAfter(key, 0))) yield at
  for (const tenant of new Set(documents.map((key) => key.tenant))) {
    const ids = new Set(documents.filter((key) => key.tenant === tenant).map(({ id }) => id))
    for await (const [at, bytes] of recordsIn(context, keys.arrivalsAfter(tenant, 0))) {
      if (ids.has(decodeArrival(bytes).id)) yield at
    }
  }
}

async function* recordsIn(context: ReadContext, range: keys.KeyRange): AsyncGenerator<[string, Uint8Array]> {
  const limit = context.limits.scanItemsMax
  for (let { gte } = range; ;) {
    const found = await scan(context, { ...range, gte, limit })
    yield* found
    if (found.length < limit) return
    gte = `${found.at(-1)![0]}\0`
  }
}
