/** Publishes the fields of one document that differ from their baseline. Patches tell which fields to compare. */
import type { OpenDoc } from '@joinery/client'
import type { JsonValue } from '@joinery/core'
import type { Outcome } from '../broker.ts'
import { MqttError } from '../errors.ts'
import { encodePayload } from '../map/payload.ts'
import type { Rule } from '../map/rule.ts'
import { capturedLevels, fillTopic, isTopicLevel, matchTopic } from '../topics.ts'
import { Attempts } from './attempts.ts'
import { type Baseline, digestOf } from './baseline.ts'
import type { Commands } from './commands.ts'
import type { Context } from './context.ts'
import { capturesIn, fieldAt, pathOf } from './field.ts'
import { addTo, type Publication, Publications, type Source } from './publications.ts'

/** The rules that publish one field. */
type Sources = readonly [Source, ...Source[]]

const EVERYTHING: readonly string[] = []

/** A key such as `a/b` is not an error of the rule for `[$1]` if a rule for `[$1/$2]` publishes it. */
function preferValid(sources: Sources): readonly Source[] {
  const valid = sources.filter(({ rule, captures }) => capturedLevels(rule.filter, captures).every(isTopicLevel))
  return valid.length > 0 ? valid : sources
}

const isNonEmpty = (sources: readonly Source[]): sources is Sources => sources.length > 0
const addressOf = ({ rule, captures }: Source): string => JSON.stringify([rule.filter, captures])

export class Outgoing {
  /** The keys of the fields that are being published. */
  readonly sending: Set<string> = new Set()
  readonly #context: Context
  readonly #doc: OpenDoc
  readonly #baseline: Baseline
  readonly #commands: Commands
  readonly #rules: readonly Rule[]
  readonly #attempts = new Attempts()
  /** The paths below which fields may differ from their baseline. */
  readonly #changed = new Map<string, readonly string[]>()
  /** The topics of unacknowledged messages. Another message could overtake them, and leave an old payload retained. */
  readonly #busy = new Set<string>()
  #restoresRetained = true

  constructor(context: Context, doc: OpenDoc, baseline: Baseline, commands: Commands, rules: readonly Rule[]) {
    this.#context = context
    this.#doc = doc
    this.#baseline = baseline
    this.#commands = commands
    this.#rules = rules
    if (rules.length === 0) return
    this.#compare(EVERYTHING)
    doc.subscribe(({ origin, patches }) => {
      if (origin === 'reset') this.#compare(EVERYTHING)
      for (const { path } of patches) this.#compare(path.map(String))
    })
  }

  /** Whether the next `flush` compares all fields, because the broker connection is new. */
  get isRestoring(): boolean {
    return this.#restoresRetained && this.#changed.size > 0
  }

  /** A broker that has restarted may have lost its retained messages. */
  reconnected(): void {
    this.#compare(EVERYTHING)
    this.#restoresRetained = true
  }

