/**
 * Migrates deleted tree nodes, so that `restore` and undo bring them back in the new schema.
 *
 * The migration step must not see deleted nodes in its main run, because it may count or copy nodes. So it runs again
 * on a scratch copy that shows them. The copy shares these nodes' records with the real document, so writes to the
 * records become part of the migration, and all other writes are discarded with the copy.
 */
import type { ReplicaId } from '../causality/actor.ts'
import type { Container, TypeTable } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import * as tags from '../types/tag-numbers.ts'
import type { TreeState } from '../types/tree-state.ts'
import { CONTENT_MICROS, unnamedActor } from './content-actor.ts'
import { SchemaDoc } from './doc.ts'
import type { FieldSpecs, Fields, RootFields, Schema } from './schema.ts'

/** The replica id for writes to the scratch copy. Its element ids do not exist in the real document. */
export const SCRATCH = 'joinery:scratch' as ReplicaId

export interface Copy<S extends FieldSpecs> {
  readonly doc: SchemaDoc<S>
  /** All trees of the document, in the same order for every copy of a snapshot. */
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
    if (made && tag === tags.tree) trees.push(made as TreeState)
    return made
  }
  const doc = SchemaDoc.load<S>(snapshot, { schema, actor: unnamedActor(replica), types })
  return { doc, trees: [...trees] }
}

/** Returns the records of deleted nodes, including nodes that remain visible because a descendant is visible. */
export function absentRecords({ trees }: Pick<Copy<FieldSpecs>, 'trees'>): Set<Container> {
  const slots = trees.flatMap((tree) => [...tree[$.nodes].records.all()])
  return new Set(slots.filter(({ state }) => state.dot === 0).map(({ child }) => child as Container))
}

/** Migrates deleted tree nodes. Modifies `before`. Call it after `step`, inside the same change to `after`. */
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
  // The scratch change is never committed: encoding it would consume the pending writes of the real records.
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
    // Report the error but do not throw: the visible content is already migrated, and users can neither see nor repair
    // deleted nodes. Those nodes keep their old fields, and the document can be opened.
    onError?.(error)
  }
}

/** Returns the previously deleted nodes that the migration step has not already edited, restored or purged. */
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
