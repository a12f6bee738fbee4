/** Publishes the fields of one document that differ from their baseline. */
import type { OpenDoc } from '@joinery/client'
import type { JsonValue } from '@joinery/core'
import { MqttError } from '../errors.ts'
import { mqttLimits } from '../limits.ts'
import { encodePayload } from '../map/payload.ts'
import type { Rule } from '../map/rule.ts'
import { fillTopic, isTopicLevel } from '../topics.ts'
import { type Baseline, digestOf } from './baseline.ts'
import type { Context } from './context.ts'
import { capturesIn, fieldAt, pathOf } from './field.ts'

interface Target {
  readonly rule: Rule
  readonly captures: readonly string[]
}

/** A key such as `a/b` is not an error of the rule for `[$1]` if a rule for `[$1/$2]` publishes it. */
function preferValid(targets: readonly Target[]): readonly Target[] {
  const valid = targets.filter(({ captures }) => captures.every(isTopicLevel))
  return valid.length > 0 ? valid : targets
}

export class Outgoing {
  /** The keys of the fields that are being published. */
  readonly sending: Set<string> = new Set()
  readonly #context: Context
  readonly #doc: OpenDoc
  readonly #baseline: Baseline
  readonly #rules: readonly Rule[]
  #dueMs = 0
  #restoresRetained = true

  constructor(context: Context, doc: OpenDoc, baseline: Baseline, rules: readonly Rule[]) {
    this.#context = context
    this.#doc = doc
    this.#baseline = baseline
    this.#rules = rules
    doc.subscribe(() => {
      this.#dueMs = 0
    })
  }

  /** A broker that has restarted may have lost its retained messages. */
  reconnected(): void {
    this.#dueMs = 0
    this.#restoresRetained = true
  }

  flush(nowMs: number): void {
    if (nowMs < this.#dueMs || !this.#context.broker.client.connected || this.#doc.status.connection !== 'live') return
    this.#dueMs = Infinity
    for (const [key, { value, targets }] of this.#fields()) {
      const origin = this.#baseline.originOf(key, value)
      const isRestored = origin === 'edit' && this.#restoresRetained
      if (origin !== undefined && !isRestored) continue
      const due = preferValid(targets).filter(({ rule }) => origin === undefined || rule.retain)
      if (this.sending.has(key)) this.#dueMs = 0
      else if (due.length > 0) void this.#publish(key, value, due)
    }
    this.#restoresRetained = false
  }

  /** Runs `revert`, and keeps the values that it restores from being published as edits. */
  async withoutPublishing(revert: () => Promise<void>): Promise<void> {
    const own = [...this.#fields()].filter(([key, { value }]) => this.#baseline.originOf(key, value) === 'device')
    await revert()
    const fields = this.#fields()
    for (const [key] of own) this.#baseline.set(key, fields.get(key)?.value ?? null, 'device')
  }

  #fields() {
    const { id, root } = this.#doc
    const fields = new Map<string, { value: JsonValue; targets: Target[] }>()
    for (const rule of this.#rules) {
      for (const captures of capturesIn(root, rule.path, rule.document.match(id) ?? [])) {
        const path = pathOf(rule, captures)
        const key = JSON.stringify(path)
        const field = fieldAt(root, rule, path)
        const { value } = field
        this.#baseline.recover(key, field)
        if (this.#baseline.isUnset(key, value, rule.type)) continue
        const targets = [...(fields.get(key)?.targets ?? []), { rule, captures }]
        fields.set(key, { value: value as JsonValue, targets })
      }
    }
    return fields
  }

  async #publish(key: string, value: JsonValue, targets: readonly Target[]): Promise<void> {
    this.#baseline.invalidate(key)
    this.sending.add(key)
    const results = await Promise.all(targets.map((target) => this.#send(key, value, target)))
    this.sending.delete(key)
    if (results.includes('retry')) this.#dueMs = Math.min(this.#dueMs, performance.now() + mqttLimits.retryMs)
    else this.#baseline.set(key, value, 'edit')
  }

  async #send(key: string, value: JsonValue, { rule, captures }: Target): Promise<'done' | 'retry'> {
    const { broker, report } = this.#context
    let topic = rule.filter.join('/')
    try {
      topic = fillTopic(rule.filter, captures)
      const payload = encodePayload(rule, value)
      await broker.publish(topic, payload, rule.retain)
      if (rule.retain) this.#baseline.setRetained(key, topic, digestOf(payload))
      report.count('published')
      return 'done'
    } catch (error) {
      report.fail('unpublished', error, { topic, line: rule.line, document: this.#doc.id })
      return error instanceof MqttError ? 'done' : 'retry'
    }
  }
}
