/** Recognizes a wrong reading of a meter by the next one, which continues the series from before it. */
import { mqttLimits } from '../limits.ts'
import { isReset } from './totals.ts'

/** A reading continues a series if it is at most this factor above it. */
const STEP_MAX = 1.1
/** A meter that restarts from its last saved total may come back a little lower, by this factor at most. */
const CLOSE = 1.01
/** A meter that stays below this share of its series may still return to it. */
const DOWN_MAX = 0.01
/** A reading counts as a spike only if it is more than this factor above the series, or the return is close. */
const SPIKE_MIN = 5

export type Step =
  | { readonly kind: 'growth' | 'reset' }
  /** @property excess what the wrong reading and this one would add to the field, beyond the real growth. */
  | { readonly kind: 'glitch'; readonly excess: number }

/** Belongs to the agent, because a document is closed between the readings of a slow meter. */
export class Glitches {
  /** The last live total of each meter and the one from before it, with the most recently used last. */
  readonly #series = new Map<string, readonly [before: number, last: number]>()

  observe(document: string, key: string, total: number): Step {
    const meter = `${document}\0${key}`
    const [before, last] = this.#series.get(meter) ?? [0, 0]
    const step = stepOf(before, last, total)
    this.#series.delete(meter)
    // Repeated or tiny readings must not hide the series from before them.
    const isStill = total === last || (step.kind === 'growth' && total < DOWN_MAX * before)
    this.#series.set(meter, [step.kind === 'glitch' ? 0 : isStill ? before : last, total])
    for (const oldest of this.#series.keys()) {
      if (this.#series.size <= mqttLimits.fieldsMax) break
      this.#series.delete(oldest)
    }
    return step
  }

  /** Call this when readings were not counted, so that they are not taken back either. */
  forget(document: string, key?: string): void {
    if (key !== undefined) this.#series.delete(`${document}\0${key}`)
    else for (const meter of this.#series.keys()) if (meter.startsWith(`${document}\0`)) this.#series.delete(meter)
  }
}

function stepOf(before: number, last: number, total: number): Step {
  const continues = before > 0 && total * CLOSE >= before && total <= STEP_MAX * before
  const isClose = total > before && total <= CLOSE * before
  if (continues && (last > SPIKE_MIN * before || (isClose && isReset(last, total))))
    return { kind: 'glitch', excess: last }
  if (continues && isReset(before, last)) return { kind: 'glitch', excess: before }
  return { kind: isReset(last, total) ? 'reset' : 'growth' }
}
