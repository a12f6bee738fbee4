/** Injectable platform services. No other module of the main entry point accesses them directly. */

/** The subset of `fetch` that the client uses. Any compatible function works. */
export type Fetch = (
  url: string,
  init: {
    readonly method: string
    readonly headers: Record<string, string>
    readonly body?: string
    readonly signal: AbortSignal
    /** Always set, and must be obeyed: `fetch` would follow a redirect to any origin, with the API key. */
    readonly redirect?: 'manual'
  },
) => Promise<FetchAnswer>

/** The part of a `fetch` response that the client uses. */
export interface FetchAnswer {
  /** The HTTP status code of the response. */
  readonly status: number
  /** The response headers. `get` returns null for a missing one. */
  readonly headers: { get(name: string): string | null }
  /** Reads the whole body as text. */
  text(): Promise<string>
}

/** Clock, timers and randomness. */
export interface Host {
  /** Returns the wall-clock time in milliseconds since 1970. */
  nowMs(): number
  /** Returns a random number in [0, 1), like `Math.random`. */
  random(): number
  /** Calls `run` once after the delay. Returns a function that cancels the timer. */
  setTimer(delayMs: number, run: () => void): () => void
}

/** The real clock, timers and randomness. */
export const systemHost: Host = {
  nowMs: () => Date.now(),
  random: () => Math.random(),
  setTimer(delayMs, run) {
    const timer = setTimeout(run, delayMs)
    return () => clearTimeout(timer)
  },
}

/** The platform's `fetch`. */
export const systemFetch: Fetch = (url, init) => fetch(url, init)
