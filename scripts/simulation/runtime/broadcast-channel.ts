import { Lane } from './lane.ts'
import { scheduler } from './scheduler.ts'

/** Returns the `BroadcastChannel` of one origin. */
export function broadcastChannels(): unknown {
  const open = new Set<Channel>()

  class Channel {
    onmessage: ((event: { data: unknown }) => void) | undefined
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
        other.#inbox.push(() => open.has(other) && other.onmessage?.({ data }), other.#process)
      }
    }

    close(): void {
      open.delete(this)
    }
  }

  return Channel
}
