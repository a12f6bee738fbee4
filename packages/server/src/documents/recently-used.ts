/** An LRU cache with a size limit in bytes. Entries also expire after an idle period. */
export interface RecentlyUsedOptions {
  readonly bytesMax: number
  readonly countMax?: number
  readonly idleMsMax: number
  readonly nowMs: () => number
}

interface Entry<Value> {
  readonly value: Value
  readonly bytes: number
  usedMs: number
}

export class RecentlyUsed<Value> {
  readonly #options: RecentlyUsedOptions
  /** Ordered from least to most recently used. */
  readonly #entries = new Map<string, Entry<Value>>()
  #bytes = 0

  constructor(options: RecentlyUsedOptions) {
    this.#options = options
  }

  get size(): number {
    return this.#entries.size
  }

  get bytes(): number {
    return this.#bytes
  }

  names(): string[] {
    return [...this.#entries.keys()]
  }

  values(): Value[] {
    return Array.from(this.#entries.values(), ({ value }) => value)
  }

  get(name: string): Value | undefined {
    const entry = this.#entries.get(name)
    if (entry === undefined) return undefined
    entry.usedMs = this.#options.nowMs()
    this.#entries.delete(name)
    this.#entries.set(name, entry)
    return entry.value
  }

  /** Returns a value without marking it as used. */
  peek(name: string): Value | undefined {
    return this.#entries.get(name)?.value
  }

  /** Adds a value, even one that alone exceeds the limit, and evicts others to make room. */
  set(name: string, value: Value, bytes: number): void {
    const { bytesMax, countMax = Number.POSITIVE_INFINITY, nowMs } = this.#options
    this.delete(name)
    this.#entries.set(name, { value, bytes, usedMs: nowMs() })
    this.#bytes += bytes
    for (const oldest of this.#entries.keys()) {
      if ((this.#bytes <= bytesMax && this.size <= countMax) || oldest === name) break
      this.delete(oldest)
    }
  }

  /** Replaces an existing value without marking it as used. */
  replace(name: string, value: Value, bytes: number): void {
    const entry = this.#entries.get(name)
    if (entry === undefined) return
    this.#bytes += bytes - entry.bytes
    this.#entries.set(name, { value, bytes, usedMs: entry.usedMs })
  }

  delete(name: string): void {
    this.#bytes -= this.#entries.get(name)?.bytes ?? 0
    this.#entries.delete(name)
  }

  /** Evicts the least recently used values that make up a fraction of the total size. */
  evict(fraction: number): void {
    this.#shrinkTo((1 - fraction) * this.#bytes)
  }

  /** Evicts values before another is built, so that they are not in memory together. */
  makeRoom(bytes: number): void {
    this.#shrinkTo(this.#options.bytesMax - bytes)
  }

  #shrinkTo(bytesMax: number): void {
    for (const oldest of this.#entries.keys()) {
      if (this.#bytes <= bytesMax) break
      this.delete(oldest)
    }
  }

  sweep(): void {
    const { nowMs, idleMsMax } = this.#options
    const oldestMs = nowMs() - idleMsMax
    for (const [name, { usedMs }] of this.#entries) {
      if (usedMs > oldestMs) break
      this.delete(name)
    }
  }
}
