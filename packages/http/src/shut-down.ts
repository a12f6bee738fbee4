/** Stops a server: refuses new requests, finishes those in progress, and cuts off those that take too long. */
import type { Logger } from 'pino'
import type { Load } from './context.ts'

/** Controls a server's open connections during shutdown. */
export interface OpenSockets {
  /** Stops accepting connections. Resolves when all existing ones have closed. */
  close(): Promise<void>
  /** Resolves when all responses have been sent. */
  answered(): Promise<void>
  /** Closes idle connections. */
  closeIdle(): void
  /** Closes all connections immediately. */
  cutOff(): void
}

export interface ShutDownOptions {
  readonly sockets: OpenSockets
  readonly load: Load
  readonly logger: Logger
  readonly graceMs: number
  /** Closes long-lived connections gracefully. */
  readonly farewell?: () => Promise<void>
  /** Finishes pending writes. Called after all responses have been sent. */
  readonly drain?: () => Promise<void>
  /** Closes long-lived connections immediately. */
  readonly terminate?: () => void
}

/** How often to close connections that have become idle during shutdown. */
const IDLE_CHECK_MS = 25
/** How long to wait for connections that have not sent a request yet. Node does not treat them as idle. */
const LINGER_MS = 250

/** Shuts down gracefully. Resolves to whether everything finished within the grace period. */
export async function shutDown(options: ShutDownOptions): Promise<boolean> {
  const { sockets, load, logger, graceMs, farewell, drain, terminate } = options
  load.drain()
  const closed = sockets.close()
  logger.info({ active: load.active }, 'stopping: waiting for requests in progress')
  const sweep = setInterval(() => sockets.closeIdle(), IDLE_CHECK_MS)
  const clean = await within(graceMs, async () => {
    // Run both in parallel, so that a slow response does not delay closing the long-lived connections.
    await Promise.all([sockets.answered(), farewell?.()])
    await drain?.()
  })
  await within(LINGER_MS, () => closed)
  clearInterval(sweep)
  if (!clean)
    logger.warn({ active: load.active, graceMs }, 'the grace period is over: closing the remaining connections')
  terminate?.()
  sockets.cutOff()
  return clean
}

/** Resolves to whether the task finished in time. */
export async function within(ms: number, run: () => Promise<void>): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<boolean>((resolve) => {
    timer = setTimeout(() => resolve(false), ms)
  })
  try {
    return await Promise.race([run().then(() => true), late])
  } finally {
    clearTimeout(timer)
  }
}
