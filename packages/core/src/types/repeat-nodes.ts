/** Makes edits of a tree again: nodes that were created, moved and deleted. */
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/repeat-keys.ts'
import type { Tree } from './tree.ts'

interface Row {
  readonly id: string
  readonly parent: string | undefined
  /** The next sibling. */
  readonly next: string | undefined
}

type Nodes = readonly { readonly id: string; readonly children: Nodes }[]

/** Each node after its parent and its next sibling. */
function* rowsOf(nodes: Nodes, parent?: string): Generator<Row> {
  for (let i = nodes.length - 1; i >= 0; i -= 1) {
    const { id, children } = nodes[i] as Nodes[number]
    yield { id, parent, next: nodes[i + 1]?.id }
    yield* rowsOf(children, id)
  }
}

/**
 * @param content writes what is in a node. Its parameters are the node before, after, and in the tree that is edited.
 * @returns whether nothing is missing.
 */
export function repeatNodes(
  was: Tree | undefined,
  is: Tree,
  to: Tree,
  content: (was: Container | undefined, is: Container, to: Container | undefined) => void,
): boolean {
  const before = new Map(Array.from(was ? rowsOf(was.toJSON() as unknown as Nodes) : [], (row) => [row.id, row]))
  const now = new Set<string>()
  let isComplete = true
  for (const { id, parent, next } of rowsOf(is.toJSON() as unknown as Nodes)) {
    now.add(id)
    const former = before.get(id)
    const isPlaced = former !== undefined && former.parent === parent && former.next === next
    const canStand = parent === undefined || to.has(parent)
    const place = { parent, before: next !== undefined && to.has(next) ? next : undefined }
    if (!isPlaced && !canStand) isComplete = false
    else if (former === undefined && !to.has(id)) to.create(undefined, { id, ...place })
    else if (!isPlaced && to.has(id)) to.move(id, place)
    const record = is[$.childAt](id)
    if (record !== undefined) content(was?.[$.childAt](id), record, to.has(id) ? to[$.childAt](id) : undefined)
  }
  for (const id of before.keys()) if (!now.has(id) && to.has(id)) to.delete(id)
  return isComplete
}
