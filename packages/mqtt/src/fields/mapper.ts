/** Routes messages to documents, and keeps open the documents that outgoing rules read. */
import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { type SharedDocuments, sharedDocuments } from '@joinery/client'
import type { Message } from '../broker.ts'
import { fail, MqttError } from '../errors.ts'
import { mqttLimits } from '../limits.ts'
import { decodePayload } from '../map/payload.ts'
import type { Rule } from '../map/rule.ts'
import { capturedLevels, matchTopic, topicLevel } from '../topics.ts'
import type { StoredReading } from './backlog.ts'
import type { Context } from './context.ts'
import { pathOf } from './field.ts'
import { MappedDocument } from './mapped-document.ts'

/** What an earlier process did not finish. */
interface Leftovers {
  /** The documents with unsent changes. */
  readonly unsent: readonly string[]
  readonly readings: readonly StoredReading[]
}

export class Mapper {
  readonly documents: Map<string, MappedDocument> = new Map()
  readonly #context: Context
  readonly #rules: readonly Rule[]
  readonly #timer = setInterval(() => this.#tick(), mqttLimits.batchMs)
  readonly #statusTimer = setInterval(() => this.#reportErrors(), mqttLimits.retryMs)
  readonly #shared: SharedDocuments | undefined
  #listed: SharedDocuments['list'] | undefined
  #watched = new Set<string>()

  constructor(context: Context, rules: readonly Rule[], { unsent, readings }: Leftovers) {
    const { broker } = context
    this.#context = context
    this.#rules = rules
    const filters = rules.filter((rule) => rule.isIncoming).map((rule) => rule.filter)
    broker.subscribe(filters, (message) => this.#receive(message), 'persistent')
    broker.client.on('connect', () => {
      for (const { outgoing } of this.documents.values()) outgoing.reconnected()
    })
    if (rules.some((rule) => rule.isOutgoing && rule.document.uses.length > 0))
      this.#shared = sharedDocuments(context.client)
    this.#watch([])
    for (const id of unsent) this.#guard(id, () => this.#open(id))
    for (const reading of readings) this.#guard(reading.document, () => this.#restore(reading))
  }

  get trouble(): MqttError | undefined {
    const { online, lastError } = this.#context.client.status
    if (lastError?.code === 'CLIENT_STORAGE') return new MqttError('MQTT_STORE', 'the local store has failed')
    const reason = lastError ? ` (${lastError.code})` : ''
    if (!online) return new MqttError('MQTT_SERVER', `not connected to the sync server${reason}`)
    if (this.#shared?.refusal) return new MqttError('MQTT_SERVER', 'the server refused to list the documents')
    return lastError && new MqttError('MQTT_SERVER', `cannot sync${reason}`)
  }

  get pending(): number {
    return this.#context.client.status.pending + this.#waiting
  }

  /** The number of values that no document has yet. */
  get #waiting(): number {
    let count = 0
    for (const { incoming } of this.documents.values()) count += incoming.size
    return count
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer)
    clearInterval(this.#statusTimer)
    const { online } = this.#context.client.status
    const drained = Promise.all(Array.from(this.documents.values(), (document) => document.drain(online)))
    await Promise.race([drained, delay(mqttLimits.stopMsMax, undefined, { ref: false })])
    const { backlog } = this.#context
    for (const { incoming } of this.documents.values()) incoming.backUpAll()
    await Promise.race([backlog.written, delay(mqttLimits.stopMsMax, undefined, { ref: false })])
    backlog.close()
    await this.#context.client.close()
  }

  #reportErrors(): void {
    const error = this.#context.client.status.lastError ?? this.#shared?.refusal
    if (error) this.#context.report.fail('syncErrors', error)
  }

  #restore(reading: StoredReading): void {
    const { document, key, topic, type, member, path } = reading
    const rule = this.#rules.find((rule) => {
      const captures = rule.isIncoming && matchTopic(rule.filter, topic.split('/'))
      const target = captures && [rule.document.fill(captures), pathOf(rule, captures), rule.type, rule.member]
      return isDeepStrictEqual(target, [document, path, type, member])
    })
    if (rule) this.#open(document).incoming.restore(reading, rule)
    else {
      this.#context.report.fail('rejected', 'the rule of a waiting value was removed', { topic, document })
      this.#context.backlog.update(document, key)
    }
  }

  /** Resolves when the values of a message that needs an acknowledgement are stored, or rejected. */
  #receive(message: Message): Promise<void> {
    const { report } = this.#context
    const levels = message.topic.split('/')
    report.count('messages')
    for (const rule of this.#rules) {
      const captures = rule.isIncoming && matchTopic(rule.filter, levels)
      if (!captures || (rule.filter.includes('#') && this.#isCommand(levels))) continue
      if (rule.exceptions.some((filter) => matchTopic(filter, levels))) continue
      try {
        const value = decodePayload(rule, message.payload)
        capturedLevels(rule.filter, captures).forEach(topicLevel)
        const id = rule.document.fill(captures)
        if (value === undefined) report.count('ignored')
        else this.#open(id).incoming.add(message, rule, pathOf(rule, captures), value)
      } catch (error) {
        report.fail('rejected', error, { topic: message.topic, line: rule.line })
      }
    }
    return this.#context.backlog.written
  }

  /** `lamps/#` also matches `lamps/desk/set`, where other programs may publish. That is not a device of its own. */
  #isCommand(levels: readonly string[]): boolean {
    return this.#rules.some((rule) => !rule.isIncoming && matchTopic(rule.filter, levels))
  }

  #open(id: string): MappedDocument {
    const open = this.documents.get(id)
    if (open) return open
    const { documentsMax } = mqttLimits
    if (this.documents.size >= documentsMax) fail('MQTT_LIMIT', `more than ${documentsMax} documents`)
    const rules = this.#rules.filter((rule) => rule.document.match(id))
    const document = new MappedDocument(this.#context, id, rules)
    this.documents.set(id, document)
    return document
  }

  #tick(): void {
    const nowMs = performance.now()
    if (this.#shared && this.#shared.list !== this.#listed) this.#watch(this.#shared.list)
    for (const [id, document] of this.documents) {
      this.#guard(id, () => document.tick(nowMs))
      if (this.#watched.has(id) || !document.isIdle(nowMs)) continue
      document.close()
      this.documents.delete(id)
    }
  }

  #watch(list: SharedDocuments['list']): void {
    this.#listed = list
    const templates = this.#rules.filter((rule) => rule.isOutgoing).map((rule) => rule.document)
    const fixed = templates.filter(({ uses }) => uses.length === 0).map(({ text }) => text)
    const matching = list.map(({ id }) => id).filter((id) => templates.some((template) => template.match(id)))
    this.#watched = new Set([...fixed, ...matching])
    for (const id of this.#watched) this.#guard(id, () => this.#open(id))
  }

  /** A failure in one document must not affect the others. */
  #guard(document: string, run: () => void): void {
    try {
      run()
    } catch (error) {
      this.#context.report.fail('syncErrors', error, { document })
    }
  }
}