  flush(): void {
    for (const path of this.#attempts.takeDue()) this.#compare(path)
    if (this.#changed.size === 0 || !this.#context.broker.isSubscribed) return
    if (this.#doc.status.connection !== 'live') return
    const fields = this.#fieldsWithin([...this.#changed.values()])
    this.#changed.clear()
    const due = [...fields.values()].map((sources) => this.#dueOf(sources)).filter(isNonEmpty)
    this.#restoresRetained = false
    this.#publish(due)
  }

  /** Runs `revert`, and keeps the values that it restores from being published as edits. */
  async withoutPublishing(revert: () => Promise<void>): Promise<void> {
    const before = [...this.#fieldsWithin([EVERYTHING])]
    const own = before.filter(([key, [{ value }]]) => this.#baseline.originOf(key, value) === 'device')
    await revert()
    const fields = this.#fieldsWithin([EVERYTHING])
    for (const [key] of own) this.#baseline.set(key, fields.get(key)?.[0].value ?? null, 'device')
  }

  #compare(path: readonly string[]): void {
    this.#changed.set(JSON.stringify(path), path)
  }

  #fieldsWithin(paths: readonly (readonly string[])[]): Map<string, Sources> {
    const fields = new Map<string, Sources>()
    for (const rule of this.#rules) {
      for (const source of paths.flatMap((path) => this.#sourcesOf(rule, path))) {
        const known = fields.get(source.key)
        if (known?.at(-1)?.rule !== rule) fields.set(source.key, known ? [...known, source] : [source])
      }
    }
    return fields
  }

  #sourcesOf(rule: Rule, within: readonly string[]): Source[] {
    const { id, root } = this.#doc
    return [...capturesIn(root, rule, id, within)].flatMap((captures) => {
      const path = pathOf(rule, captures)
      const key = JSON.stringify(path)
      const field = fieldAt(root, rule, path)
      const value = field.value as JsonValue
      this.#baseline.recover(key, field)
      return this.#baseline.isUnset(key, value, rule.type) ? [] : { rule, captures, path, key, value }
    })
  }

  /** Returns the rules by which a field must be published now. */
  #dueOf(sources: Sources): readonly Source[] {
    const [field] = sources
    const origin = this.#baseline.originOf(field.key, field.value)
    const isRestored = origin === 'edit' && this.#restoresRetained
    if ((origin !== undefined && !isRestored) || this.#attempts.isPaused(field)) return []
    const due = preferValid(sources).filter(({ rule }) => origin === undefined || rule.retain)
    if (!this.sending.has(field.key) && !due.some((source) => this.#busy.has(addressOf(source)))) return due
    this.#compare(field.path)
    return []
  }

  #publish(fields: readonly Sources[]): void {
    const publications = new Publications()
    const carriers = fields.map((sources) => sources.flatMap((source) => this.#enclose(source, publications)))
    const suspects = new Set(fields.flatMap(([field]) => (this.#attempts.isSuspect(field) ? field.key : [])))
    const outcomes = new Map(publications.all.map((each) => [each, this.#send(each, suspects)]))
    for (const [i, sources] of fields.entries()) {
      void this.#follow(sources, Promise.all((carriers[i] ?? []).flatMap((each) => outcomes.get(each) ?? [])))
    }
  }

  #enclose(source: Source, publications: Publications): Publication[] {
    const { rule, captures } = source
    let topic = rule.filter.join('/')
    try {
      topic = fillTopic(rule.filter, captures)
      return [publications.add(topic, source)]
    } catch (error) {
      this.#failed(error, topic, rule)
      return []
    }
  }

  async #follow(sources: Sources, sent: Promise<readonly Outcome[]>): Promise<void> {
    const [field] = sources
    const { key, value } = field
    this.#baseline.invalidate(key)
    this.#commands.add(key, value)
    this.sending.add(key)
    for (const source of sources) this.#busy.add(addressOf(source))
    const outcomes = await sent
    for (const source of sources) this.#busy.delete(addressOf(source))
    this.sending.delete(key)
    this.#attempts.record(field, outcomes)
    if (outcomes.every((outcome) => outcome === 'done')) this.#baseline.set(key, value, 'edit')
  }

  async #send(publication: Publication, suspects: ReadonlySet<string>): Promise<Outcome> {
    const { topic, rule, parts } = publication
    const { retain } = rule
    const isAlone = parts.some(({ key }) => suspects.has(key))
    if (retain) this.#complete(publication)
    const payload = encodePayload(parts)
    const { outcome, error } = await this.#context.broker.publish(topic, payload, { retain, isAlone })
    if (error !== undefined) this.#failed(error, topic, rule)
    else {
      this.#context.report.count('published')
      for (const { key } of retain ? parts : []) this.#baseline.setRetained(key, topic, digestOf(payload))
    }
    return outcome
  }

  /** A retained message replaces the last one, so it needs the unchanged members too. */
  #complete(publication: Publication): void {
    const levels = publication.topic.split('/')
    for (const rule of this.#rules) {
      const captures = matchTopic(rule.filter, levels)
      if (captures === undefined || rule.document.fill(captures) !== this.#doc.id) continue
      try {
        for (const source of this.#sourcesOf(rule, pathOf(rule, captures))) addTo(publication, source)
      } catch (error) {
        // An invalid value was reported when it was edited.
        if (!(error instanceof MqttError)) throw error
      }
    }
  }

  #failed(error: unknown, topic: string, { line }: Rule): void {
    this.#context.report.fail('unpublished', error, { topic, line, document: this.#doc.id })
  }
}
