/**
 * What a case measures with, inside the process of one engine. Results go to the driver one by one, so that what was
 * measured before a limit is reached is not lost.
 */
import { timed } from '../lib/main-thread.mjs'

export function expectEqual(actual, expected, what) {
  if (actual === expected) return
  const show = (value) => {
    const text = String(value)
    return text.length > 60 ? `${text.length} units` : text
  }
  throw new Error(`${what}: ${show(actual)} instead of ${show(expected)}`)
}

/** The wall time of a metric is a metric of its own. */
export const wallOf = (metric) => `${metric}-wall`

export class Bench {
  #send
  #peer
  /** Replicas whose memory is not collected. */
  #open = []

  /** @param {{ peer: object, send: (message: object) => void }} options */
  constructor({ peer, send }) {
    this.#peer = peer
    this.#send = send
  }

  get peer() {
    return this.#peer
  }

  /** An empty replica for one kind of data. Replicas of one document have different indices and the same id, if any. */
  open(kind, index, id) {
    return this.#track(this.#peer.open(kind, index, id))
  }

  load(kind, bytes, index) {
    return this.#track(this.#peer.load(kind, bytes, index))
  }

  #track(replica) {
    if (replica.free !== undefined) this.#open.push(replica)
    return replica
  }

  /** Reports a figure that is no time. */
  value(metric, value) {
    this.#send({ metric, value })
  }

  /** What the driver hands to the processes that measure memory. */
  artifact(bytes) {
    this.#send({ artifact: Buffer.from(bytes).toString('base64') })
  }

  /**
   * Times `run` once. What came before it is collected first; nothing is kept for the next time.
   * @template R
   * @param {{ run: () => R, check?: (result: R) => void, per?: number }} steps
   *   `per`: how many operations a run is, where the metric is a time per operation.
   * @returns the result.
   */
  time(metric, { run, check, per = 1 }) {
    globalThis.gc()
    const { result, cpu, wall } = timed(run)
    check?.(result)
    this.#send({ metric, value: cpu / per })
    this.#send({ metric: wallOf(metric), value: wall / per })
    return result
  }

  /** Frees what this iteration opened. */
  sweep() {
    for (const replica of this.#open.splice(0)) replica.free()
  }
}
