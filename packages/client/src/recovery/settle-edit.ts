/** Builds a document's state with one pending edit removed or moved to the front. */
import { type FieldSpecs, openChange, replicaOf } from '@joinery/core'
import { anchoringIn, leaveOutFields, writtenFields } from '@joinery/core/internal'
import type { LocalCopy } from '../local/local-copy.ts'
import { isStandIn, type LocalChange, localChange, splitSeed } from '../local/pending-changes.ts'
import { type RebuiltState, storedVersion } from '../local/replica-state.ts'
import { stateOf, storedState } from '../refusals/rebuild.ts'
import { leaveOut } from '../refusals/replay.ts'
import { type Rebased, rebase, type Step } from './rebase.ts'

/**
 * Returns the state with all pending edits except one, under a new actor. Only those that depend on it get new ids.
 * Returns undefined if the history is too short, in which case the document must first be fetched from the server.
 */
export function withoutEdit<S extends FieldSpecs>(copy: LocalCopy<S>, index: number): RebuiltState<S> | undefined {
  const [, edits] = splitSeed(copy.state.pending)
  const isOwn = ownIn(copy)
  // Repeating the provisional changes that an earlier client has stored would double them.
  const steps = stepsOf(edits, (edit, i) => i !== index && isOwn(edit))
  const others = edits.filter((edit, i) => i !== index && !isStandIn(edit))
  if (others.length === 0 || !edits.every(isOwn)) return rebased(copy, [steps])?.state
  // A stand-in must not name a field that only the discarded edit has, because the server may refuse that field.
  const edited = new Set(others.flatMap(fieldsOf))
  const narrowed = edits.map((edit) =>
    isStandIn(edit) ? { ...edit, bytes: leaveOutFields(edit.bytes, (name) => !edited.has(name)) } : edit,
  )
  const repeating = (repeated: readonly LocalChange[]) => {
    const chosen = new Set(repeated)
    const leftOut = new Set(edits.flatMap((edit, i) => (i === index || chosen.has(edit) ? i : [])))
    const kept = leaveOut(narrowed, leftOut).values()
    return rebased(copy, [steps.map((step, i) => (leftOut.has(i) ? step : { relinked: kept.next().value, ...step }))])
  }
  // Only repeating an edit shows whether it would mean something else, as the undo of the discarded edit does.
  const fields = edits.map((edit) => (isStandIn(edit) ? [] : fieldsOf(edit)))
  const related = new Set(edits.filter((_, i) => i > index && fields[i]?.some((name) => fields[index]?.includes(name))))
  const repeated = new Set(
    related.size > 0 ? repeating([...related])?.dependent.filter((edit) => related.has(edit)) : [],
  )
  for (;;) {
    const result = repeating([...repeated])
    const further = result?.dependent.filter((edit) => !repeated.has(edit)) ?? []
    if (further.length === 0) return result?.state
    for (const edit of further) repeated.add(edit)
  }
}

/** Returns the state with one pending edit moved to the front, or undefined if that would change the content. */
export function withEditFirst<S extends FieldSpecs>(copy: LocalCopy<S>, index: number): RebuiltState<S> | undefined {
  const [seed, edits] = splitSeed(copy.state.pending)
  if (!edits.every(ownIn(copy))) return undefined
  const result = rebased(copy, [stepsOf(edits, (_, i) => i === index), stepsOf(edits, (_, i) => i !== index)], false)
  if (!result || result.incomplete.length > 0 || result.changes[0]?.edit !== edits[index]) return undefined
  const { state, corresponds } = result
  if (!corresponds(state.doc.toJSON(), copy.state.doc.toJSON())) return undefined
  // Order the edit first, so that waiting for it does not also wait for earlier edits.
  const order = (edits[0] as LocalChange).order - 0.5
  return { ...state, pending: state.pending.map((each, i) => (i === seed.length ? { ...each, order } : each)) }
}

/** Returns the state with only these pending edits, or undefined if one of them needs the others. */
export function withOnly<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  kept: ReadonlySet<LocalChange>,
): RebuiltState<S> | undefined {
  const result = rebased(copy, [stepsOf(splitSeed(copy.state.pending)[1], (edit) => kept.has(edit))])
  return result?.incomplete.length === 0 ? result.state : undefined
}

const fieldsOf = ({ bytes }: LocalChange): string[] => writtenFields(openChange(bytes)).map(({ name }) => name)

function ownIn<S extends FieldSpecs>({ state }: LocalCopy<S>) {
  return ({ actor }: LocalChange): boolean => replicaOf(actor) === replicaOf(state.actor.id)
}

function stepsOf(edits: readonly LocalChange[], isMoved: (edit: LocalChange, index: number) => boolean): Step[] {
  return edits.map((edit, i) => ({ bytes: edit.bytes, edit: isMoved(edit, i) ? edit : undefined }))
}

/** Rebases onto the state without pending changes. Returns undefined if the history does not go back that far. */
function rebased<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  passes: readonly Step[][],
  isDiscarding = true,
): (Rebased & { readonly state: RebuiltState<S> }) | undefined {
  const stored = storedState(copy)
  if (stored.base.length === 0 && storedVersion(copy.state).size > 0) return undefined
  const [seed] = splitSeed(copy.state.pending)
  const load = (actor = copy.drawActor()) =>
    copy.load([...stored.base, ...seed.map(({ bytes }) => bytes)], actor, copy.state.doc.incarnation)
  const repeated = passes.flat().flatMap(({ edit, relinked }) => (edit && !relinked ? edit : []))
  const doc = load(copy.drawActor(stored.actor.id, repeated))
  const result = rebase({
    load,
    passes,
    target: doc,
    rules: { isDiscarding, anchoring: anchoringIn(copy.schema) },
  })
  const edits = result.changes.map(({ bytes, edit }) => localChange(bytes, edit.order, 'made'))
  if (edits.length === 0) return { state: stored, ...result }
  return { state: stateOf(copy, stored.actor, stored.base, [...seed, ...edits], stored.position), ...result }
}
