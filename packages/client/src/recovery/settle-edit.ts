/**
 * Rebuilds a document without one of its pending edits, or with one before all others. What was made after that edit is kept. Where it builds on the
 * edit, as an item that stands after one that is gone, it is made again.
 */
import type { FieldSpecs, Patch } from '@joinery/core'
import { type Difference, RepeatedEdits, stepsIn } from '@joinery/core/repeat'
import type { LocalCopy } from '../local/local-copy.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import type { RebuiltState } from '../local/replica-state.ts'
import type { Replay } from './building-on.ts'
import type { SettleTools } from './settle-tools.ts'

/**
 * The document as the server has it, under another actor, and with the pending edits except one. Undefined where the history does not reach back so
 * far: the server has to say first what there is.
 */
export function withoutEdit<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  index: number,
  tools: SettleTools,
): RebuiltState<S> | undefined {
  const trial = new Rebuilding(copy, tools, true)
  const { stored, isPossible, base, edits } = trial
  if (!isPossible) return undefined
  if (edits.length === 1) return stored
  const building = new Set([...tools.buildingOn(copy, base, edits, new Set([index])), ...trial.dependentOn(index)])
  for (;;) {
    const rebuilding = new Rebuilding(copy, tools, true)
    const changed = rebuilding.replay((i) => i === index, building)
    if (changed.length === 0) return rebuilding.state
    for (const each of changed) building.add(each)
  }
}

/** The same with all pending edits, one of them first. Undefined where that edits what others have made. */
export function withEditFirst<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  index: number,
  tools: SettleTools,
): RebuiltState<S> | undefined {
  const rebuilding = new Rebuilding(copy, tools, false)
  if (!rebuilding.isPossible) return undefined
  rebuilding.replay((i) => i !== index)
  if (!rebuilding.isComplete || rebuilding.state.pending.length === rebuilding.seed.length) return undefined
  rebuilding.replay((i) => i === index)
  // Nothing may be lost by trying again.
  if (!rebuilding.isComplete || !rebuilding.isUnchanged) return undefined
  const { state, seed, edits } = rebuilding
  // Whoever waits for it does not wait for those that were made before.
  const order = (edits[0] as LocalChange).order - 0.5
  return { ...state, pending: state.pending.map((each, i) => (i === seed.length ? { ...each, order } : each)) }
}

class Rebuilding<S extends FieldSpecs> {
  readonly seed: readonly LocalChange[]
  readonly edits: readonly LocalChange[]
  /** The document as the server has it. */
  readonly stored: RebuiltState<S>
  /** The same with the seed, as parts to load. */
  readonly base: readonly Uint8Array[]
  /** Whether the history reaches back so far. */
  readonly isPossible: boolean
  readonly #copy: LocalCopy<S>
  readonly #tools: SettleTools
  readonly #now: Replay<S>
  readonly #again: RepeatedEdits
  readonly #dependent = new Set<LocalChange>()
  readonly #pending: LocalChange[] = []
  #lastMicros = 0
  #hasFailed = false

  constructor(copy: LocalCopy<S>, tools: SettleTools, isDiscarding: boolean) {
    const { splitSeed, storedState, storedVersion } = tools
    this.#copy = copy
    this.#tools = tools
    this.#again = new RepeatedEdits({ isDiscarding, anchoring: tools.anchoringIn(copy.schema) })
    const [seed, edits] = splitSeed(copy.state.pending)
    this.seed = seed
    this.edits = edits
    this.stored = storedState(copy)
    this.base = [...this.stored.base, ...seed.map(({ bytes }) => bytes)]
    this.isPossible = this.stored.base.length > 0 || storedVersion(copy.state).size === 0
    this.#now = this.#load(this.stored.actor)
  }

