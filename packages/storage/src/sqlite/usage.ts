/** Measures a tenant's storage use, a few documents at a time because queries block the event loop. */
import { setImmediate as nextTurn } from 'node:timers/promises'
import type { StoredUse } from '@joinery/sync'
import { successor, toBytes, toText } from '../common/text.ts'
import type { LogContext } from './deferred-index.ts'

const DOCUMENTS_MAX = 20

interface SizeRow {
  readonly id: Uint8Array
  readonly bytes: number
}

export async function readUsage(
  { statements, counters }: Pick<LogContext, 'statements' | 'counters'>,
  tenant: string,
): Promise<StoredUse> {
  const name = toBytes(tenant)
  // Read `indexedTo` once, so that entries indexed during the scan are not counted twice.
  const { indexedTo } = counters
  const unindexed = statements.unindexedSize.get(indexedTo, name) as Pick<SizeRow, 'bytes'>
  let { bytes } = unindexed
  let documents = 0
  let from = new Uint8Array(0)
  for (;;) {
    const rows = statements.sizes.all(indexedTo, name, from, DOCUMENTS_MAX) as unknown as readonly SizeRow[]
    for (const row of rows) bytes += row.bytes
    documents += rows.length
    const last = rows.at(-1)
    if (last === undefined || rows.length < DOCUMENTS_MAX) return { documents, bytes }
    from = new Uint8Array(successor(toText(last.id)))
    await nextTurn()
  }
}
