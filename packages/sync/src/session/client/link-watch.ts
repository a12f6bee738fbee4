/** Detects dead connections with pings, because the operating system can take 15 minutes to notice one. */
import type { Link, Scheduler } from '../wire/link.ts'

/** Ping interval and reply timeout. Together they detect a silent connection within 40 s. */
const BEAT_MS = 20_000
const ANSWER_MS = 20_000
/** Ping timeout for an explicit probe, for example after a network change. */
const PROBE_MS = 3_000
/** Assumed minimum upload rate. Extends a ping's timeout for data queued ahead of it, by up to `BEHIND_MS_MAX`. */
const SLOWEST_BYTES_PER_MS = 8
const BEHIND_MS_MAX = 40_000

export interface LinkWatchOptions {
  readonly link: Link
  readonly scheduler: Scheduler
  readonly ping: () => void
}

export class LinkWatch {
  readonly #options: LinkWatchOptions
  #everyMs = BEAT_MS
  #cancel: () => void
  /** Bytes sent since the last frame was received. */
  #sentBytes = 0
  /** The kind of the outstanding ping, if any: a regular heartbeat or an explicit probe. */
  #asked: 'beat' | 'probe' | undefined

  /** @param welcomeMs the connection is dropped if `welcome` does not arrive within this time. */
  constructor(options: LinkWatchOptions, welcomeMs: number) {
    this.#options = options
    this.#cancel = options.scheduler.after(welcomeMs, () => options.link.drop())
  }

  /** Starts the heartbeat after `welcome`. Pings are sent at least as often as the server requested. */
  begin(heartbeatMs: number): void {
    this.#everyMs = Math.min(BEAT_MS, heartbeatMs)
    this.#beat()
  }

  sent(bytes: number): void {
    this.#sentBytes += bytes
  }

  heard(): void {
    this.#sentBytes = 0
    if (this.#asked !== undefined) this.#beat()
  }

  /** Pings immediately, and drops the connection if there is no prompt reply. */
  probe(): void {
    // A repeated probe must not extend the timeout.
    if (this.#asked !== 'probe') this.#ask('probe', PROBE_MS)
  }

  stop(): void {
    this.#cancel()
  }

  #beat(): void {
    this.#asked = undefined
    this.#next(this.#everyMs, () => {
      const behindMs = Math.min(BEHIND_MS_MAX, this.#sentBytes / SLOWEST_BYTES_PER_MS)
      this.#ask('beat', ANSWER_MS + behindMs)
    })
  }

  #ask(asked: 'beat' | 'probe', waitMs: number): void {
    this.#asked = asked
    this.#look(waitMs)
    this.#options.ping()
  }

  #look(waitMs: number): void {
    const { link } = this.#options
    const { waitingBytes } = link
    this.#next(waitMs, () => {
      // A shrinking send buffer shows that the other end is still reading, so keep waiting.
      if (link.waitingBytes < waitingBytes) this.#look(waitMs)
      else link.drop()
    })
  }

  #next(ms: number, task: () => void): void {
    this.#cancel()
    this.#cancel = this.#options.scheduler.after(ms, task)
  }
}
