/**
 * Group commit: a batch of writes runs as one transaction with two round trips. The first verifies the owner slot and
 * reads the heads, against which the writes are then validated locally. The second locks the tenants, verifies that
 * those heads are still current, stores the results and commits.
 *
 * A tenant's row stays locked until the commit is visible, so positions become visible in order across all servers.
 */
import type { Client, QueryConfig, QueryResult, QueryResultRow } from 'pg'
import type { Write } from '../common/adapter.ts'
import { type Outcome, runWrite } from '../common/outcome.ts'
import { type HeadRow, headOf } from '../common/sql-reads.ts'
import { toBytes, toText } from '../common/text.ts'
import { isAftermath, isOutdated } from './failure.ts'
import { newestRow } from './newest-row.ts'
import { channelOf, encodeNotifications, type Sender } from './notifications.ts'
import { type OwnerSlot, slotTaken } from './owner-slot.ts'
import { changes, lockTenants, readTenants, requireUnchanged } from './statements.ts'
import { type FoundTenant, moveEntries, nameOf, PostgresTransaction } from './transaction.ts'

export type Writes = readonly Write<PostgresTransaction>[]

export interface GroupContext {
  readonly slot: OwnerSlot
  readonly sender: Sender
  readonly schema: string
  readonly limits: { readonly newsBytesMax: number }
}

/** After this many lost races, a group locks its tenants before it reads, so that it cannot starve. */
const RACES_MAX = 2

/** Whether a transaction locks its tenants before it reads their heads, or only once it stores. */
type Locking = 'early' | 'late'

interface Started {
  /** This server's commit count, including this commit. Used after a disconnect to check whether it was stored. */
  readonly commits: string
  readonly transaction: PostgresTransaction
}

interface Decided extends Started {
  readonly outcomes: readonly Outcome[]
  readonly locking: Locking
}

/** Thrown when sending the writes and COMMIT fails. The outcome is unknown unless PostgreSQL rejected a statement. */
export class LostCommit extends Error {
  readonly decided: Decided

  constructor(decided: Decided, cause: unknown) {
    super('the commit was not confirmed by PostgreSQL', { cause })
    this.decided = decided
  }
}

/** Runs writes in one transaction and resolves once it is durable. A rejected write does not affect the others. */
export async function runGroup(client: Client, context: GroupContext, writes: Writes): Promise<readonly Outcome[]> {
  const { slot } = context
  for (let races = 0; ; races += 1) {
    const decided = await decide(client, slot, writes, races < RACES_MAX ? 'late' : 'early')
    try {
      await (decided.transaction.isUnchanged ? client.query('ROLLBACK') : store(client, context, decided))
      return decided.outcomes
    } catch (error) {
      if (decided.locking === 'early' || !isOutdated(error)) throw new LostCommit(decided, error)
    }
  }
}

async function store(client: Client, context: GroupContext, { transaction, locking }: Decided): Promise<void> {
  const { sender, schema, limits } = context
  const payloads = encodeNotifications(sender, transaction.commits, limits.newsBytesMax)
  const isLate = locking === 'late'
  const results = await together(client, [
    // The check is a statement of its own, so that it sees what the previous holder of the lock has committed.
    ...(isLate ? [lockTenants(transaction.tenants.map(({ name }) => name)), requireUnchanged(transaction)] : []),
    ...changes(transaction, { payloads, channel: channelOf(schema) }),
    'COMMIT',
  ])
  // Defensive: COMMIT of a failed transaction reports ROLLBACK, but `together` should already have thrown.
  if (results.at(-1)!.command !== 'COMMIT') throw new Error('the transaction was rolled back')
  for (const [name, { lastPosition }] of isLate ? (results[0]!.rows as TenantRow[]).map(tenantOf) : []) {
    const tenant = transaction.tenant(name)
    moveEntries(tenant, lastPosition - tenant.basePosition)
  }
}

/** Looks up the positions of a commit that was stored without a response. Returns false if its entries are gone. */
export async function findPositions(client: Client, { transaction, locking }: Decided): Promise<boolean> {
  const text = `SELECT position FROM documents JOIN log USING (tenant, document)
    WHERE tenant = $1 AND id = $2 AND log.version = $3`
  for (const tenant of locking === 'late' ? transaction.tenants : []) {
    const last = tenant.entries.at(-1)
    if (!last) continue
    const { rows } = await client.query<{ position: string }>(text, [tenant.number, toBytes(last.key.id), last.version])
    if (!rows[0]) return false
    moveEntries(tenant, Number(rows[0].position) - last.position)
  }
  return true
}

