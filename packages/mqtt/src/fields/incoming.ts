/** Collects the values that devices send for one document, and writes them in one change. */
import type { DocStatus, OpenDoc } from '@joinery/client'
import { isSameJson, type JsonValue, type Struct } from '@joinery/core'
import type { Message } from '../broker.ts'
import { fail } from '../errors.ts'
import { mqttLimits } from '../limits.ts'
import { type Rule, takesTotals } from '../map/rule.ts'
import { TOTALS } from '../map/schema.ts'
import type { Readings, StoredReading } from './backlog.ts'
import { type Baseline, digestOf } from './baseline.ts'
import type { Commands } from './commands.ts'
import type { Context } from './context.ts'
import { fieldAt, namesField } from './field.ts'
import { applyTotals, Totals, totalOf } from './totals.ts'

interface Reading extends Pick<Message, 'topic' | 'isRetained' | 'isQueued'> {
  readonly rule: Rule
  readonly path: readonly string[]
  readonly value: JsonValue | Totals
  readonly bytes: number
  /** Whether the device repeats a command. That is written only if it never confirms the later ones. */
  readonly isConfirmation: boolean
  /** The last retained message among those that this reading combines. */
  readonly kept: readonly [topic: string, digest: string] | undefined
}

/** Totals and old messages depend on the document's content, so they wait while the local copy may be outdated. */
function mustWait({ value, isRetained, isQueued }: Reading, { connection, pending }: DocStatus): boolean {
  if (connection === 'refused') return false
  // An unsaved change may still be refused, together with the last total in it.
  if (value instanceof Totals) return connection !== 'live' || pending > 0
  return (isRetained || isQueued) && connection !== 'live'
}

export class Incoming implements Readings {
  readonly #context: Context
  readonly #doc: OpenDoc
  readonly #baseline: Baseline
  readonly #commands: Commands
  readonly #outgoing: readonly Rule[]
  readonly #waiting = new Map<string, Reading>()
  readonly #seen = new Set<string>()
  /** The waiting fields that belong in the backlog. */
  readonly #backed = new Set<string>()
  #hasWritten = false

  constructor(context: Context, doc: OpenDoc, baseline: Baseline, commands: Commands, outgoing: readonly Rule[]) {
    this.#outgoing = outgoing
    this.#context = context
    this.#doc = doc
    this.#baseline = baseline
    this.#commands = commands
  }

  get size(): number {
    return this.#waiting.size
  }

  /** Queues a value in place of the one that waits for the same field. Throws `MQTT_LIMIT` or `MQTT_VALUE`. */
  add(message: Message, rule: Rule, path: readonly string[], received: JsonValue): void {
    const { topic, payload, isRetained, isQueued, isKept } = message
    const total = takesTotals(rule.type) ? totalOf(rule, received as number) : undefined
    const key = JSON.stringify(total === undefined ? path : [path, topic, ...rule.member])
    const before = this.#waiting.get(key)
    if (total !== undefined && before?.value instanceof Totals) before.value.add(total, isRetained)
    else if (isRetained && before?.isRetained === false) this.#context.report.count('ignored')
    else {
      const bytes = key.length + topic.length + JSON.stringify(received).length
      this.#reserve(key, bytes - (before?.bytes ?? 0))
      const value = total === undefined ? received : new Totals(total, isRetained)
      const kept = isKept ? ([topic, digestOf(payload.toString())] as const) : before?.kept
      const isConfirmation = !isRetained && !isQueued && this.#commands.confirm(key, received)
      this.#waiting.set(key, { topic, isRetained, isQueued, isConfirmation, rule, path, value, bytes, kept })
    }
    if (total !== undefined && !isRetained) this.#observe(key, total)
    // The broker sends a retained message again on each connection.
    if (message.needsAck && !isRetained) this.#backUp(key)
  }

  /** Queues a reading of an earlier process, whose age is as unknown as that of a queued message. */
  restore({ key, topic, path, content, kept }: StoredReading, rule: Rule): void {
    const bytes = key.length + topic.length + JSON.stringify(content).length
    this.#reserve(key, bytes)
    const value = 'totals' in content ? Totals.from(content.totals) : content.value
    const flags = { isRetained: false, isQueued: true, isConfirmation: false }
    this.#waiting.set(key, { ...flags, topic, rule, path, value, bytes, kept })
    this.#backed.add(key)
  }

  /** Puts all waiting values into the backlog. */
  backUpAll(): void {
    for (const key of this.#waiting.keys()) this.#backUp(key)
  }

  #backUp(key: string): void {
    this.#backed.add(key)
    this.#context.backlog.update(this.#doc.id, key, this)
  }

