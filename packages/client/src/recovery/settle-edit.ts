/**
 * Rebuilds a document with one pending edit removed or moved to the front. Later edits are kept. Those that depend on
 * that edit, such as an insertion after a removed item, are recreated.
 */
import type { FieldSpecs, Patch } from '@joinery/core'
import { type Difference, RepeatedEdits, stepsIn } from '@joinery/core/repeat'
import type { LocalCopy } from '../local/local-copy.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import type { RebuiltState } from '../local/replica-state.ts'
import { buildingOn, countedIn, placeOf } from './building-on.ts'
import type { Replay } from './replay.ts'
import type { SettleTools } from './settle-tools.ts'

/**
 * Returns the state with all pending edits except one, under a new actor. Returns undefined if the history is too
 * short, in which case the document must first be fetched from the server.
 */
export function withoutEdit<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  index: number,
  tools: SettleTools,
): RebuiltState<S> | undefined {
  const trial = new Rebuilding(copy, tools, true)
  const { stored, isPossible, edits } = trial
  if (!isPossible) return undefined
  if (edits.length === 1) return stored
  if (trial.provisional.size > 0) {
    trial.replay((i) => i === index || trial.provisional.has(i))
    return trial.state
  }
  const building = new Set([
    ...buildingOn(() => trial.load(), edits, new Set([index]), tools.leaveOut),
    ...trial.dependentOn(index),
  ])
  for (;;) {
    const rebuilding = new Rebuilding(copy, tools, true)
    const changed = rebuilding.replay((i) => i === index, building)
    if (changed.length === 0) return rebuilding.state
    for (const each of changed) building.add(each)
  }
}

/** Returns the state with one pending edit moved to the front, or undefined if it depends on earlier ones. */
export function withEditFirst<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  index: number,
  tools: SettleTools,
): RebuiltState<S> | undefined {
  const rebuilding = new Rebuilding(copy, tools, false)
  if (!rebuilding.isPossible || rebuilding.provisional.size > 0) return undefined
  rebuilding.replay((i) => i !== index)
  if (!rebuilding.isComplete || rebuilding.state.pending.length === rebuilding.seed.length) return undefined
  rebuilding.replay((i) => i === index)
  // A retry must not lose any content.
  if (!rebuilding.isComplete || !rebuilding.isUnchanged) return undefined
  const { state, seed, edits } = rebuilding
  // Order the edit first, so that waiting for it does not also wait for earlier edits.
  const order = (edits[0] as LocalChange).order - 0.5
  return { ...state, pending: state.pending.map((each, i) => (i === seed.length ? { ...each, order } : each)) }
}

class Rebuilding<S extends FieldSpecs> {
  readonly seed: readonly LocalChange[]
  readonly edits: readonly LocalChange[]
  /** The indices of other devices' changes that an earlier client stored. Repeating them would double them. */
  readonly provisional: ReadonlySet<number>
  /** The state without its pending changes. */
  readonly stored: RebuiltState<S>
  /** The content of `stored` plus the seed, as loadable parts. */
  readonly #base: readonly Uint8Array[]
  /** Whether the history goes back far enough to remove the pending changes. */
  readonly isPossible: boolean
  readonly #copy: LocalCopy<S>
  readonly #tools: SettleTools
  readonly #now: Replay<S>
  readonly #again: RepeatedEdits
  readonly #dependent = new Set<LocalChange>()
  readonly #pending: LocalChange[] = []
  #lastMicros = 0

  constructor(copy: LocalCopy<S>, tools: SettleTools, isDiscarding: boolean) {
    const { splitSeed, storedState, storedVersion, replicaOf } = tools
    this.#copy = copy
    this.#tools = tools
    this.#again = new RepeatedEdits({ isDiscarding, anchoring: tools.anchoringIn(copy.schema) })
    const [seed, edits] = splitSeed(copy.state.pending)
    this.seed = seed
    this.edits = edits
    const node = replicaOf(copy.state.actor.id)
    this.provisional = new Set(edits.flatMap(({ actor }, i) => (replicaOf(actor) === node ? [] : i)))
    this.stored = storedState(copy)
    this.#base = [...this.stored.base, ...seed.map(({ bytes }) => bytes)]
    this.isPossible = this.stored.base.length > 0 || storedVersion(copy.state).size === 0
    this.#now = this.load(this.stored.actor)
  }

