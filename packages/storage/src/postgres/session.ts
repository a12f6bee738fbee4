/**
 * The connection that locks this process's `OwnerSlot` and listens for notifications. The lock only shows liveness; a
 * fencing token, checked in every transaction, decides who may write. A process that loses this connection therefore
 * keeps writing while it reconnects, and stops only if another process claims its slot.
 */
import type { Store, StoreEvent } from '@joinery/sync'
import type { Client } from 'pg'
import { type Address, closeQuietly, connect, reach } from './connect.ts'
import { channelOf, decodeNotification, type Sender, slotOf } from './notifications.ts'
import { claimOwnerSlot, isOurs, type OwnerSlot, type OwnerSlotOptions, tryLock } from './owner-slot.ts'
import { refuseTransactionPool } from './pooler.ts'
import type { Wait } from './wait.ts'

type Listener = Parameters<NonNullable<Store['watch']>>[0]

export interface Session {
  readonly slot: OwnerSlot
  readonly sender: Sender
  watch(listener: Listener): () => void
  close(): Promise<void>
}

export interface SessionOptions {
  readonly address: Address
  readonly slot: OwnerSlotOptions
  readonly wait: Wait
}

/** Connects, registers this process as a writer, and listens for commit notifications. */
export async function openSession({ address, slot: slotOptions, wait }: SessionOptions): Promise<Session> {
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

  async function join(): Promise<Client> {
    let joined: Client | undefined
    const inspect = (made: Client) => refuseTransactionPool(made, () => reach(address, false))
    joined = await connect(address, { pipeline: false, onEnd: () => joined && onEnd(joined), inspect })
    return joined
  }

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
      return (await tryLock(joined, schema, slot.number)) || !(await isOurs(joined, slot))
    } catch {
      // Ignore the error: `restore` retries, then sends a `gap` event so that watchers catch up.
      client = undefined
      if (joined) await closeQuietly(joined)
      return false
    }
  }

  /** Pings periodically, because a connection that only listens would never notice a silent network failure. */
  async function check(): Promise<void> {
    while (!closing.signal.aborted) {
      await wait(limits.listenCheckMs, closing.signal)
      const checked = client
      await checked?.query('SELECT 1').catch(() => {
        // Closing the connection triggers `onEnd`, which reconnects.
        return closeQuietly(checked)
      })
    }
  }

  const first = await join()
  let slot: OwnerSlot
  let sender: Sender
  try {
    slot = await claimOwnerSlot(first, slotOptions)
    sender = `${slot.number}.${slot.fence}`
    await listen(first)
  } catch (error) {
    await closeQuietly(first)
    throw error
  }
  client = first
  void check()

  return {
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
