/** The channels of one connection that have frames to send. They take turns, so a large document delays no other. */
import type { Channel } from './channel.ts'

export class SendQueue {
  /** Longest waiting first. */
  readonly #channels: Channel[] = []

  add(channel: Channel): void {
    if (channel.isReady) return
    channel.isReady = true
    this.#channels.push(channel)
  }

  /** Removes a channel that has ended. */
  remove(channel: Channel): void {
    if (channel.isReady) this.#channels.splice(this.#channels.indexOf(channel), 1)
  }

  /** Returns the next frame, or undefined if no channel has one. */
  next(): Uint8Array | undefined {
    for (let channel = this.#channels.shift(); channel !== undefined; channel = this.#channels.shift()) {
      channel.isReady = false
      const frame = channel.next()
      if (frame === undefined) continue
      this.add(channel)
      return frame
    }
    return undefined
  }
}
