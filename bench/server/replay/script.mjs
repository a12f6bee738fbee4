/** Plans edits and makes their frames. Every product gets the same edits at the same times. */
import { serviceLimits } from '../../../packages/server/dist/documents/limits.js'
import { below, randomOf } from '../../engines/random.mjs'

/** A log is compacted at twice this length, so in the long run there is a compaction for every so many edits. */
const KEPT = serviceLimits.historyVersionsMin
const AGEING_RATE = 2_000
/** One in so many characters is typed in the middle of its author's text. */
const JUMP = 20

export class Script {
  #groups
  #work
  #random = randomOf(1)
  #made = 0

  /** @param {{ writers: object[] }[]} groups @param {'text' | 'keys'} work */
  constructor(groups, work) {
    this.#groups = groups
    this.#work = work
  }

  /** The edits of a warm-up and of the measurement, as lists that must be played in order. */
  steady({ rate, warmSeconds, seconds }) {
    const [warm, measured] = [this.#targets(rate * warmSeconds), this.#targets(rate * seconds)]
    const ageing = this.#groups.length === 1 ? [] : ageingFor(warm, measured)
    return {
      warmUps: [this.#edits(ageing, AGEING_RATE), this.#edits(warm, rate)],
      measured: this.#edits(measured, rate),
    }
  }

  burst(count) {
    return this.#edits(this.#targets(count), Number.POSITIVE_INFINITY)
  }

  #targets(count) {
    return Array.from({ length: count }, () => this.#pick(this.#groups))
  }

  /** Edits are due independently of each other, as those of different people are. */
  #edits(targets, rate) {
    let dueMs = 0
    return targets.map(({ writers }) => {
      const client = this.#pick(writers)
      const { id, frame } = this.#edit(client)
      dueMs -= (1000 * Math.log(1 - this.#random())) / rate
      return { client, id, frame, dueMs, sentMs: Number.NaN }
    })
  }

  #edit(client) {
    this.#made += 1
    if (this.#work === 'text') return client.type(this.#made % JUMP === 0 ? 0.5 : 1)
    return client.set(`k${this.#made}`, this.#made + 0.5)
  }

  #pick(list) {
    return list[below(this.#random, list.length)]
  }
}

/**
 * With many documents, the first compaction would come after minutes. These earlier edits fill the logs of a few, so
 * that the measurement has about as many compactions as the same time in a long run.
 */
function ageingFor(warm, measured) {
  const missing = new Map()
  for (let at = KEPT / 2; at < measured.length; at += KEPT) {
    const planned = [...warm, ...measured.slice(0, at + 1)].filter((group) => group === measured[at]).length
    // Each document begins with one edit.
    missing.set(measured[at], 2 * KEPT - planned - 1)
  }
  return [...missing].flatMap(([group, count]) => Array(count).fill(group))
}
