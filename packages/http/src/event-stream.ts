/** An event stream with backpressure: a slow reader misses events and receives the full state when it catches up. */
import type { Scheduler } from '@joinery/sync'

/** Sends a frame, and returns false if it was dropped. If `last` is true, the stream ends after it. */
export type Take = (frame: string, last: boolean) => boolean
/** Starts sending events. Resolves to a function that stops them. */
type Begin = (take: Take) => Promise<() => void>

export interface EventStreamOptions {
  /** Resends the full state and resumes sending events after the reader has fallen behind. */
  readonly catchUp: Begin
  readonly scheduler: Scheduler
  readonly heartbeatMs: number
  /** Counts the stream against the server's limits until the returned function is called. */
  readonly stay: () => () => void
  /** Signals that end the stream: the reader has disconnected, or the server is stopping. */
  readonly ends: readonly AbortSignal[]
  /** Calls `onEnd` with a final frame when the reader loses access. Returns a function that unsubscribes. */
  readonly hold: (onEnd: (frame: string) => void) => () => void
}

/** Without these headers, proxies and compression middleware would hold events back until their buffers are full. */
export const EVENT_STREAM_HEADERS = {
  'Content-Type': 'text/event-stream',
  'Cache-Control': 'no-store, no-transform',
  'X-Accel-Buffering': 'no',
} as const

/** Maximum number of bytes queued for a reader. A single event may be larger. */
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
  }

  /** Throws if there are too many streams. Within `start`, workerd would break the stream instead of throwing. */
  open(): void {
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

  /** Called by the stream when its queue has room. */
  pull(): void {
    if (!this.#behind || this.#restarting) return
    this.#restarting = true
    this.#stop?.()
    this.#behind = false
    this.begin(this.#options.catchUp).then(
      () => {
        this.#restarting = false
        // The reader may have fallen behind again, and then emptied the queue.
        if (this.#hasRoom) this.pull()
      },
      () => {
        // End the stream. The client will reconnect, and gets an error response if the failure persists.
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
    if (this.#ended || this.#behind) return false
    // The queue is full: drop the event, and send the full state later.
    if (!last && !this.#hasRoom) {
      this.#behind = true
      return false
    }
    this.#controller?.enqueue(this.#encoder.encode(frame))
    if (last) this.end()
    return true
  }

  get #hasRoom(): boolean {
    return (this.#controller?.desiredSize ?? 0) > 0
  }

  /** Sends a final frame, even if the queue is full, and ends the stream. */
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
      // Ignore the error: the reader has already closed the stream.
    }
  }
}

/** Creates an event stream. If `begin` rejects, this function rejects before anything is sent. */
export async function eventStream(begin: Begin, options: EventStreamOptions): Promise<ReadableStream<Uint8Array>> {
  const source = new EventSource(options)
  const stream = new ReadableStream(source, new ByteLengthQueuingStrategy({ highWaterMark: WAITING_BYTES_MAX }))
  source.open()
  try {
    await source.begin(begin)
  } catch (error) {
    source.end()
    throw error
  }
  return stream
}
