/** Detects stale document heads. If a write is lost, an older head reappears and may contain revoked grants. */
import type { DocumentHead } from '@joinery/sync'
import type { Database } from './database.ts'
import { headKey, withPrefix } from './keys.ts'
import { levelReads, type ReadContext } from './reads.ts'
import { decodeHead } from './records.ts'
import { documentsWithRecords } from './structure.ts'

/** Marks a head in a salvaged copy as damaged if it is missing or older than the document's other records. */
export async function markOutdatedHeads(context: ReadContext): Promise<void> {
  await dropSecondHeads(context.database)
  for await (const key of documentsWithRecords(context.database)) {
    const head = await levelReads.head(context, key)
    if (head !== undefined && !(await isBehind(context, head))) continue
    await context.database.batch().del(headKey(key, true)).put(headKey(key, false), new Uint8Array(1)).write()
  }
}

async function isBehind(context: ReadContext, { key, version }: DocumentHead): Promise<boolean> {
  const later = await levelReads.log(context, key, { after: version, limit: 1 })
  const others = [await levelReads.tombstone(context, key), await levelReads.snapshot(context, key)]
  return later.length > 0 || others.some((record) => record !== undefined && record.version > version)
}

/** A lost write can leave a document with both a live and a deleted head. Removes the older of the two. */
async function dropSecondHeads(database: Database): Promise<void> {
  const versionOf = (head: Uint8Array) => decodeHead({ tenant: '', id: '' }, false, head).version
  for await (const [deletedKey, deleted] of database.iterator(withPrefix('e'))) {
    const livingKey = `d${deletedKey.slice(1)}`
    const living = database.getSync(livingKey)
    if (living !== undefined) await database.del(versionOf(living) > versionOf(deleted) ? deletedKey : livingKey)
  }
}
