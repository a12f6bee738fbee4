/** A TCP proxy that simulates faults: it delays data, holds it back in one direction, or resets connections. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { pace } from '../../../../scripts/vitest/pace.ts'

/** The direction of proxied traffic: to the target (`there`) or from it (`back`). */
export type Direction = 'there' | 'back'

export interface FaultProxy {
  readonly port: number
  /** Delays all further data, in each direction. */
  delay(ms: number): void
  /** Holds back data in one direction, on current and new connections, until `release`. Simulates packet loss. */
  hold(direction: Direction): void
  release(): void
  /** Resets all connections and returns how many there were. */
  reset(): number
  close(): Promise<void>
}

/** Listens on a free loopback port and forwards connections to the `target` port. */
export async function openFaultProxy(target: number): Promise<FaultProxy> {
  const ways = new Set<Way>()
  const held = new Set<Direction>()
  let delayMs = 0
  const server: Server = createServer((near) => {
    const far = connect(target, '127.0.0.1')
    const both = [new Way(near, far, 'there', () => delayMs), new Way(far, near, 'back', () => delayMs)]
    for (const way of both) {
      ways.add(way)
      if (held.has(way.direction)) way.hold()
    }
    const end = (): void => {
      for (const way of both) ways.delete(way)
      near.destroy()
      far.destroy()
    }
    for (const socket of [near, far]) socket.on('error', end).on('close', end)
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    delay: (ms) => {
      delayMs = ms
    },
    hold(direction) {
      held.add(direction)
      for (const way of ways) if (way.direction === direction) way.hold()
    },
    release() {
      held.clear()
      for (const way of ways) way.release()
    },
    reset() {
      const all = [...ways]
      for (const { from } of all) from.resetAndDestroy()
      return all.length / 2
    },
    close() {
      for (const { from } of ways) from.destroy()
      return new Promise((resolve) => void server.close(() => resolve()))
    },
  }
}

/** The kinds of fault that `makeTrouble` can inject. */
export type Trouble = 'reset' | 'delayed' | 'held'

export interface TroubleOptions {
  /** A source of random numbers below a bound. */
  readonly random: { below(bound: number): number }
  readonly delayMsMax: number
  readonly heldMsMax: number
}

/**
 * Injects a fault. A delay stays in effect, while other faults end before the call resolves. Returns the number of
 * connections reset for `reset`, and 1 otherwise.
 */
export async function makeTrouble(
  proxy: FaultProxy,
  trouble: Trouble,
  { random, delayMsMax, heldMsMax }: TroubleOptions,
): Promise<number> {
  switch (trouble) {
    case 'reset':
      return proxy.reset()
    case 'delayed':
      proxy.delay(random.below(delayMsMax))
      return 1
    case 'held':
      proxy.hold(random.below(2) === 0 ? 'there' : 'back')
      await pace(heldMsMax / 5 + random.below(0.8 * heldMsMax))
      proxy.release()
      return 1
  }
}

/** One direction of one connection. */
class Way {
  readonly from: Socket
  readonly direction: Direction
  readonly #to: Socket
  readonly #delayMs: () => number
  /** Resolves when all earlier data has been delivered. */
  #last: Promise<void> = Promise.resolve()

  constructor(from: Socket, to: Socket, direction: Direction, delayMs: () => number) {
    this.from = from
    this.direction = direction
    this.#to = to
    this.#delayMs = delayMs
    from.on('data', (chunk) => this.#pass(() => to.write(chunk)))
    from.on('end', () => this.#pass(() => to.end()))
  }

  hold(): void {
    this.from.pause()
  }

  release(): void {
    this.from.resume()
  }

  #pass(deliver: () => void): void {
    const ms = this.#delayMs()
    const due = ms === 0 ? undefined : pace(ms)
    this.#last = this.#last.then(() => due).then(() => void (this.#to.destroyed || deliver()))
  }
}
