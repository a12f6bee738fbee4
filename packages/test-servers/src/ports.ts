/**
 * Allocates ports for test servers that may be restarted on the same port.
 *
 * An ephemeral port (`listen(0)`) can be given to any other socket while the server is down, so these ports lie below
 * the ephemeral ranges of Linux (from 32,768) and other systems (from 49,152). Each process reserves blocks of ports by
 * listening on the first port of each block until it exits.
 */
import { once } from 'node:events'
import { createServer, type Server } from 'node:net'

const FIRST = 10_000
const BLOCK = 100
const BLOCKS = 220
const HOST = '127.0.0.1'

/** This process's reserved ports that have not been handed out. `turn` serializes access to them. */
let left: number[] = []
let turn: Promise<unknown> = Promise.resolve()

/** Returns an unused port that no other caller will get, in this process or any other. */
export function freePort(): Promise<number> {
  const next = turn.then(take)
  turn = next.catch(() => {
    // Ignore the error here so that later calls can run. The caller receives it through `next`.
  })
  return next
}

export async function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, freePort))
}

async function take(): Promise<number> {
  for (;;) {
    const port = left.shift()
    if (port === undefined) left = await claimBlock()
    else if (await isFree(port)) return port
  }
}

/** Reserves a block of ports. The PID is multiplied so that processes with adjacent PIDs search different blocks. */
async function claimBlock(): Promise<number[]> {
  for (let i = 0; i < BLOCKS; i++) {
    const first = FIRST + ((process.pid * 7 + i) % BLOCKS) * BLOCK
    const holder = await listen(first)
    if (holder === undefined) continue
    holder.unref()
    return Array.from({ length: BLOCK - 1 }, (_, offset) => first + 1 + offset)
  }
  throw new Error(`all ports from ${FIRST} to ${FIRST + BLOCKS * BLOCK - 1} are taken`)
}

async function isFree(port: number): Promise<boolean> {
  const probe = await listen(port)
  if (probe === undefined) return false
  probe.close()
  await once(probe, 'close')
  return true
}

/** Listens on a port. Returns undefined if it is in use. */
async function listen(port: number): Promise<Server | undefined> {
  const server = createServer()
  try {
    await once(server.listen(port, HOST), 'listening')
    return server
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'EADDRINUSE') return undefined
    throw cause
  }
}
