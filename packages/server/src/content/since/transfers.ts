/** Preserves edits made to a value after `since` when a JSON Patch moves or copies that value. */
import { type Container, counterpart, Doc, isSameJson, OrMap, Rga, Struct } from '@joinery/core'
import { childOf, placeOf } from '@joinery/core/internal'
import { newActor } from '@joinery/core/system'
import type { DocumentType, Operation } from '@joinery/sync'
import { refuse, type WriteContext } from '../records/context.ts'
import { containerAt, tokensOf } from '../records/pointers.ts'
import { restore } from '../records/restore.ts'
import { Shape } from '../records/shape.ts'
import { specFor, takes, typeOf } from '../records/types.ts'
import { clear, write } from '../records/write.ts'
import { isTransfer } from '../rich-text/content.ts'
import { stepOf } from './edits.ts'
import type { OfflineCopy } from './offline-copy.ts'
import { pairsOf, seenIndices } from './transferred-lists.ts'
import { targetOf } from './whole-values.ts'

/** Whether an edit recreates a value elsewhere. A move within one list does not, as the element keeps its id. */
export function isTransferred(doc: Doc, type: DocumentType, edit: Operation): boolean {
  const step = stepOf(edit)
  if (step === undefined || !isTransfer(step)) return false
  const [from, to] = [tokensOf(step.from).slice(0, -1), tokensOf(step.path).slice(0, -1)]
  const isWithinList = isSameJson(from, to) && containerAt(targetOf(doc, type, edit), from) instanceof Rga
  return isWithinList ? step.op === 'copy' : step.from !== step.path
}

export function isOutdated(source: Container, present: Doc): boolean {
  const now = counterpart(source, present)
  return now !== undefined && !isSameJson(now.toJSON(), source.toJSON())
}

/** Returns a function that applies concurrent edits at a `move` or `copy` destination. Call before the step runs. */
export function followTransfer(
  present: Doc,
  copy: OfflineCopy,
  map: Container | undefined,
  edit: Operation,
  context: WriteContext,
): () => void {
  const { op, from, path } = stepOf(edit) ?? {}
  const seen = containerAt(map, tokensOf(from))
  const source = seen && isOutdated(seen, present) ? counterpart(seen, present) : undefined
  const saved = source && detached(source, context)
  const indices = new Map(seenIndices(saved, source, seen))
  return () => {
    const written = destinationIn(map, tokensOf(path))
    const target = written && counterpart(written, present)
    if (written !== undefined && target === undefined) {
      refuse('PRECONDITION_FAILED', `the parent of "${path}" was deleted after the version in "since"`)
    }
    if (source === undefined || saved === undefined || target === undefined) return
    if (!takes(typeOf(target), saved.toJSON())) return
    if (op === 'move') removeRest(source, context)
    if (typeOf(target) === typeOf(saved)) restore(target, saved, { ...context, pairs: pairsOf(indices, copy.doc) })
    else write(target, saved.toJSON(), Shape.of(target, context), context)
  }
}

/** Copies a container into a scratch document, because deleting a list element discards its content. */
function detached(source: Container, context: WriteContext): Container {
  const scratch = new Doc({ actor: newActor('transfer'), incarnation: 'transfer' })
  const saved = scratch.field('saved', specFor(typeOf(source)))
  scratch.change(() => restore(saved, source, context))
  return saved
}

function destinationIn(map: Container | undefined, tokens: readonly string[]): Container | undefined {
  const parent = containerAt(map, tokens.slice(0, -1))
  return parent instanceof Rga && tokens.at(-1) === '-' ? childOf(parent, parent.length - 1) : containerAt(map, tokens)
}

/** Removes concurrently added content from a move's source. The move itself removes only what existed at `since`. */
function removeRest(source: Container, context: WriteContext): void {
  const { parent, step } = placeOf(source)
  if (parent instanceof OrMap) parent.remove(`${step}`)
  else if (parent instanceof Struct) clear(source, context)
}
