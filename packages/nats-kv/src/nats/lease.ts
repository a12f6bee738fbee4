/** The time during which an agent may write, because no standby can have started to serve the bucket. */
export class Lease {
  /** Undefined once the lease has been given up or lost. */
  #endMs: number | undefined = Number.NEGATIVE_INFINITY

  get state(): 'held' | 'expired' | 'revoked' {
    if (this.#endMs === undefined) return 'revoked'
    return performance.now() < this.#endMs ? 'held' : 'expired'
  }

  extend(endMs: number): void {
    if (this.#endMs !== undefined) this.#endMs = Math.max(this.#endMs, endMs)
  }

  revoke(): void {
    this.#endMs = undefined
  }
}
