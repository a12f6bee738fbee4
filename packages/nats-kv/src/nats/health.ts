/** Tracks ongoing failures, such as an unreachable or full server, bad credentials or a missing permission. */

/** How long a failure must last to be reported. Brief failures are normal, e.g. during a server restart. */
const TROUBLE_MS = 3_000

export class Health {
  readonly #failures = new Map<unknown, { readonly sinceMs: number; readonly error: unknown }>()

  /** Records a failure. `what` identifies the task; pass it to `succeeded` to clear the failure. */
  failed(what: unknown, error: unknown): void {
    const sinceMs = this.#failures.get(what)?.sinceMs ?? performance.now()
    this.#failures.set(what, { sinceMs, error })
  }

  succeeded(what: unknown): void {
    this.#failures.delete(what)
  }

  /** Describes the oldest ongoing failure, if it has lasted at least `TROUBLE_MS`. */
  trouble(): string | undefined {
    const [longest] = [...this.#failures.values()].sort((a, b) => a.sinceMs - b.sinceMs)
    if (longest === undefined) return undefined
    const { sinceMs, error } = longest
    const ms = performance.now() - sinceMs
    if (ms < TROUBLE_MS) return undefined
    return `${error instanceof Error ? error.message : error}, for ${Math.round(ms / 1_000)} s`
  }
}
