/**
 * Restores a document to an earlier version, container by container, so that all types are preserved. Only differences
 * are written: records and characters that still exist keep their ids.
 */
import {
  type Attributes,
  type Block,
  type Container,
  type Doc,
  isMigrationActor,
  isSameJson,
  type JsonValue,
  LwwRegister,
  MvRegister,
  OrMap,
  Rga,
  replicaOf,
  Struct,
  Text,
  Tree,
} from '@joinery/core'
import {
  below,
  childOf,
  deletedNodesIn,
  fieldsOf,
  idRunsOf,
  isUnwritten,
  keepPresent,
  markReinstated,
  placeOf,
  presentIndices,
  pushTo,
  reassign,
  reinstate,
  reinstateKey,
  reinstateList,
  reinstateRegister,
  tagOf,
} from '@joinery/core/internal'
import { OperationError, writeValue } from '@joinery/sync'
import { arrangeTree, mapErrors } from '@joinery/sync/internal'
import { mergeDocumentAttributes } from '../rich-text/attributes.ts'
import { mergeInto } from '../rich-text/merge.ts'
import { blocksOf, isRichText, mayBeRichText, richTextOf } from '../rich-text/stored.ts'
import { keepingSuggestionsWhole } from '../rich-text/whole-suggestions.ts'
import { arrange } from './arrange.ts'
import { contentKey } from './content-key.ts'
import { type Origins, refuse, type WriteContext } from './context.ts'
import { reinstateText, restoreText } from './restore-text.ts'
import { specFor, typeOf } from './types.ts'
import { clear, holds } from './write.ts'

interface RestoreContext extends WriteContext {
  /** Whether to restore deleted content the way undo does. Set when the source is an earlier version. */
  readonly reinstates?: boolean
  /** Returns true for source containers that must not be restored. */
  readonly skips?: (source: Container) => boolean
  /** Matches the elements of two lists that cannot be matched by id. */
  readonly pairs?: (target: Rga, source: Rga) => Origins | undefined
}

/** Restores `earlier`; call inside `doc.change`. Throws `PRECONDITION_FAILED` if the migrations differ. */
export function restoreDocument(doc: Doc, earlier: Doc, context: RestoreContext): void {
  if (hasMigrationBeyond(earlier, doc)) {
    refuse('PRECONDITION_FAILED', 'this version has a migration that the document lacks: migrate the document first')
  }
  if (hasMigrationBeyond(doc, earlier)) {
    refuse('PRECONDITION_FAILED', 'the document was migrated after this version: a restore would undo that permanently')
  }
  mapErrors(() => restoreFields(doc.find([]) as Struct, earlier.find([]) as Struct, { ...context, reinstates: true }))
}

/** Whether `doc` has a migration that `other` lacks. Compares names, as migrations can rerun after a restore. */
export function hasMigrationBeyond(doc: Doc, other: Doc): boolean {
  const authors = new Set(other.chain().map(({ actor }) => replicaOf(actor)))
  return doc.chain().some(({ actor }) => isMigrationActor(actor) && !authors.has(replicaOf(actor)))
}

/** Makes the content of `target` equal to that of `source`, which must have the same type. */
export function restore(target: Container, source: Container, context: RestoreContext): void {
  if (context.skips?.(source)) return
  if (target instanceof Struct) restoreStruct(target, source as Struct, context)
  else if (target instanceof Rga) restoreList(target, source as Rga, context)
  else if (target instanceof OrMap) restoreMap(target, source as OrMap, context)
  else if (target instanceof Text) restoreText(target, source as Text, context.reinstates)
  else if (target instanceof Tree) restoreTree(target, source as Tree, context)
  else if (target instanceof LwwRegister) restoreRegister(target, source as LwwRegister, context)
  else restoreValue(target, source.toJSON(), context)
}

function restoreRegister(target: LwwRegister, source: LwwRegister, context: RestoreContext): void {
  const isRemoved = placeOf(target).removable && target.value === undefined
  if (source.value === undefined) clear(target, context)
  else if (context.reinstates && isRemoved) reinstateRegister(target, source)
  else restoreValue(target, source.toJSON(), context)
}