  load(actor = this.#copy.drawActor()): Replay<S> {
    return this.#tools.replayOn(this.#copy.load(this.#base, actor, this.#copy.state.doc.incarnation))
  }

  get state(): RebuiltState<S> {
    if (this.#pending.length === 0) return this.stored
    this.#now.end()
    return { ...this.stored, doc: this.#now.doc, pending: [...this.seed, ...this.#pending] }
  }

  /** Whether all edits could be recreated. */
  get isComplete(): boolean {
    return this.#again.isComplete
  }

  /** Whether rebuilding preserved the content. Reordering can make an older write replace a newer one. */
  get isUnchanged(): boolean {
    return this.#again.corresponds(this.#now.doc.toJSON(), this.#copy.state.doc.toJSON())
  }

  /**
   * Returns the indices of edits that depend on edit `index`, as an undo depends on the deletion that it reverts. Do
   * not use this object afterwards: the search replays later edits to the same fields.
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
   * Applies all edits that are not left out. Returns the indices of those whose effect has changed as a result.
   * @param building the edits that must be recreated rather than copied. Defaults to all.
   */
  replay(isLeftOut: (index: number) => boolean, building?: ReadonlySet<number>): readonly number[] {
    const tools = this.#tools
    const [before, after, scratch] = [this.load(), this.load(), this.load()]
    const effects = this.edits.map(({ bytes }) => {
      const patches = scratch.apply(bytes) ?? []
      const { doc } = scratch
      return {
        patches,
        text: textOf(patches),
        counted: countedIn(doc, patches),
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
      // Recreate a run of typing in one go, since each recreation takes time linear in the text's length.
      if (!isRepeated || text === undefined || text !== effects[i - 1]?.text) catchUp()
      after.apply(edit.bytes)
      if (isRepeated) {
        waiting.push(edit)
        // All edits in a run of typing have the same path steps.
        steps = effect.steps
      } else before.apply(edit.bytes)
      if (bytes !== undefined) {
        const shown = this.#now.apply(bytes)
        this.#pending.push(tools.localChange(bytes, edit.order, 'made'))
        // A counter change carries a total that includes earlier increments.
        const isCounted = counted.some((place) => counters.has(place))
        const isSame = shown !== undefined && effectOf(shown) === effectOf(patches)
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
    // Keep the original timestamp, which decides conflicts. Raise it only to keep timestamps increasing.
    this.#lastMicros = Math.max(timeMicros, this.#lastMicros + 1)
    const options = { timeMicros: this.#lastMicros, ...(message !== undefined && { message }) }
    try {
      const bytes = this.#again.repeat(this.#now.doc, { ...difference, fields }, options)
      if (bytes !== undefined) this.#pending.push(localChange(bytes, order, 'made'))
      if (this.#again.isDependent) for (const edit of edits) this.#dependent.add(edit)
    } catch (error) {
      // The edit may have become invalid, as when a bounded counter would go below zero.
      if (!(error instanceof CoreError)) throw error
      this.#again.isComplete = false
    }
  }
}

/** Names of the root fields that an edit changes. */
function fieldsOf({ bytes }: LocalChange, { writtenFields, openChange }: SettleTools): string[] {
  return writtenFields(openChange(bytes)).map(({ name }) => name)
}

/** Returns the path key of the text that an edit types in, or undefined for other edits. */
function textOf(patches: readonly Patch[]): string | undefined {
  const isTyping = (patch: Patch): boolean =>
    patch.type === 'delete' || (patch.type === 'insert' && typeof patch.value === 'string')
  const places = new Set(patches.map(({ path }) => placeOf(path)))
  return places.size === 1 && patches.every(isTyping) ? [...places][0] : undefined
}

/** Summarizes an edit's patches, ignoring values and indices. */
function effectOf(patches: readonly Patch[]): string {
  return patches.map(({ type, path }) => type + placeOf(path)).join()
}
