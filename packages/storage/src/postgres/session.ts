/**
 * The connection that locks this process's `OwnerSlot` and listens for notifications. The lock only shows liveness; a
 * fencing token, checked in every transaction, decides who may write. A process that loses this connection therefore
 * keeps writing while it reconnects, and stops only if another process claims its slot.
 */
import type { Store, StoreError, StoreEvent } from '@joinery/sync'
import type { Client } from 'pg'
import type { Address } from './address.ts'
import { closeQuietly, connect } from './connect.ts'
import { isLocked } from './failure.ts'
import { channelOf, decodeNotification, type Sender, slotOf } from './notifications.ts'
import { claimOwnerSlot, isOurs, type OwnerSlot, type OwnerSlotOptions, slotTaken, tryLock } from './owner-slot.ts'
import { refuseTransactionPool } from './pooler.ts'
import type { Wait } from './wait.ts'

type Listener = Parameters<NonNullable<Store['watch']>>[0]

export interface Session {
  /** The address for further connections, which must reach the data that was opened. */
  readonly address: Address
  readonly slot: OwnerSlot
  readonly sender: Sender
  watch(listener: Listener): () => void
  close(): Promise<void>
}

export interface SessionOptions {
  readonly address: Address
  readonly slot: OwnerSlotOptions
  readonly wait: Wait
  /** Reports that the store cannot be used until it is reopened. */
  readonly lose: (reason: StoreError) => void
}

/** Connects, registers this process as a writer, and listens for commit notifications. */
export async function openSession(options: SessionOptions): Promise<Session> {
  const { wait, lose } = options
  let { address } = options
  const { schema, limits } = address
  const listeners = new Set<Listener>()
  const closing = new AbortController()
  let client: Client | undefined
  let restoring: Promise<void> | undefined

  const tell = (event: StoreEvent, from?: string) => {
    for (const listener of listeners) listener(event, from)
  }

  const onEnd = (ended: Client) => {
    if (client !== ended || closing.signal.aborted) return
    client = undefined
    restoring ??= restore().finally(() => {
      restoring = undefined
    })
  }

  const join = (): Promise<Client> => connect(address, { pipeline: false, onEnd, inspect: refuseTransactionPool })

  async function listen(joined: Client): Promise<void> {
    joined.on('notification', ({ payload }) => {
      const from = slotOf(payload)
      for (const event of decodeNotification(sender, payload)) tell(event, from)
    })
    await joined.query(`LISTEN ${channelOf(schema)}`)
  }

  /** Reconnects until LISTEN and the slot lock are restored, the store is closed, or the slot is lost. */
  async function restore(): Promise<void> {
    while (!closing.signal.aborted && !(await attempt())) await wait(limits.reconnectWaitMs, closing.signal)
  }

  async function attempt(): Promise<boolean> {
    let joined = client
    try {
      if (!joined) {
        joined = await join()
        await listen(joined)
        client = joined
        // Report the gap only after LISTEN, so that a watcher that rereads now cannot miss a commit.
        tell({ type: 'gap' })
      }
      // The old connection keeps the lock until PostgreSQL notices that it is gone, so locking may need retries.
      return !(await keepsSlot(joined, slot, lose)) || (await tryLock(joined, schema, slot.number))
    } catch (error) {
      // Unless the store is lost, `restore` retries, then sends a `gap` event so that watchers catch up.
      client = undefined
      if (joined) await closeQuietly(joined)
      return isLocked(error)
    }
  }

  /** Runs periodically, because a connection that only listens would never notice a silent network failure. */
  async function check(): Promise<void> {
    while (!closing.signal.aborted) {
      await wait(limits.listenCheckMs, closing.signal)
      const checked = client
      if (checked === undefined || closing.signal.aborted) continue
      await keepsSlot(checked, slot, lose).catch(() => {
        // Closing the connection triggers `onEnd`, which reconnects.
        return closeQuietly(checked)
      })
    }
  }

  const first = await join()
  let slot: OwnerSlot
  let sender: Sender
  try {
    slot = await claimOwnerSlot(first, options.slot)
    address = { ...address, opened: { place: slot.place, lose } }
    sender = `${slot.number}.${slot.fence}`
    await listen(first)
  } catch (error) {
    await closeQuietly(first)
    throw error
  }
  client = first
  void check()

  return {
    address,
    slot,
    sender,
    watch(listener) {
      // Wrap the listener, so that the same function can be registered twice.
      const own: Listener = (event, from) => listener(event, from)
      listeners.add(own)
      return () => listeners.delete(own)
    },
    async close() {
      closing.abort()
      listeners.clear()
      await restoring
      // Unlock explicitly, because another process may open the store before PostgreSQL notices the disconnect.
      await client?.query('SELECT pg_advisory_unlock_all()').catch(() => {
        // Ignore the error: closing the connection also releases the locks.
      })
      if (client) await closeQuietly(client)
    },
  }
}

/** Loses the store if the slot was taken, as when the store gets a new id. A process that only reads must know too. */
async function keepsSlot(client: Client, slot: OwnerSlot, lose: SessionOptions['lose']): Promise<boolean> {
  const isKept = await isOurs(client, slot)
  if (!isKept) lose(slotTaken())
  return isKept
}
