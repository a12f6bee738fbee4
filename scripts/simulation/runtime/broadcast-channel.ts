import { Lane } from './lane.ts'
import { scheduler } from './scheduler.ts'

/** Returns the `BroadcastChannel` of one origin. */
export function broadcastChannels(): unknown {
  const open = new Set<Channel>()

  class Channel {
    onmessage: ((event: { data: unknown }) => void) | undefined
    readonly #listeners: ((event: { data: unknown }) => void)[] = []
    readonly #name: string
    readonly #process = scheduler.current
    readonly #inbox = new Lane(2)

    constructor(name: string) {
      this.#name = name
      open.add(this)
      this.#process.resources.add(() => this.close())
    }

    postMessage(message: unknown): void {
      for (const other of open) {
        if (other === this || other.#name !== this.#name) continue
        const data = structuredClone(message)
        other.#inbox.push(() => open.has(other) && other.#receive(data), other.#process)
      }
    }

    addEventListener(_: 'message', listener: (event: { data: unknown }) => void): void {
      this.#listeners.push(listener)
    }

    #receive(data: unknown): void {
      for (const listener of [this.onmessage, ...this.#listeners]) listener?.({ data })
    }

    close(): void {
      open.delete(this)
    }
  }

  return Channel
}
