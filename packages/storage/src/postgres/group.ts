/**
 * Group commit: a batch of writes runs as one transaction with two round trips. The first verifies the owner slot,
 * locks the tenants and reads the heads. The writes are then validated locally, and the second trip stores the results.
 *
 * A tenant's row stays locked until the commit is visible, so positions become visible in order across all servers.
 * Heads are read in a separate statement after locking, so that it sees what the previous lock holder committed.
 */
import { StoreError } from '@joinery/sync'
import type { Client, QueryConfig, QueryResult, QueryResultRow } from 'pg'
import type { Write } from '../common/adapter.ts'
import { type Outcome, runWrite } from '../common/outcome.ts'
import { type HeadRow, headOf } from '../common/sql-reads.ts'
import { toBytes, toText } from '../common/text.ts'
import { isAftermath } from './failure.ts'
import { channelOf, encodeNotifications, type Sender } from './notifications.ts'
import type { OwnerSlot } from './owner-slot.ts'
import { changes } from './statements.ts'
import { nameOf, PostgresTransaction, type TenantState } from './transaction.ts'

export type Writes = readonly Write<PostgresTransaction>[]

export interface GroupContext {
  readonly slot: OwnerSlot
  readonly sender: Sender
  readonly schema: string
  readonly limits: { readonly newsBytesMax: number }
}

/** Thrown when sending the writes and COMMIT fails. The outcome is unknown unless PostgreSQL rejected a statement. */
export class LostCommit extends Error {
  readonly commits: string
  readonly outcomes: readonly Outcome[]

  constructor(commits: string, outcomes: readonly Outcome[], cause: unknown) {
    super('the commit was not confirmed by PostgreSQL', { cause })
    this.commits = commits
    this.outcomes = outcomes
  }
}

/** Runs writes in one transaction and resolves once it is durable. A rejected write does not affect the others. */
export async function runGroup(client: Client, context: GroupContext, writes: Writes): Promise<readonly Outcome[]> {
  const { commits, transaction, outcomes } = await decide(client, context.slot, writes)
  if (transaction.isUnchanged) {
    await client.query('ROLLBACK')
    return outcomes
  }
  const { sender, schema, limits } = context
  const payloads = encodeNotifications(sender, transaction.commits, limits.newsBytesMax)
  try {
    const results = await together(client, [...changes(transaction, payloads, channelOf(schema)), 'COMMIT'])
    // Defensive: COMMIT of a failed transaction reports ROLLBACK, but `together` should already have thrown.
    if (results.at(-1)!.command !== 'COMMIT') throw new Error('the transaction was rolled back')
    return outcomes
  } catch (error) {
    throw new LostCommit(commits, outcomes, error)
  }
}

interface Started {
  /** This server's commit count, including this commit. Used after a disconnect to check whether it was stored. */
  readonly commits: string
  readonly transaction: PostgresTransaction
}

/** Begins the transaction and runs the writes against the current heads, creating missing tenants first. */
async function decide(
  client: Client,
  slot: OwnerSlot,
  writes: Writes,
): Promise<Started & { readonly outcomes: readonly Outcome[] }> {
  const tenants = new Set(writes.flatMap(({ document }) => (document ? [document.tenant] : [])))
  for (;;) {
    const started = await start(client, slot, writes, tenants)
    const outcomes = writes.map((write) => runWrite(write, started.transaction))
    const { missingTenants } = started.transaction
    if (missingTenants.length === 0) return { ...started, outcomes }
    // Insert tenants in a separate transaction. Waiting for a new row while holding other locks could deadlock.
    await client.query('ROLLBACK')
    const names = missingTenants.map(toBytes).sort(Buffer.compare)
    await client.query('INSERT INTO tenants (name) SELECT unnest($1::bytea[]) ON CONFLICT DO NOTHING', [names])
    for (const name of missingTenants) tenants.add(name)
  }
}

interface TenantRow {
  readonly tenant: string
  readonly name: Buffer
  readonly last_position: string
  readonly last_document: string
}

interface FoundRow extends HeadRow {
  readonly name: Buffer
  readonly document: string
}

async function start(client: Client, slot: OwnerSlot, writes: Writes, names: ReadonlySet<string>): Promise<Started> {
  const documents = [...new Map(writes.flatMap(({ document: key }) => (key ? [[nameOf(key), key]] : []))).values()]
  const [begun, tenants, heads] = await together(client, [
    // Send both statements in one message. Interpolation is safe because both numbers come from PostgreSQL. Use READ
    // COMMITTED, because a higher isolation level would return heads from before the lock was acquired.
    `BEGIN ISOLATION LEVEL READ COMMITTED; UPDATE seats SET commits = commits + 1
      WHERE seat = ${slot.number} AND fence = ${slot.fence} RETURNING commits`,
    {
      name: 'lock_tenants',
      text: `SELECT tenant, name, last_position, last_document FROM tenants WHERE name = ANY($1::bytea[])
        ORDER BY name FOR UPDATE`,
      values: [[...names].map(toBytes)],
    },
    {
      name: 'read_heads',
      text: `SELECT name, documents.*, checksum FROM unnest($1::bytea[], $2::bytea[]) AS wanted(name, id)
        JOIN tenants USING (name) JOIN documents USING (tenant, id) LEFT JOIN head_checksums USING (tenant, document)`,
      values: [documents.map((key) => toBytes(key.tenant)), documents.map((key) => toBytes(key.id))],
    },
  ])
  // A multi-statement query returns an array of results, which the types of `pg` do not express.
  const [, owner] = begun as unknown as QueryResult<{ commits: string }>[]
  const [own] = owner!.rows
  if (!own) {
    await client.query('ROLLBACK')
    throw new StoreError('STORE_LOCKED', 'another process has taken over write access; reopen the store')
  }
  const found = (heads!.rows as FoundRow[]).map((row) => {
    return { number: Number(row.document), head: headOf(toText(row.name), row) }
  })
  const transaction = new PostgresTransaction(new Map((tenants!.rows as TenantRow[]).map(tenantOf)), found)
  return { commits: own.commits, transaction }
}

function tenantOf(row: TenantRow): [string, TenantState] {
  const lastPosition = Number(row.last_position)
  return [toText(row.name), { number: Number(row.tenant), lastPosition, lastDocument: Number(row.last_document) }]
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
