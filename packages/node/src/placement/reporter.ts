/** Turns successive placement states into events, without repeating what has not changed. */
import type { PlacementStatus, RuleStatus } from '@joinery/sync/placement'
import type { PlacementEvent } from './types.ts'

/** Interval between progress reports of a handover. */
const PROGRESS_MS = 10_000

export class Reporter {
  readonly #emit: (event: PlacementEvent) => void
  #version = ''
  #underReplicated = 0
  #unavailable = 0
  #nextProgressMs = Number.NEGATIVE_INFINITY

  constructor(emit: (event: PlacementEvent) => void) {
    this.#emit = emit
  }

  report({ version, rules, handOver }: PlacementStatus, nowMs: number): void {
    const isNew = version !== this.#version
    this.#version = version
    if (isNew) this.#emit({ type: 'changed', version, rules: rules.length, shards: total(rules, 'owned') })
    if (handOver.remaining > 0 && (isNew || nowMs >= this.#nextProgressMs)) {
      this.#nextProgressMs = nowMs + PROGRESS_MS
      this.#emit({ type: 'handing-over', ...handOver })
    }
    const underReplicated = total(rules, 'underReplicated')
    const unavailable = total(rules, 'unavailable')
    if (underReplicated === this.#underReplicated && unavailable === this.#unavailable) return
    this.#underReplicated = underReplicated
    this.#unavailable = unavailable
    this.#emit({ type: 'copies', underReplicated, unavailable })
  }
}

function total(rules: readonly RuleStatus[], figure: 'owned' | 'underReplicated' | 'unavailable'): number {
  return rules.reduce((sum, rule) => sum + rule[figure], 0)
}