/** Begins the transaction and runs the writes against the current heads, creating missing tenants first. */
async function decide(client: Client, slot: OwnerSlot, writes: Writes, wanted: Locking): Promise<Decided> {
  const tenants = new Set(writes.flatMap(({ document }) => (document ? [document.tenant] : [])))
  for (let locking = wanted; ;) {
    const started = await start(client, slot, { writes, names: tenants, locking })
    const outcomes = writes.map((write) => runWrite(write, started.transaction))
    const { missingTenants, keepsPositions } = started.transaction
    if (missingTenants.length === 0 && (locking === 'early' || !keepsPositions))
      return { ...started, outcomes, locking }
    await client.query('ROLLBACK')
    if (keepsPositions) locking = 'early'
    if (missingTenants.length === 0) continue
    // Insert tenants in a separate transaction. Waiting for a new row while holding other locks could deadlock.
    const names = missingTenants.map(toBytes).sort(Buffer.compare)
    await client.query('INSERT INTO tenants (name) SELECT unnest($1::bytea[]) ON CONFLICT DO NOTHING', [names])
    for (const name of missingTenants) tenants.add(name)
  }
}

interface TenantRow {
  readonly tenant: string
  readonly name: Buffer
  readonly last_position: string
}

interface FoundRow extends HeadRow {
  readonly name: Buffer
  readonly document: string
  readonly row_version: string
}

interface Wanted {
  readonly writes: Writes
  /** The names of the tenants. */
  readonly names: ReadonlySet<string>
  readonly locking: Locking
}

async function start(client: Client, slot: OwnerSlot, { writes, names, locking }: Wanted): Promise<Started> {
  const documents = [...new Map(writes.flatMap(({ document: key }) => (key ? [[nameOf(key), key]] : []))).values()]
  const [begun, tenants, heads] = await together(client, [
    // Send both statements in one message. Interpolation is safe because both numbers come from PostgreSQL. Use READ
    // COMMITTED, because a higher isolation level would return heads from before the lock was acquired.
    `BEGIN ISOLATION LEVEL READ COMMITTED; UPDATE seats SET commits = commits + 1
      WHERE ctid = (SELECT row_id FROM ${newestRow('seats.seat', `${slot.number}`)} AS seat)
      AND fence = ${slot.fence} RETURNING commits`,
    locking === 'early' ? lockTenants(names) : readTenants(names),
    {
      name: 'read_heads',
      text: `SELECT name, documents.*, documents.xmin::text AS row_version, checksum
        FROM unnest($1::bytea[], $2::bytea[]) AS wanted(given, id)
        CROSS JOIN LATERAL ${newestRow('tenants.name', 'given')} AS tenants
        JOIN documents USING (tenant, id) LEFT JOIN head_checksums USING (tenant, document)`,
      values: [documents.map((key) => toBytes(key.tenant)), documents.map((key) => toBytes(key.id))],
    },
  ])
  // A multi-statement query returns an array of results, which the types of `pg` do not express.
  const [, owner] = begun as unknown as QueryResult<{ commits: string }>[]
  const [own] = owner!.rows
  if (!own) {
    await client.query('ROLLBACK')
    throw slotTaken()
  }
  const found = (heads!.rows as FoundRow[]).map((row) => {
    return { number: Number(row.document), rowVersion: row.row_version, head: headOf(toText(row.name), row) }
  })
  const transaction = new PostgresTransaction(new Map((tenants!.rows as TenantRow[]).map(tenantOf)), found)
  return { commits: own.commits, transaction }
}

function tenantOf(row: TenantRow): [string, FoundTenant] {
  return [toText(row.name), { number: Number(row.tenant), lastPosition: Number(row.last_position) }]
}

/** Pipelines queries in one system call and awaits all results. Throws the error that aborted the transaction. */
async function together(
  client: Client,
  queries: readonly (QueryConfig | string)[],
): Promise<QueryResult<QueryResultRow>[]> {
  const { stream } = client.connection
  stream.cork()
  const answers = Promise.allSettled(queries.map((query) => client.query(query)))
  stream.uncork()
  const settled = await answers
  const failures = settled.filter((one) => one.status === 'rejected').map(({ reason }) => reason as unknown)
  if (failures.length > 0) throw failures.find((failure) => !isAftermath(failure)) ?? failures[0]
  return settled.map((one) => (one as PromiseFulfilledResult<QueryResult<QueryResultRow>>).value)
}
