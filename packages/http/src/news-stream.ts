/**
 * Streams data changes as Server-Sent Events. All readers of an endpoint share its latest events, so that one that
 * reconnects or falls behind continues where it was. A reader that is new, or has missed events, gets `reset`.
 */
import type { Scheduler } from '@joinery/sync'
import type { Load } from './context.ts'
import type { EndpointAnswer, EndpointInput } from './endpoint.ts'
import { EVENT_STREAM_HEADERS, eventStream, type Take } from './event-stream.ts'
import type { HttpLimits } from './limits.ts'

/** Sends one event with its name and data. */
export type Tell = (event: string, data: object) => void

interface NewsOptions {
  /** Starts sending events. Returns a function that stops them. */
  readonly watch: (tell: Tell) => () => void
  readonly scheduler: Scheduler
  readonly load: Pick<Load, 'leaving'>
  readonly limits: Pick<HttpLimits, 'streamHeartbeatMs' | 'watchKeptMs' | 'watchKeptUnitsMax'>
}

const frameOf = (event: string, data: object): string => `event: ${event}\ndata: ${JSON.stringify(data)}\n`

/** The events since a subscription began. They are numbered from 1. */
interface History {
  readonly name: string
  /** The latest events, by number. */
  readonly frames: Map<number, string>
  last: number
  units: number
  /** The event `incomplete` holds until the next `reset`, so new readers get it too. */
  incomplete: string | undefined
}

export class News {
  readonly #options: NewsOptions
  readonly #readers = new Set<() => void>()
  #watching: { readonly history: History; readonly stop: () => void } | undefined
  #cancelStop: (() => void) | undefined

  constructor(options: NewsOptions) {
    this.#options = options
    options.load.leaving.addEventListener('abort', () => this.#stop())
  }

  async stream(input: Pick<EndpointInput<unknown, unknown>, 'gone' | 'visit' | 'header'>): Promise<EndpointAnswer> {
    const { scheduler, load, limits } = this.#options
    const reader = { id: input.header('last-event-id') }
    const begin = async (take: Take): Promise<() => void> => this.#follow(reader, take)
    const body = await eventStream(begin, {
      catchUp: begin,
      scheduler,
      heartbeatMs: limits.streamHeartbeatMs,
      stay: input.visit.stay,
      ends: [load.leaving, input.gone],
      hold: () => () => {},
    })
    return { status: 200, body, headers: EVENT_STREAM_HEADERS }
  }

  /** Sends the events after the reader's `id`, and advances that. Returns a function that stops them. */
  #follow(reader: { id: string | undefined }, take: Take): () => void {
    this.#cancelStop?.()
    this.#watching ??= this.#watch()
    const { history } = this.#watching
    const [name, number] = reader.id?.split('.') ?? []
    let at = name === history.name ? Number(number) : Number.NaN
    const send = (frame: string, number: number): boolean => {
      const id = `${history.name}.${number}`
      if (!take(`${frame}id: ${id}\n\n`, false)) return false
      reader.id = id
      at = number
      return true
    }
    const read = (): void => {
      while (at !== history.last) {
        const next = history.frames.get(at + 1)
        const reset = () => frameOf('reset', {}) + (history.incomplete === undefined ? '' : `\n${history.incomplete}`)
        if (!(next === undefined ? send(reset(), history.last) : send(next, at + 1))) return
      }
    }
    // Without any bytes, a proxy may hold back the response's headers.
    if (at === history.last) take(': resumed\n\n', false)
    read()
    this.#readers.add(read)
    return () => {
      if (!this.#readers.delete(read) || this.#readers.size > 0) return
      const { scheduler, load, limits } = this.#options
      if (load.leaving.aborted) this.#stop()
      else this.#cancelStop = scheduler.after(limits.watchKeptMs, () => this.#stop())
    }
  }

  #watch(): { readonly history: History; readonly stop: () => void } {
    const name = crypto.getRandomValues(new Uint8Array(8)).toHex()
    const history: History = { name, frames: new Map(), last: 0, units: 0, incomplete: undefined }
    const { frames } = history
    const stop = this.#options.watch((event, data) => {
      const frame = frameOf(event, data)
      if (event === 'reset' || event === 'incomplete') history.incomplete = event === 'reset' ? undefined : frame
      history.last += 1
      frames.set(history.last, frame)
      history.units += frame.length
      for (const read of this.#readers) read()
      while (history.units > this.#options.limits.watchKeptUnitsMax) {
        const oldest = history.last - frames.size + 1
        history.units -= (frames.get(oldest) as string).length
        frames.delete(oldest)
      }
    })
    return { history, stop }
  }

  #stop(): void {
    this.#cancelStop?.()
    this.#watching?.stop()
    this.#watching = undefined
  }
}
