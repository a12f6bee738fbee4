/** Builds a document's state with one pending edit removed or moved to the front. */
import type { FieldSpecs } from '@joinery/core'
import type { LocalCopy } from '../local/local-copy.ts'
import type { LocalChange } from '../local/pending-changes.ts'
import type { RebuiltState } from '../local/replica-state.ts'
import { type Rebased, rebase, type Step } from './rebase.ts'
import type { SettleTools } from './settle-tools.ts'

/**
 * Returns the state with all pending edits except one, under a new actor. Only those that depend on it get new ids.
 * Returns undefined if the history is too short, in which case the document must first be fetched from the server.
 */
export function withoutEdit<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  index: number,
  tools: SettleTools,
): RebuiltState<S> | undefined {
  const [, edits] = tools.splitSeed(copy.state.pending)
  const isOwn = ownIn(copy, tools)
  // Repeating the provisional changes that an earlier client has stored would double them.
  const steps = stepsOf(edits, (edit, i) => i !== index && isOwn(edit))
  if (edits.length === 1 || !edits.every(isOwn)) return rebased(copy, tools, [steps])?.state
  const repeating = (repeated: readonly LocalChange[]) => {
    const chosen = new Set(repeated)
    const leftOut = new Set(edits.flatMap((edit, i) => (i === index || chosen.has(edit) ? i : [])))
    const kept = tools.leaveOut(edits, leftOut).values()
    return rebased(copy, tools, [
      steps.map((step, i) => (leftOut.has(i) ? step : { relinked: kept.next().value, ...step })),
    ])
  }
  // Only repeating an edit shows whether it would mean something else, as the undo of the discarded edit does.
  const fields = edits.map(({ bytes }) => tools.writtenFields(tools.openChange(bytes)).map(({ name }) => name))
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
export function withEditFirst<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  index: number,
  tools: SettleTools,
): RebuiltState<S> | undefined {
  const [seed, edits] = tools.splitSeed(copy.state.pending)
  if (!edits.every(ownIn(copy, tools))) return undefined
  const result = rebased(
    copy,
    tools,
    [stepsOf(edits, (_, i) => i === index), stepsOf(edits, (_, i) => i !== index)],
    false,
  )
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
  tools: SettleTools,
): RebuiltState<S> | undefined {
  const result = rebased(copy, tools, [stepsOf(tools.splitSeed(copy.state.pending)[1], (edit) => kept.has(edit))])
  return result?.incomplete.length === 0 ? result.state : undefined
}

function ownIn<S extends FieldSpecs>({ state }: LocalCopy<S>, { replicaOf }: SettleTools) {
  return ({ actor }: LocalChange): boolean => replicaOf(actor) === replicaOf(state.actor.id)
}

function stepsOf(edits: readonly LocalChange[], isMoved: (edit: LocalChange, index: number) => boolean): Step[] {
  return edits.map((edit, i) => ({ bytes: edit.bytes, edit: isMoved(edit, i) ? edit : undefined }))
}

/** Rebases onto the state without pending changes. Returns undefined if the history does not go back that far. */
function rebased<S extends FieldSpecs>(
  copy: LocalCopy<S>,
  tools: SettleTools,
  passes: readonly Step[][],
  isDiscarding = true,
): (Rebased & { readonly state: RebuiltState<S> }) | undefined {
  const stored = tools.storedState(copy)
  if (stored.base.length === 0 && tools.storedVersion(copy.state).size > 0) return undefined
  const [seed] = tools.splitSeed(copy.state.pending)
  const load = (actor = copy.drawActor()) =>
    copy.load([...stored.base, ...seed.map(({ bytes }) => bytes)], actor, copy.state.doc.incarnation)
  const doc = load(stored.actor)
  const result = rebase({
    load,
    passes,
    target: doc,
    tools,
    rules: { isDiscarding, anchoring: tools.anchoringIn(copy.schema) },
  })
  const edits = result.changes.map(({ bytes, edit }) => tools.localChange(bytes, edit.order, 'made'))
  return { state: edits.length === 0 ? stored : { ...stored, doc, pending: [...seed, ...edits] }, ...result }
}