  stored(key: string): StoredReading | undefined {
    const reading = this.#backed.has(key) ? this.#waiting.get(key) : undefined
    // The next process would not know which commands followed a confirmation.
    if (!reading || reading.isConfirmation) return undefined
    const { topic, rule, path, value, kept, isRetained } = reading
    if (isRetained && !(value instanceof Totals)) return undefined
    const content = value instanceof Totals ? { totals: value.state } : { value }
    return { document: this.#doc.id, key, topic, type: rule.type, member: rule.member, path, content, kept }
  }

  async durable(): Promise<void> {
    if (this.#hasWritten) await this.#doc.durable()
  }

  #observe(key: string, total: number): void {
    const { glitches, report } = this.#context
    const { topic, rule, value } = this.#waiting.get(key) as Reading
    const step = glitches.observe(this.#doc.id, key, total)
    const where = { topic, line: rule.line, document: this.#doc.id }
    if (step.kind === 'reset') report.fail('resets', 'the total fell below half of the last one', where)
    if (step.kind !== 'glitch') return
    ;(value as Totals).excess += step.excess
    const outcome = rule.type === 'gCounter' ? 'a gCounter keeps what it has added' : 'it was taken back'
    report.fail('glitches', `the last total was wrong; ${outcome}`, where)
  }

  #reserve(key: string, bytes: number): void {
    const { usage } = this.#context
    if (usage.waitingBytes + bytes > mqttLimits.waitingBytesMax) fail('MQTT_LIMIT', 'too much data waits to be written')
    if (!this.#seen.has(key)) {
      if (usage.fields >= mqttLimits.fieldsMax) fail('MQTT_LIMIT', `more than ${mqttLimits.fieldsMax} fields`)
      usage.fields += 1
      this.#seen.add(key)
    }
    usage.waitingBytes += bytes
  }

  /** Discards the value that waits for a field, so that a replay does not bring it back either. */
  drop(key: string): void {
    const kept = this.#waiting.get(key)?.kept
    if (kept) this.#baseline.setRetained(key, ...kept)
    this.#remove(key)
  }

  #remove(key: string): void {
    this.#context.usage.waitingBytes -= this.#waiting.get(key)?.bytes ?? 0
    this.#waiting.delete(key)
    if (this.#backed.delete(key)) this.#context.backlog.update(this.#doc.id, key, this)
  }

  /** Discards the confirmations that later ones might have replaced. */
  dropConfirmations(): void {
    for (const [key, { isConfirmation }] of this.#waiting)
      if (isConfirmation && this.#commands.isOpen(key)) this.drop(key)
  }

  /**
   * Writes the values that are due. Returns whether the document changed.
   * @param which `old` selects retained and queued messages, which never replace an unpublished edit.
   */
  flush(which: 'all' | 'old' = 'all'): boolean {
    const batch = this.#takeBatch(which)
    if (batch.size === 0) return false
    try {
      const { connection, lastError } = this.#doc.status
      if (connection === 'refused') throw lastError
      return this.#doc.change(() => this.#writeAll(batch), { undo: false })
    } catch (error) {
      for (const [key, reading] of batch) this.#reject(key, reading, error)
      return false
    }
  }

  close(): void {
    for (const key of this.#waiting.keys()) this.#remove(key)
    this.#context.usage.fields -= this.#seen.size
    this.#hasWritten = false
  }

  #takeBatch(which: 'all' | 'old'): Map<string, Reading> {
    const batch = new Map<string, Reading>()
    const { status } = this.#doc
    let bytes = 0
    for (const [key, reading] of this.#waiting) {
      if (bytes >= mqttLimits.batchBytesMax) break
      if (mustWait(reading, status) || (which === 'old' && !reading.isRetained && !reading.isQueued)) continue
      if (reading.isConfirmation ? this.#commands.isOpen(key) : this.#commands.isAwaited(key)) continue
      bytes += reading.bytes
      batch.set(key, reading)
      this.#remove(key)
    }
    return batch
  }

  #writeAll(batch: ReadonlyMap<string, Reading>): void {
    this.#hasWritten = true
    for (const [key, reading] of batch) {
      try {
        this.#context.report.count(this.#write(key, reading) ? 'written' : 'ignored')
      } catch (error) {
        this.#reject(key, reading, error)
      }
    }
  }

  #write(key: string, { rule, path, value, isRetained, isQueued, isConfirmation, kept }: Reading): boolean {
    const { root } = this.#doc
    const { type } = rule
    this.#requireAccess(path)
    const field = fieldAt(root, rule, path)
    if (value instanceof Totals) {
      this.#requireAccess([TOTALS])
      return applyTotals(value, { field, type, ledger: root[TOTALS] as Struct, key, agent: this.#context.nodeId })
    }
    const isNew = kept && this.#baseline.setRetained(key, ...kept)
    this.#baseline.recover(key, field)
    if (!this.#baseline.isUnset(key, field.value, type)) {
      const current = field.value as JsonValue
      const origin = this.#baseline.originOf(key, current)
      if (isRetained && !isNew) return false
      if (isSameJson(current, value)) {
        // The device has confirmed the edit.
        if (origin === 'edit') this.#baseline.set(key, current, 'device')
        return false
      }
      if (isRetained && origin !== 'device') return false
      // The device cannot know of this edit yet.
      const mayYield = isConfirmation || (isQueued && this.#outgoing.some((each) => namesField(each, path)))
      if (mayYield && origin === undefined) return false
    } else if (isConfirmation) return false
    this.#commands.forget(key)
    field.set(value)
    this.#baseline.set(key, field.value as JsonValue, 'device')
    return true
  }

  #requireAccess(path: readonly string[]): void {
    if (!this.#doc.access.mayWrite(path)) fail('MQTT_REFUSED', `the agent may not write ${path.join('.')}`)
  }

  #reject(key: string, { topic, rule }: Reading, error: unknown): void {
    this.#context.glitches.forget(this.#doc.id, key)
    this.#context.report.fail('rejected', error, { topic, line: rule.line, document: this.#doc.id })
  }
}
