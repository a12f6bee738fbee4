/** The decrypted document that the application reads and edits. It exists only in memory. */
import { type ActorId, CoreError, type DocEvent, type FieldSpecs, HybridClock, type Seed } from '@joinery/core'
import { ANY_LEVEL, atLevel, BareDoc, resumeDoc, schemaLevel } from '@joinery/core/internal'
import type { ReplicaOptions } from '../../document/context.ts'
import { INCARNATION, type Part } from '../content/parts.ts'
import { includesPart, type Known, replay } from '../content/replay.ts'
import type { LastDot } from './actor-record.ts'

export type DocSettings<S extends FieldSpecs> = Pick<ReplicaOptions<S>, 'schema' | 'schemaless' | 'types' | 'context'>

/** Reports the carrier's incarnation, which tells migrations and undo which document this is. */
class InnerDoc<S extends FieldSpecs> extends BareDoc<S> {
  carrierIncarnation: string = INCARNATION

  override get incarnation(): string {
    return this.carrierIncarnation
  }
}

/** Loads a document from changes and snapshots in causal order. Throws `CoreError`. */
export function loadDoc<S extends FieldSpecs>(
  { schema, schemaless, types, context }: DocSettings<S>,
  steps: readonly { readonly bytes: Uint8Array }[],
  id: ActorId = atLevel(context.drawActorId(), schemaless ? ANY_LEVEL : schemaLevel(schema)),
  onCreated?: (doc: InnerDoc<S>) => void,
): InnerDoc<S> {
  const actor = { id, clock: new HybridClock(context.clock.nowMs) }
  const doc = new InnerDoc<S>({
    actor,
    schema,
    copies: true,
    keepUnknownTypes: true,
    incarnation: INCARNATION,
    ...(types && { types }),
  })
  onCreated?.(doc)
  return resumeDoc(
    doc,
    steps.map(({ bytes }) => bytes),
  )
}

export class Plaintext<S extends FieldSpecs> {
  doc: InnerDoc<S>
  /** Parts whose dependencies are missing. */
  waiting: readonly Part[] = []
  /** Authentic parts that the document has refused. */
  readonly failures: Map<Part, CoreError> = new Map()
  /** Whether the document contains nothing but its seed. */
  isBlank = true
  readonly known: Known = (actor) => this.doc.known(actor)
  readonly #settings: DocSettings<S>
  readonly #onEvent: (event: DocEvent, source: Part | undefined) => void
  readonly #onCreated: ((doc: InnerDoc<S>) => void) | undefined
  #source: Part | undefined
  #unsubscribe: (() => void) | undefined

  constructor(
    settings: DocSettings<S>,
    onEvent: (event: DocEvent, source: Part | undefined) => void,
    onCreated?: (doc: InnerDoc<S>) => void,
  ) {
    this.#onCreated = onCreated
    this.#settings = settings
    this.#onEvent = onEvent
    this.doc = loadDoc(settings, [])
  }

  /**
   * Replaces the document without emitting events.
   * @param last its actor is continued only if the parts reach it, since it would otherwise use a dot twice.
   */
  rebuild(parts: readonly Part[], seed: Seed | undefined, last: LastDot | undefined): void {
    this.#unsubscribe?.()
    this.failures.clear()
    const { steps, known } = replay(parts)
    this.waiting = parts.filter((part) => !includesPart(known, part))
    try {
      const actor = last && known(last.actor) === last.counter ? last.actor : undefined
      this.doc = loadDoc(this.#settings, steps, actor, this.#onCreated)
    } catch (error) {
      if (!(error instanceof CoreError)) throw error
      // Apply the steps one by one, which finds and records the faulty part.
      this.doc = loadDoc(this.#settings, [], undefined, this.#onCreated)
      this.apply(parts)
    }
    this.isBlank = parts.length === 0
    if (seed) this.showSeed(seed)
    this.#unsubscribe = this.doc.subscribe((event) => this.#onEvent(event, this.#source))
  }

  showSeed(seed: Seed): void {
    if (this.isBlank && this.doc.version().size === 0) this.doc.apply(seed.change(INCARNATION))
  }

  apply(added: readonly Part[]): void {
    const parts = [...new Set([...this.waiting, ...added])]
    const usable = (): Part[] => parts.filter((part) => !this.failures.has(part))
    while (!this.#applyAll(usable()));
    this.waiting = usable().filter((part) => !includesPart(this.known, part))
  }

  /** Forgets a part whose envelope is gone or no longer counts. */
  drop(part: Part): void {
    this.failures.delete(part)
    this.waiting = this.waiting.filter((each) => each !== part)
  }

  /** Returns false if a part has failed, which makes the remaining steps obsolete. */
  #applyAll(parts: readonly Part[]): boolean {
    for (const { bytes, part } of replay(parts, { from: this.doc }).steps) {
      try {
        this.#source = part
        this.doc.apply(bytes)
      } catch (error) {
        if (!(error instanceof CoreError)) throw error
        this.failures.set(part, error)
        return false
      }
    }
    return true
  }
}
