/** Reads a database of format 5, which tabs of an earlier release may be writing. */
import type { DocumentHead } from '@joinery/sync'
import { readConsistently, readContent } from '@joinery/sync/internal/device'
import { openDatabase, type Stores } from '../database.ts'
import { format5Name, hasValues } from '../existing.ts'
import { storeFailure } from '../failure.ts'
import { answered } from '../request.ts'
import { type Row, readRow } from '../rows.ts'
import { storeOver } from '../store.ts'
import { withTimeout } from '../timeout.ts'
import type { StoreListing, StoreReader } from './reader.ts'

/** Resolves to undefined if no client has used the database. Its `clear` deletes the database. */
export async function openFormat5(
  factory: IDBFactory,
  name: string,
  answerMsMax: number,
): Promise<StoreReader | undefined> {
  const databaseName = format5Name(name)
  if (!(await withTimeout(answerMsMax, hasValues(factory, databaseName)))) return undefined
  const database = await openDatabase(factory, databaseName, 5, answerMsMax).catch((error: unknown) => {
    throw storeFailure(error, `cannot read ${databaseName}`)
  })
  const store = storeOver(database, false)
  return {
    list: async () => ({ storeId: database.identity.storeId, ...(await database.run('readonly', list)) }),
    content: (key) =>
      readConsistently(store, key, async (head) => {
        const content = head.deleted ? { snapshot: undefined, log: [] } : await readContent(store, head)
        return content && { head, ...content }
      }).then((found) => (found?.head.deleted ? undefined : found)),
    close: () => void database.close(),
    async clear() {
      await database.close()
      await withTimeout(answerMsMax, answered(factory.deleteDatabase(databaseName)))
    },
  }
}

async function list(stores: Stores): Promise<Omit<StoreListing, 'storeId'>> {
  // Numbers sort before strings, so this leaves out the store's id.
  const documents = IDBKeyRange.lowerBound('')
  const [keys, heads, names, values] = await Promise.all([
    answered(stores('heads').getAllKeys(documents)),
    answered<Row[]>(stores('heads').getAll(documents)),
    answered(stores('values').getAllKeys()),
    answered<string[]>(stores('values').getAll()),
  ])
  return {
    values: names.map((name, i) => ({ name: name as string, value: values[i]! })),
    documents: keys.flatMap((name, i) => listed(name as string, heads[i]!)),
  }
}

function listed(name: string, row: Row): StoreListing['documents'] {
  const [tenant, id] = JSON.parse(name) as [string, string]
  const key = { tenant, id }
  try {
    const { deleted, version } = readRow<DocumentHead>('head', key, row)
    return deleted ? [] : [{ key, version }]
  } catch {
    // The head is damaged, which reading the document reports.
    return [{ key, version: 0 }]
  }
}
