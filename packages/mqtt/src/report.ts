/** Counts events and logs failures, without letting a faulty device flood the log. */
import { mqttLimits } from './limits.ts'

export type Logger = Record<'info' | 'warn', (fields: object, message: string) => void>

const warnings = {
  rejected: 'value rejected',
  refused: 'the server refused a change, which was discarded',
  unpublished: 'value not published',
  resets: 'total counted as a restart from zero',
  glitches: 'meter glitch',
  brokerErrors: 'broker connection failed',
  syncErrors: 'cannot store or sync',
  linkErrors: 'device link failed',
} as const

export type Counter = keyof typeof warnings | 'messages' | 'ignored' | 'written' | 'published'

export class Report {
  readonly logger: Logger
  readonly counts: Partial<Record<Counter, number>> = {}
  readonly #logged = new Set<string>()
  #minuteEndsMs = 0

  constructor(logger: Logger) {
    this.logger = logger
  }

  count(counter: Counter): void {
    this.counts[counter] = (this.counts[counter] ?? 0) + 1
  }

  /** Counts a failure, and logs it unless it was logged in this minute. */
  fail(counter: keyof typeof warnings, error: unknown, where: object = {}): void {
    this.count(counter)
    if (performance.now() >= this.#minuteEndsMs) {
      this.#minuteEndsMs = performance.now() + 60_000
      this.#logged.clear()
    }
    // Other properties of an error can contain packets, and thus passwords.
    const { code, message = String(error) } = error as { code?: unknown; message?: string }
    const fields = { ...where, code, reason: message }
    const key = JSON.stringify(fields)
    if (this.#logged.has(key) || this.#logged.size >= mqttLimits.warningsMax) return
    this.#logged.add(key)
    this.logger.warn(fields, warnings[counter])
    if (this.#logged.size === mqttLimits.warningsMax) this.logger.warn({}, 'suppressing warnings for up to a minute')
  }
}
