/**
 * A list record that was purged, or deleted in format 1, is restored as a new element, but the offline copy still edits
 * the old element. To carry those edits over, the old element is brought up to date in a second copy (the twin), the
 * edits are merged there, and the result is written to the new element. The same applies to texts and lists under a
 * restored map key.
 */
import { type Container, counterpart, type Doc, isSameJson, Rga, Struct, Text } from '@joinery/core'
import {
  below,
  childOf,
  type Found,
  fieldsOf,
  hasCopy,
  jsonOf,
  placeOf,
  presentIndices,
  spend,
} from '@joinery/core/internal'
import type { WriteContext } from '../records/context.ts'
import { contentOf, isContainer } from '../records/places.ts'
import { childAt } from '../records/pointers.ts'
import { restore } from '../records/restore.ts'
import { mayBeRichText } from '../rich-text/stored.ts'
import type { OfflineCopy } from './offline-copy.ts'
import type { Scope } from './scopes.ts'

function isUndeleted(found: Found, present: Doc): boolean {
  if (!(found instanceof Struct && placeOf(found).parent instanceof Rga)) return false
  const now = counterpart(found, present)
  return now instanceof Struct && now.id !== found.id
}

/** Whether all surviving elements of a text or list are restored copies, rather than originals or assignments. */
function isCopiedWhole(found: Found, present: Doc): boolean {
  const seen = found instanceof Struct && mayBeRichText(found) ? childOf(found, 'text') : found
  if (!(seen instanceof Text || seen instanceof Rga) || seen.length === 0) return false
  const now = counterpart(seen, present) as Text | Rga | undefined
  if (now === undefined || ![0, seen.length - 1].every((index) => hasCopy(now, seen.idAt(index)))) return false
  const isRestored = (at: number, index: number): boolean =>
    now.idAt(at) !== seen.idAt(index) &&
    (seen instanceof Text || isSameJson(jsonOf(below(seen, index)), jsonOf(below(now, at)) ?? null))
  return presentIndices(now, seen).every((at, index) => at === undefined || isRestored(at, index))
}

/** For each request, the containers in its scratch copy (`twin`) for which `isCopiedWhole` was true. */
const copiedWhole = new WeakMap<OfflineCopy, Set<Container | undefined>>()

/** Like `isCopiedWhole`, but remembers a true result, because the request's own insertions would make it false. */
function wasCopiedWhole(found: Found, present: Doc, copy: OfflineCopy): boolean {
  if (!isContainer(found)) return false
  const known = copiedWhole.get(copy)
  if (known?.has(counterpart(found, copy.twin))) return true
  const merged = isCopiedWhole(found, present) && counterpart(found, copy.twin)
  if (merged) copiedWhole.set(copy, (known ?? new Set<Container>()).add(merged))
  return Boolean(merged)
}

function outermost(seen: Doc, path: Scope['path'], matches: (found: Found) => boolean): Container | undefined {
  let at = seen.find([])
  for (const step of path) {
    at = childAt(at, step)
    if (matches(at)) return at
  }
  return undefined
}

/** Whether an edit targets a record, text or list that was deleted and then restored by undo. */
export function isInUndeleted(present: Doc, seen: Doc, { path }: Scope): boolean {
  const record = outermost(seen, path.slice(0, -1), (found) => isUndeleted(found, present))
  return (record ?? outermost(seen, path, (found) => isCopiedWhole(found, present))) !== undefined
}

function childrenOf(found: Found): Container[] {
  return found instanceof Struct ? fieldsOf(found).map(([, field]) => field) : [...contentOf(found)].filter(isContainer)
}

const withDescendants = (container: Container): Container[] => [
  container,
  ...childrenOf(container).flatMap(withDescendants),
]

/** Returns the outermost lists and texts in a value that contain restored records or were restored entirely. */
function listsIn(found: Found, present: Doc, isCopied: (found: Found) => boolean): Container[] {
  if (isCopied(found)) return [found as Container]
  const content = childrenOf(found)
  spend(content.length / 32)
  if (content.some((element) => isUndeleted(element, present))) return [found as Rga]
  return content.flatMap((element) => listsIn(element, present, isCopied))
}

/** Returns the containers in an edit's scope that must be merged through the scratch copy (`twin`). */
function affected(present: Doc, copy: OfflineCopy, { path }: Scope): Container[] {
  const seen = copy.doc
  const isCopied = (found: Found): boolean => wasCopiedWhole(found, present, copy)
  const record = outermost(seen, path, (found) => isUndeleted(found, present))
  if (record === undefined) {
    const copied = outermost(seen, path, isCopied)
    return copied ? [copied] : listsIn(path.reduce<Found>(childAt, seen.find([])), present, isCopied)
  }
  const name = path[depthOf(record)]
  // The edit may move or delete the record itself, so merge the whole list.
  if (name === undefined) return [placeOf(record).parent as Rga]
  return [childOf(record, `${name}`) ?? record]
}

function depthOf(container: Container): number {
  const { parent } = placeOf(container)
  return parent === undefined ? 0 : depthOf(parent) + 1
}

/** Returns a function that reapplies an edit to elements restored by undo. Call before editing the offline copy. */
export function followUndeleted(
  present: Doc,
  copy: OfflineCopy,
  scopes: readonly Scope[],
  context: WriteContext,
): () => void {
  const distinct = new Map(scopes.map((scope) => [JSON.stringify(scope.path), scope]))
  const containers = new Set(distinct.values().flatMap((scope) => affected(present, copy, scope)))
  const pairs = () =>
    [...containers].flatMap((seen) => {
      const [merged, now] = [counterpart(seen, copy.twin), counterpart(seen, present)]
      return merged && now ? [{ merged, now }] : []
    })
  for (const { merged, now } of pairs()) copy.twin.change(() => restore(merged, now, context))
  // Write back only what changes, because the scratch copy cannot reproduce everything, such as `mvreg` conflicts.
  const before = new Map(
    pairs().flatMap(({ merged }) => withDescendants(merged).map((each) => [each, each.toJSON()] as const)),
  )
  const skips = (source: Container): boolean => isSameJson(before.get(source), source.toJSON())
  return () => {
    for (const { merged, now } of pairs()) restore(now, merged, { ...context, skips })
  }
}