  #load(actor = this.#copy.drawActor()): Replay<S> {
    const { incarnation } = this.#copy.state.doc
    const doc = this.base.length > 0 ? this.#copy.load(this.base, actor) : this.#copy.blank(actor, incarnation)
    return this.#tools.replayOn(doc)
  }

  get state(): RebuiltState<S> {
    if (this.#pending.length === 0) return this.stored
    this.#now.end()
    return { ...this.stored, doc: this.#now.doc, pending: [...this.seed, ...this.#pending] }
  }

  /** Whether everything could be made again. */
  get isComplete(): boolean {
    return this.#again.isComplete && !this.#hasFailed
  }

  /** Whether the document shows what it did before. In another order, an older write can replace a newer one. */
  get isUnchanged(): boolean {
    return this.#again.corresponds(this.#now.doc.toJSON(), this.#copy.state.doc.toJSON())
  }

  /**
   * Finds the edits that apply without another one, but wrongly: its undo would insert a second copy of what it has
   * deleted. It tries making all later edits of the same fields again, after which this object is used up.
   */
  dependentOn(index: number): number[] {
    const fields = this.edits.map((edit) => fieldsOf(edit, this.#tools))
    const related = [...fields.keys()].filter(
      (i) => i >= index && fields[i]?.some((name) => fields[index]?.includes(name)),
    )
    if (related.length > 1) this.replay((i) => i === index, new Set(related))
    return related.filter((i) => this.#dependent.has(this.edits[i] as LocalChange))
  }

  /**
   * Adds the edits except some. Answers those that have another effect without them.
   * @param building those that cannot stay as they are, by default all. They are made again.
   */
  replay(isLeftOut: (index: number) => boolean, building?: ReadonlySet<number>): readonly number[] {
    const tools = this.#tools
    const [before, after, scratch] = [this.#load(), this.#load(), this.#load()]
    const effects = this.edits.map(({ bytes }) => {
      const patches = scratch.apply(bytes) ?? []
      const { doc } = scratch
      return {
        patches,
        text: textOf(patches, tools),
        counted: tools.countedIn(doc, patches),
        steps: stepsIn(doc, patches),
      }
    })
    const counters = new Set<string>()
    const written = building && tools.leaveOut(this.edits, building).values()
    const changed: number[] = []
    let waiting: LocalChange[] = []
    let steps: ReadonlySet<string> | undefined
    const catchUp = (): void => {
      if (waiting.length > 0) this.#repeat({ before: before.doc, after: after.doc, steps }, waiting)
      for (const { bytes } of waiting) before.apply(bytes)
      waiting = []
    }
    for (const [i, edit] of this.edits.entries()) {
      const effect = effects[i] as (typeof effects)[number]
      const { patches, text, counted } = effect
      const bytes = building?.has(i) === false ? (written?.next().value as Uint8Array) : undefined
      const isRepeated = bytes === undefined && !isLeftOut(i)
      // What was typed is made again as a whole: each letter costs as much as the text is long.
      if (!isRepeated || text === undefined || text !== effects[i - 1]?.text) catchUp()
      after.apply(edit.bytes)
      if (isRepeated) {
        waiting.push(edit)
        // Typing in one text always has the same.
        steps = effect.steps
      } else before.apply(edit.bytes)
      if (bytes !== undefined) {
        const shown = this.#now.apply(bytes)
        this.#pending.push(tools.localChange(bytes, edit.order, 'made'))
        // Sums of a counter contain what was counted before.
        const isCounted = counted.some((place) => counters.has(place))
        const isSame = shown !== undefined && effectOf(shown, tools) === effectOf(patches, tools)
        const hasValidIds = this.#again.corresponds(patches, patches)
        if (isSame && !isCounted && hasValidIds) continue
        changed.push(i)
      }
      for (const place of counted) counters.add(place)
    }
    catchUp()
    return changed
  }

  #repeat(difference: Omit<Difference, 'fields'>, edits: readonly LocalChange[]): void {
    const { CoreError, localChange, openChange } = this.#tools
    const fields = new Set(edits.flatMap((edit) => fieldsOf(edit, this.#tools)))
    const { order, timeMicros, bytes: last } = edits.at(-1) as LocalChange
    const { message } = openChange(last).header
    // The time decides between writes, so it stays as long as the order does.
    this.#lastMicros = Math.max(timeMicros, this.#lastMicros + 1)
    const options = { timeMicros: this.#lastMicros, ...(message !== undefined && { message }) }
    try {
      const bytes = this.#again.repeat(this.#now.doc, { ...difference, fields }, options)
      if (bytes !== undefined) this.#pending.push(localChange(bytes, order, 'made'))
      if (this.#again.isDependent) for (const edit of edits) this.#dependent.add(edit)
    } catch (error) {
      // Such as a counter that cannot go below zero.
      if (!(error instanceof CoreError)) throw error
      this.#hasFailed = true
    }
  }
}

/** Names of the root fields that an edit changes. */
function fieldsOf({ bytes }: LocalChange, { writtenFields, openChange }: SettleTools): string[] {
  return writtenFields(openChange(bytes)).map(({ name }) => name)
}

/** The text that an edit types in; undefined for other edits. */
function textOf(patches: readonly Patch[], { placeOf }: SettleTools): string | undefined {
  const isTyping = (patch: Patch): boolean =>
    patch.type === 'delete' || (patch.type === 'insert' && typeof patch.value === 'string')
  const places = new Set(patches.map(({ path }) => placeOf(path)))
  return places.size === 1 && patches.every(isTyping) ? [...places][0] : undefined
}

/** What an edit changed, without values and indices. */
function effectOf(patches: readonly Patch[], { placeOf }: SettleTools): string {
  return patches.map(({ type, path }) => type + placeOf(path)).join()
}
