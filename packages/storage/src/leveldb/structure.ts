import type { DocumentKey } from '@joinery/sync'
import type { Structure } from '../common/structure.ts'
import type { Database } from './database.ts'
import * as keys from './keys.ts'
import { levelReads, type ReadContext } from './reads.ts'
import { hasChecksum } from './record-codec.ts'
import { decodeStore } from './records.ts'

export function levelStructure(context: ReadContext, raiseTo: (position: number) => Promise<void>): Structure {
  const { database, tables } = context
  return {
    checkFiles: (onProgress) => tables.checkAll(onProgress),
    async headless() {
      const found: DocumentKey[] = []
      for await (const key of documentsWithRecords(database))
        if (!(await levelReads.head(context, key))) found.push(key)
      return found
    },
    async hasLowCounters() {
      // Read the counter last, so that a concurrent write cannot make it appear too low.
      const used = await lastUsedPosition(database)
      const mark = await database.get(keys.markKey)
      return mark !== undefined && decodeStore(mark).lastPosition < used
    },
    raiseCounters: async () => raiseTo(await lastUsedPosition(database)),
    async countUnchecked() {
      let count = 0
      for (const space of keys.checkedSpaces) {
        for await (const bytes of database.values(keys.withPrefix(space))) if (!hasChecksum(bytes)) count += 1
      }
      return count
    },
  }
}

/** Yields the key of each document that has a log, snapshot or tombstone. Keys may repeat. */
export async function* documentsWithRecords(database: Database): AsyncGenerator<DocumentKey> {
  const log = database.keys(keys.withPrefix('l'))
  for await (const at of log) {
    const key = keys.documentOf(at)
    yield key
    log.seek(keys.logAfter(key, 0).lt)
  }
  for (const space of ['s', 't'])
    for await (const at of database.keys(keys.withPrefix(space))) yield keys.documentOf(at)
}

async function lastUsedPosition(database: Database): Promise<number> {
  let last = 0
  const arrivals = database.keys({ ...keys.withPrefix('p'), reverse: true })
  for await (const at of arrivals) {
    last = Math.max(last, keys.positionOf(at))
    arrivals.seek(keys.arrivalKey(keys.tenantOf(at), 0))
  }
  return last
}
