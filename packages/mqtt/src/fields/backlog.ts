/**
 * Keeps the readings that wait to be written in the agent's store, one value for each field, so that their messages can
 * be acknowledged before a document has them.
 */
import { setTimeout as delay } from 'node:timers/promises'
import type { JsonValue } from '@joinery/core'
import type { Store } from '@joinery/sync'
import { mqttLimits } from '../limits.ts'
import type { Rule } from '../map/rule.ts'
import type { Report } from '../report.ts'
import { digestOf } from './baseline.ts'
import type { TotalsState } from './totals.ts'

export interface StoredReading extends Pick<Rule, 'type' | 'member'> {
  readonly document: string
  readonly key: string
  readonly topic: string
  readonly path: readonly string[]
  readonly content: { readonly value: JsonValue } | { readonly totals: TotalsState }
  readonly kept?: readonly [topic: string, digest: string] | undefined
}

/** The readings of one document. */
export interface Readings {
  /** Returns what the store should have for a field. */
  stored(key: string): StoredReading | undefined
  /** Resolves when the readings that the document has taken so far are in the store with it. */
  durable(): Promise<void>
}

const NO_READINGS: Readings = { stored: () => undefined, async durable() {} }

export class Backlog {
  readonly #store: Pick<Store, 'values' | 'setValue'>
  readonly #prefix: string
  readonly #report: Report
  /** The names that the store may have. */
  readonly #names = new Set<string>()
  #due = new Map<string, readonly [Readings, key: string]>()
  /** The last round of writes. It has not begun while something is due. */
  #round: Promise<void> = Promise.resolve()
  #isClosed = false

  constructor(store: Pick<Store, 'values' | 'setValue'>, tenant: string, report: Report) {
    this.#store = store
    this.#prefix = `mqtt/backlog/1/${digestOf(tenant)}/`
    this.#report = report
  }

  async load(): Promise<StoredReading[]> {
    const values = await this.#store.values(this.#prefix)
    for (const { name } of values) this.#names.add(name)
    return values.map(({ value }) => JSON.parse(value) as StoredReading)
  }

  /** Brings the store up to date for one field. Without `readings`, removes its reading. */
  update(document: string, key: string, readings: Readings = NO_READINGS): void {
    if (this.#due.size === 0) this.#round = this.#round.then(() => this.#writeDue())
    this.#due.set(this.#prefix + digestOf([document, key]), [readings, key])
  }

  /** Resolves when the store has the updates so far. Never resolves if the backlog is closed before that. */
  get written(): Promise<void> {
    return this.#round
  }

  close(): void {
    this.#isClosed = true
  }

  async #writeDue(): Promise<void> {
    const due = this.#due
    this.#due = new Map()
    while (!this.#isClosed) {
      try {
        return await this.#write(due)
      } catch (error) {
        this.#report.fail('syncErrors', error)
        await delay(mqttLimits.retryMs, undefined, { ref: false })
      }
    }
    return new Promise(() => {})
  }

  async #write(due: ReadonlyMap<string, readonly [Readings, key: string]>): Promise<void> {
    const texts = Array.from(due, ([name, [readings, key]]) => {
      const reading = readings.stored(key)
      return [name, reading && JSON.stringify(reading)] as const
    })
    // A stored reading may be replaced only when its document has it safely.
    await Promise.all(Array.from(new Set(Array.from(due.values(), ([readings]) => readings)), (each) => each.durable()))
    const write = async ([name, text]: (typeof texts)[number]): Promise<void> => {
      if (text !== undefined) this.#names.add(name)
      if (this.#names.has(name)) await this.#store.setValue(name, text)
      if (text === undefined) this.#names.delete(name)
    }
    await Promise.all(texts.map(write))
  }
}
