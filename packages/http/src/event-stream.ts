/** A stream of events that adapts to its reader: events that do not fit are dropped, and the reader gets the whole state once there is room. */
import type { Scheduler } from '@joinery/sync'

/** Takes a frame; `last` ends the stream. */
type Take = (frame: string, last: boolean) => void
/** Starts to send events. Returns a function that stops it. */
type Begin = (take: Take) => Promise<() => void>

export interface EventStreamOptions {
  /** Starts again with the whole state. */
  readonly catchUp: Begin
  readonly scheduler: Scheduler
  readonly heartbeatMs: number
  /** Counts the stream until the returned function is called. */
  readonly stay: () => () => void
  /** Signals that end the stream: the reader has disconnected, or the server is stopping. */
  readonly ends: readonly AbortSignal[]
  /** Calls back with a last frame when the reader loses its permission. Returns a function that cancels this. */
  readonly hold: (onEnd: (frame: string) => void) => () => void
}

/** Proxies and compressing middleware would otherwise hold events back until their buffers are full. */
export const EVENT_STREAM_HEADERS = {
  'Content-Type': 'text/event-stream',
  'Cache-Control': 'no-store, no-transform',
  'X-Accel-Buffering': 'no',
} as const

/** Bytes that may wait for a reader. A single event may be larger. */
const WAITING_BYTES_MAX = 262_144

class EventSource {
  readonly #options: EventStreamOptions
  readonly #encoder = new TextEncoder()
  #controller: ReadableStreamDefaultController<Uint8Array> | undefined
  #stop: (() => void) | undefined
  #behind = false
  #restarting = false
  #ended = false
  #cancelHeartbeat: (() => void) | undefined
  readonly finished: Promise<void>
  #finish: () => void = () => {}

  constructor(options: EventStreamOptions) {
    this.#options = options
    this.finished = new Promise((resolve) => {
      this.#finish = resolve
    })
  }

  start(controller: ReadableStreamDefaultController<Uint8Array>): void {
    this.#controller = controller
    const { stay, ends, hold } = this.#options
    const end = (): void => this.end()
    const leave = stay()
    for (const signal of ends) signal.addEventListener('abort', end)
    const letGo = hold((frame) => this.#endWith(frame))
    void this.finished.then(() => {
      leave()
      letGo()
      for (const signal of ends) signal.removeEventListener('abort', end)
    })
    if (ends.some(({ aborted }) => aborted)) this.end()
    else this.#beat()
  }

  /** Called when there is room. */
  pull(): void {
    if (!this.#behind || this.#restarting) return
    this.#restarting = true
    this.#stop?.()
    this.#behind = false
    this.begin(this.#options.catchUp).then(
      () => {
        this.#restarting = false
      },
      () => {
        // The reader reconnects, and that request reports the failure if it persists.
        this.end()
      },
    )
  }

  cancel(): void {
    this.end()
  }

  async begin(begin: Begin): Promise<void> {
    this.#stop = await begin(this.take)
    if (this.#ended) this.#stop()
  }

  readonly take: Take = (frame, last) => {
    if (this.#ended || this.#behind) return
    // The reader falls behind, and gets the whole state later.
    if (!last && !this.#hasRoom) {
      this.#behind = true
      return
    }
    this.#controller?.enqueue(this.#encoder.encode(frame))
    if (last) this.end()
  }

  get #hasRoom(): boolean {
    return (this.#controller?.desiredSize ?? 0) > 0
  }

  /** The last frame is sent even if there is no room. */
  #endWith(frame: string): void {
    if (this.#ended) return
    this.#controller?.enqueue(this.#encoder.encode(frame))
    this.end()
  }

  #beat(): void {
    const { scheduler, heartbeatMs } = this.#options
    this.#cancelHeartbeat = scheduler.after(heartbeatMs, () => {
      if (this.#hasRoom) this.take(': still here\n\n', false)
      this.#beat()
    })
  }

  end(): void {
    if (this.#ended) return
    this.#ended = true
    this.#cancelHeartbeat?.()
    this.#stop?.()
    this.#finish()
    try {
      this.#controller?.close()
    } catch {
      // The reader has closed it already.
    }
  }
}

/** Rejects if `begin` does, before anything is sent. */
export async function eventStream(begin: Begin, options: EventStreamOptions): Promise<ReadableStream<Uint8Array>> {
  const source = new EventSource(options)
  const stream = new ReadableStream(source, new ByteLengthQueuingStrategy({ highWaterMark: WAITING_BYTES_MAX }))
  try {
    await source.begin(begin)
  } catch (error) {
    source.end()
    throw error
  }
  return stream
}