function restoreStruct(target: Struct, source: Struct, context: RestoreContext): void {
  if (!([target, source].every(mayBeRichText) && [target, source].some(isRichText))) {
    restoreFields(target, source, context)
    return
  }
  // Fast path: comparing the stored data is much cheaper than reading the blocks.
  if (isSameJson(storedIn(target), storedIn(source))) return
  const [text, former] = [childOf(target, 'text'), childOf(source, 'text')]
  if (context.reinstates && text instanceof Text && former instanceof Text)
    keepingSuggestionsWhole(richTextOf(target), () => reinstateText(text, former))
  const [shown, sent] = [contentIn(target), contentIn(source)]
  const now = richTextOf(target, sent.blocks)
  keepingSuggestionsWhole(now, () => mergeInto(now, { base: now, shown: shown.blocks, sent: sent.blocks }))
  mergeDocumentAttributes(now, shown.attrs, sent.attrs)
}

function storedIn(rich: Struct): JsonValue {
  const text = childOf(rich, 'text')
  return [rich.toJSON(), text instanceof Text ? idRunsOf(text) : null]
}

function contentIn(stored: Struct): { blocks: Block[]; attrs: Attributes | undefined } {
  const rich = richTextOf(stored)
  const { attrs, content } = rich.toJSON()
  return { attrs, blocks: blocksOf(content, rich.blocks()) }
}

/** Restores a tree. Deleted nodes are undeleted, because recreating them would overwrite concurrent edits. */
function restoreTree(target: Tree, source: Tree, context: RestoreContext): void {
  const deleted = new Set(Array.from(deletedNodesIn(target), ({ id }) => id))
  for (const { id } of source) if (deleted.has(id)) target.restore(id)
  arrangeTree(target, source.toJSON(), (node) => restoreFields(node, childOf(source, node.id) as Struct, context))
}

function restoreFields(target: Struct, source: Struct, context: RestoreContext): void {
  const fields = fieldsOf(source)
  const known = new Set(fields.map(([name, field]) => `${tagOf(field)} ${name}`))
  for (const [name, field] of fieldsOf(target)) {
    if (!known.has(`${tagOf(field)} ${name}`)) empty(field, context)
  }
  for (const [name, field] of fields) restore(target.field(name, specFor(typeOf(field))), field, context)
}

function empty(field: Container, context: RestoreContext): void {
  if (field instanceof Struct && !isRichText(field)) for (const [, inner] of fieldsOf(field)) empty(inner, context)
  // Use `Tree.clear`, because a reset would purge the nodes permanently.
  else if (field instanceof Tree) field.clear()
  else asFarAsPossible(() => clear(field, context))
}

function restoreValue(target: Container, value: JsonValue, context: RestoreContext): void {
  if (holds(target, value)) return
  if (target instanceof MvRegister) {
    const [first] = value as JsonValue[]
    if (first === undefined) clear(target, context)
    else writeValue(target, first, context)
    return
  }
  if (typeOf(target) === 'gcounter' && placeOf(target).removable) clear(target, context)
  asFarAsPossible(() => writeValue(target, value, context))
}

function asFarAsPossible(write: () => void): void {
  try {
    write()
  } catch (error) {
    // A grow-only value is left unchanged, as documented. It must not make the whole restore fail.
    if (!(error instanceof OperationError) || error.code !== 'VALUE_UNREACHABLE') throw error
  }
}

function restoreMap(target: OrMap, source: OrMap, context: RestoreContext): void {
  for (const key of target.keys()) if (!source.has(key)) target.remove(key)
  for (const key of source.keys()) {
    const then = childOf(source, key) as Container
    if (context.reinstates && !target.has(key)) reinstateKey(target, key, tagOf(then))
    const now = childOf(target, key)
    const isSameType = now !== undefined && tagOf(now) === tagOf(then)
    if (!isSameType) target.remove(key)
    if (typeOf(then) !== 'lww') {
      const value = target.open(key, specFor(typeOf(then)))
      if (!isSameType) keepPresent(value)
      restore(value, then, isSameType ? context : whole(context))
      if (!isSameType && context.reinstates) markReinstated(target, source, key, tagOf(then))
    } else if (!isSameJson(now?.toJSON(), then.toJSON())) {
      const former = context.reinstates && now === undefined ? source.writes(key)[0] : undefined
      target.setLww(key, then.toJSON(), { replica: context.node, ...(former && { timeMicros: former.timeMicros }) })
    }
  }
}

