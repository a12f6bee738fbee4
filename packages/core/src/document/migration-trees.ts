/**
 * Migrates the deleted nodes of trees, so that `restore` and undo bring them back in the new form.
 *
 * A step must not meet them among the other nodes: it may count nodes, or copy them elsewhere. So it runs a second time,
 * on a scratch copy of the document in which they show. That copy holds the real document's records for these nodes,
 * so writes to them are part of the migration, and all other writes are dropped with the copy.
 */
import type { ReplicaId } from '../causality/actor.ts'
import type { Container, TypeTable } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import * as tags from '../types/tag-numbers.ts'
import type { TreeState } from '../types/tree-state.ts'
import { CONTENT_MICROS, unnamedActor } from './content-actor.ts'
import { SchemaDoc } from './doc.ts'
import type { FieldSpecs, Fields, RootFields, Schema } from './schema.ts'

/** Writes the scratch copy. Ids of this author name nothing in the real document. */
export const SCRATCH = 'joinery:scratch' as ReplicaId

export interface Copy<S extends FieldSpecs> {
  readonly doc: SchemaDoc<S>
  /** In the same order in all copies of a snapshot. */
  readonly trees: readonly TreeState[]
}

export function loadCopy<S extends FieldSpecs>(
  snapshot: Uint8Array,
  schema: Schema<S>,
  replica: ReplicaId,
  table: TypeTable,
): Copy<S> {
  const trees: TreeState[] = []
  const types: TypeTable = (tag, place) => {
    const made = table(tag, place)
    if (made !== undefined && tag === tags.tree) trees.push(made as TreeState)
    return made
  }
  const doc = SchemaDoc.load<S>(snapshot, { schema, actor: unnamedActor(replica), types })
  return { doc, trees: [...trees] }
}

/** The records of nodes that are deleted, including those that still show because a node below them does. */
export function absentRecords({ trees }: Pick<Copy<FieldSpecs>, 'trees'>): Set<Container> {
  const slots = trees.flatMap((tree) => [...tree[$.nodes].records.all()])
  return new Set(slots.filter(({ state }) => state.dot === 0).map(({ child }) => child as Container))
}

/** Call it within the migration's change of `after`, once the step has run. It alters `before`. */
export function migrateDeletedNodes<From extends FieldSpecs, To extends FieldSpecs>(
  before: Copy<From>,
  after: Copy<To>,
  loadScratch: () => Copy<To>,
  step: (root: Fields<To>, before: RootFields<From>) => unknown,
  onError?: (error: unknown) => void,
): void {
  const deleted = after.trees.map((tree, i) => unconverted(before.trees[i] as TreeState, tree))
  if (deleted.every((ids) => ids.length === 0)) return
  const scratch = loadScratch()
  const { site } = (scratch.trees[0] as TreeState)[$.place]
  // Its change is never finished: encoding it would take the pending writes out of the real records.
  site.open = true
  site.startAt(CONTENT_MICROS)
  for (const [i, ids] of deleted.entries()) {
    const [old, real, shown] = [before, after, scratch].map(({ trees }) => trees[i]) as [
      TreeState,
      TreeState,
      TreeState,
    ]
    for (const id of ids) shown[$.nodes].addRecord(id, real[$.nodes].recordFor(id))
    for (const tree of [old, shown]) reveal(tree, ids)
  }
  try {
    step(scratch.doc.root as Fields<To>, before.doc.root as RootFields<From>)
  } catch (error) {
    // The content that shows is converted. Deleted nodes that the step cannot handle keep their old fields, and must
    // not stop the document from opening: nobody could see or repair them.
    onError?.(error)
  }
}

/** The nodes that were deleted before the migration, and that the step has not edited, restored or purged itself. */
function unconverted(old: TreeState, real: TreeState): string[] {
  if (!old[$.shows]() || !real[$.shows]()) return []
  const { stamp } = real[$.place].site
  const nodes = real[$.nodes]
  return Array.from(old[$.nodes].shape.all())
    .filter(({ id, shows }) => !shows && nodes.shape.get(id)?.shows === false)
    .map(({ id }) => id)
    .filter((id) => nodes.recordFor(id)[$.place].stamp !== stamp)
}

function reveal(tree: TreeState, ids: readonly string[]): void {
  const nodes = tree[$.nodes]
  for (const id of ids) {
    nodes.recordFor(id)
    nodes.slotOf(id)?.state.set(tree[$.place].site, null, undefined, 'unseen')
  }
  nodes.layout.invalidate()
}
