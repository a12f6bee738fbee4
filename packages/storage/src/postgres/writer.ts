/** The write connection. It is opened on demand, and discarded after any connection-level error. */
import { StoreError } from '@joinery/sync'
import type { Client } from 'pg'
import { type Outcome, refused } from '../common/outcome.ts'
import type { Address } from './address.ts'
import { closeQuietly, connect } from './connect.ts'
import { isLocked, isRefusedStatement, storeFailure } from './failure.ts'
import { findPositions, type GroupContext, LostCommit, runGroup, type Writes } from './group.ts'
import type { Wait } from './wait.ts'

export interface WriterOptions extends GroupContext {
  readonly address: Address
  readonly wait: Wait
  /** Reports that the store accepts no more writes until it is reopened. */
  readonly lose: (reason: StoreError) => void
}

export interface Writer {
  /** Stores a batch of writes. Never rejects. */
  flush(writes: Writes): Promise<readonly Outcome[]>
  close(): Promise<void>
}

const UNKNOWN = 'the connection was lost during the commit, so its outcome is unknown'

export function openWriter(options: WriterOptions): Writer {
  const { address, slot, wait, lose } = options
  let client: Client | undefined

  async function connected(): Promise<Client> {
    client ??= await connect(address, {
      pipeline: true,
      onEnd(ended) {
        if (client === ended) client = undefined
      },
    })
    return client
  }

  async function giveUp(): Promise<void> {
    const failed = client
    client = undefined
    if (failed) await closeQuietly(failed)
  }

  async function attempt(writes: Writes): Promise<readonly Outcome[]> {
    const connection = await connected()
    try {
      return await runGroup(connection, options, writes)
    } catch (error) {
      const cause = error instanceof LostCommit ? error.cause : error
      if (cause instanceof StoreError) throw cause
      if (isRefusedStatement(cause)) {
        await connection.query('ROLLBACK').catch(giveUp)
        throw cause
      }
      await giveUp()
      if (error instanceof LostCommit) return await outcomeOf(error)
      throw cause
    }
  }

  /** Determines the outcome of a transaction whose COMMIT got no response. */
  async function outcomeOf({ decided, cause }: LostCommit): Promise<readonly Outcome[]> {
    let reason = ''
    for (let attempts = 0; attempts < address.limits.outcomeAttemptsMax; attempts += 1) {
      const found = await lookUp(decided).catch((error: unknown) => {
        reason = `; the last lookup failed: ${error instanceof Error ? error.message : String(error)}`
      })
      if (found === 'stored') return decided.outcomes
      if (found === 'absent') throw cause
      if (found === 'unknown') throw new StoreError('STORE_UNKNOWN', UNKNOWN, { cause })
      await wait(address.limits.reconnectWaitMs)
    }
    throw new StoreError('STORE_UNKNOWN', UNKNOWN + reason, { cause })
  }

  /**
   * Looks a commit up by this process's commit count. `FOR UPDATE` waits for its unfinished transaction, if any, so the
   * count is final. The outcome is unknown if the process was fenced off, or the commit's entries are gone.
   *
   * `pg_xact_status` would be unreliable, because a crash can cause an unlogged transaction id to be reused.
   */
  async function lookUp(decided: LostCommit['decided']): Promise<'stored' | 'absent' | 'unknown'> {
    const connection = await connected()
    const text = 'SELECT commits FROM seats WHERE seat = $1 AND fence = $2 FOR UPDATE'
    const { rows } = await connection.query<{ commits: string }>(text, [slot.number, slot.fence])
    const missing = rows[0] && BigInt(decided.commits) - BigInt(rows[0].commits)
    if (missing === 1n) return 'absent'
    return missing === 0n && (await findPositions(connection, decided)) ? 'stored' : 'unknown'
  }

  async function flush(writes: Writes): Promise<readonly Outcome[]> {
    try {
      return await attempt(writes)
    } catch (error) {
      if (isRefusedStatement(error) && writes.length > 1) return await oneByOne(writes)
      const failure = storeFailure(error, 'the transaction failed')
      if (isLocked(error)) lose(error)
      return writes.map(() => refused(failure))
    }
  }

  /** Retries the writes of a failed batch individually, so that only the faulty one fails. */
  async function oneByOne(writes: Writes): Promise<readonly Outcome[]> {
    const outcomes: Outcome[] = []
    for (const write of writes) outcomes.push(...(await flush([write])))
    return outcomes
  }

  return { flush, close: giveUp }
}