function restoreList(target: Rga, source: Rga, context: RestoreContext): void {
  const known = context.pairs?.(target, source) ?? originsById(target, source)
  const origins =
    context.reinstates && known.includes(undefined)
      ? bringBack(target, source, known)
      : originsOf(target, source, known)
  for (const [wanted, from] of origins.entries()) {
    const then = childOf(source, wanted)
    if (from !== undefined && then !== undefined) restore(childOf(target, from) as Container, then, context)
  }
  arrange(target, origins, (wanted, index) => {
    const then = childOf(source, wanted)
    if (then === undefined) target.insertAll(index, [source.get(wanted) as JsonValue])
    else restore(target.create(index, specFor(typeOf(then))), then, whole(context))
  })
}

/** Returns the context without `skips`, for a new container that must be copied in full. */
const whole = ({ skips: _, ...context }: RestoreContext): RestoreContext => context

/** Reinserts missing list elements, leaving containers empty. Returns each source element's index in `target`. */
function bringBack(target: Rga, source: Rga, known: Origins): Origins {
  if (isUnwritten(target)) {
    reinstateList(target, source)
    return known.map((_, index) => index)
  }
  const found = originsOf(target, source, reassignReplaced(target, source, known))
  return found.includes(undefined) ? reinstateMissing(target, source, found) : found
}

/** Restores overwritten elements by assignment. Reinsertion would duplicate concurrently assigned elements. */
function reassignReplaced(target: Rga, source: Rga, origins: Origins): Origins {
  const taken = new Set(origins)
  return presentIndices(target, source).map((at, wanted) => {
    if (origins[wanted] !== undefined || at === undefined || taken.has(at)) return origins[wanted]
    if (keyOf(target, at) !== keyOf(source, wanted)) reassign(target, at, source, wanted)
    taken.add(at)
    return at
  })
}

const keyOf = (list: Rga, index: number): string => contentKey(below(list, index))

function reinstateMissing(target: Rga, source: Rga, origins: Origins): Origins {
  const ids = target.ids()
  const copied = new Set(reinstate(target, source, (wanted) => origins[wanted] === undefined))
  const indices = presentIndices(target, source)
  return origins.map((from, wanted) => {
    if (from !== undefined) return target.indexOf(ids[from] as string)
    return copied.has(wanted) ? indices[wanted] : undefined
  })
}

/** Matches the remaining list elements by content, which finds the copies created by an earlier restore. */
function originsOf(target: Rga, source: Rga, origins: Origins): Origins {
  if (!origins.includes(undefined)) return origins
  const taken = new Set(origins)
  const free = new Map<string, number[]>()
  for (let index = target.length - 1; index >= 0; index -= 1) {
    if (!taken.has(index)) pushTo(free, keyOf(target, index), index)
  }
  return free.size === 0 ? origins : origins.map((from, wanted) => from ?? free.get(keyOf(source, wanted))?.pop())
}

/** Matches list elements by id. Searches both lists, since undo gives a record a new id that aliases its old one. */
export function originsById(target: Rga, source: Rga): (number | undefined)[] {
  const [now, then] = [target.ids(), source.ids()]
  const indices = new Map(now.map((id, index) => [id, index]))
  const origins = then.map((id) => indices.get(id))
  const taken = new Set(origins)
  const pair = (from: number | undefined, wanted: number | undefined): void => {
    if (from === undefined || wanted === undefined || taken.has(from) || origins[wanted] !== undefined) return
    if (!(childOf(target, from) instanceof Struct && childOf(source, wanted) instanceof Struct)) return
    origins[wanted] = from
    taken.add(from)
  }
  for (const [wanted, id] of then.entries()) if (origins[wanted] === undefined) pair(target.indexOf(id), wanted)
  for (const [from, id] of now.entries()) if (!taken.has(from)) pair(from, source.indexOf(id))
  return origins
}
