/** A histogram of durations. Buckets grow by 25%, so quantiles of merged histograms are accurate to about 12.5%. */
/** Durations are measured in whole milliseconds, so shorter ones cannot be distinguished. */
const SMALLEST_SECONDS = 0.001
const GROWTH = 1.25
/** Enough buckets for durations of about 90 seconds. */
const BUCKETS = 52

export class Histogram {
  /** Allocated lazily, because most histograms stay empty. */
  #counts: Uint32Array | undefined
  #total = 0

  /** The bucket counts. Empty if no duration was recorded. */
  get counts(): readonly number[] {
    return [...(this.#counts ?? [])]
  }

  /** Adds the bucket counts of another histogram. */
  addCounts(counts: readonly number[]): void {
    if (counts.length === 0) return
    this.#counts ??= new Uint32Array(BUCKETS)
    for (const [i, count] of counts.entries()) {
      this.#counts[i]! += count
      this.#total += count
    }
  }

  add(seconds: number): void {
    const bucket = Math.floor(Math.log(Math.max(seconds, SMALLEST_SECONDS) / SMALLEST_SECONDS) / Math.log(GROWTH))
    this.#counts ??= new Uint32Array(BUCKETS)
    this.#counts[Math.min(bucket, BUCKETS - 1)]! += 1
    this.#total += 1
  }

  join(other: Histogram): void {
    this.addCounts(other.counts)
  }

  /** Returns a quantile, such as 0.99, in seconds, or undefined if the histogram is empty. */
  quantile(part: number): number | undefined {
    if (this.#counts === undefined) return undefined
    const wanted = part * this.#total
    let before = 0
    for (const [i, count] of this.#counts.entries()) {
      if (count > 0 && before + count >= wanted) {
        return i === 0 ? SMALLEST_SECONDS : SMALLEST_SECONDS * GROWTH ** (i + (wanted - before) / count)
      }
      before += count
    }
    return SMALLEST_SECONDS * GROWTH ** BUCKETS
  }
}
