import type { HeadRow, Select } from '../common/sql-reads.ts'
import type { LogContext } from './deferred-index.ts'
import { incarnationOf } from './incarnation.ts'
import type { Statements } from './statements.ts'

/** Maps each log query to its counterpart for entries that are not indexed yet (`deferred-index.ts`). */
const unindexed = { log: 'unindexedLog', tenantLog: 'unindexedTenantLog', firstEntry: 'unindexedFirstEntry' } as const

/** @param prepare runs before each query. */
export function selectFrom(
  { statements, counters }: Pick<LogContext, 'statements' | 'counters'>,
  prepare?: () => void,
): Select {
  // Look up the incarnation once. Returning it in every row would account for 20% of the read time.
  const withIncarnation = (name: 'log' | 'snapshot', rows: unknown[], [tenant, id]: (Uint8Array | number)[]) => {
    if (rows.length === 0) return rows
    const head = statements.head.get(tenant!, id!) as HeadRow
    const incarnation = incarnationOf(tenant as Uint8Array, head, name, rows)
    Object.assign(rows[0] as object, { incarnation })
    return rows
  }
  const select = (name: keyof Statements, ...parameters: (Uint8Array | number)[]) => {
    prepare?.()
    const rows = statements[name].all(...parameters)
    if (name === 'snapshot') return withIncarnation(name, rows, parameters)
    if (!(name in unindexed)) return rows
    const left = (parameters.at(-1) as number) - rows.length
    if (left > 0) {
      const more = statements[unindexed[name as keyof typeof unindexed]]
      // Appending keeps the order, because unindexed entries are newer than all indexed ones.
      rows.push(...more.all(counters.indexedTo, ...parameters.slice(0, -1), left))
    }
    return name === 'log' ? withIncarnation(name, rows, parameters) : rows
  }
  return select as Select
}
