/** Decides when a value that could not be published is tried again. */
import type { Outcome } from '../broker.ts'
import { mqttLimits } from '../limits.ts'
import { digestOf } from './baseline.ts'
import type { Source } from './publications.ts'

interface Failure {
  readonly path: readonly string[]
  readonly digest: string
  /** How often the connection has ended while the value was unacknowledged. */
  readonly disconnects: number
  readonly dueMs: number
}

export class Attempts {
  readonly #failures = new Map<string, Failure>()
  /** The failures whose next attempt has not been announced by `takeDue`. */
  readonly #scheduled = new Map<string, Failure>()

  /** Whether a value must wait for its next attempt. A new value of the field need not. */
  isPaused(source: Source): boolean {
    return performance.now() < (this.#failureOf(source)?.dueMs ?? 0)
  }

  /** Whether a value may be what makes the broker disconnect, which is how MQTT 3.1.1 refuses a message. */
  isSuspect(source: Source): boolean {
    return (this.#failureOf(source)?.disconnects ?? 0) > 0
  }

  record(source: Source, outcomes: readonly Outcome[]): void {
    const { key, path, value } = source
    const disconnects = (this.#failureOf(source)?.disconnects ?? 0) + Number(outcomes.includes('disconnected'))
    if (outcomes.every((outcome) => outcome === 'done')) {
      this.#failures.delete(key)
      this.#scheduled.delete(key)
      return
    }
    const pauseMs = disconnects < mqttLimits.attemptsMax ? mqttLimits.retryMs : mqttLimits.refusedValueRetryMs
    const failure = { path, digest: digestOf(value), disconnects, dueMs: performance.now() + pauseMs }
    this.#failures.set(key, failure)
    this.#scheduled.set(key, failure)
  }

  /** Returns the paths of the fields whose next attempt has become due. */
  takeDue(): (readonly string[])[] {
    const due = [...this.#scheduled].filter(([, { dueMs }]) => dueMs <= performance.now())
    for (const [key] of due) this.#scheduled.delete(key)
    return due.map(([, { path }]) => path)
  }

  #failureOf({ key, value }: Source): Failure | undefined {
    const failure = this.#failures.get(key)
    return failure !== undefined && failure.digest === digestOf(value) ? failure : undefined
  }
}
