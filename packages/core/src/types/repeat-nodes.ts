/** Makes edits of a tree again: nodes that were created, moved and deleted. */
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/repeat-keys.ts'
import type { Tree } from './tree.ts'

interface Node {
  readonly id: string
  readonly children: readonly Node[]
}

interface Row {
  readonly node: Node
  readonly parent: string | undefined
  /** The siblings behind it are those from `next` on. */
  readonly siblings: readonly Node[]
  readonly next: number
}

/** By id, each after its parent and the siblings behind it. */
function rowsOf(siblings: readonly Node[], parent?: string, rows = new Map<string, Row>()): Map<string, Row> {
  for (let next = siblings.length; next > 0; next -= 1) {
    const node = siblings[next - 1] as Node
    rowsOf(node.children, node.id, rows.set(node.id, { node, parent, siblings, next }))
  }
  return rows
}

/** The first sibling behind a node that passes a test. */
function nextOf({ siblings, next }: Row, passes: (id: string) => boolean): string | undefined {
  while (siblings[next] && !passes((siblings[next] as Node).id)) next += 1
  return siblings[next]?.id
}

/**
 * @param content writes what is in a node. Its parameters are the node before, after, and in the tree that is edited.
 * @param nameOf for edits of a seed: the id of a node in the tree that is edited. Edited nodes that it lacks are created.
 * @returns whether nothing is missing.
 */
export function repeatNodes(
  was: Tree | undefined,
  is: Tree,
  to: Tree,
  content: (was: Container | undefined, is: Container, to: Container | undefined) => void,
  nameOf?: (id: string) => string,
): boolean {
  type Rows = Map<string, Row>
  const [before, now] = [was, is].map((tree) => rowsOf((tree?.toJSON() ?? []) as unknown as Node[])) as [Rows, Rows]
  const named = nameOf ?? String
  const isAt = (id: string, parent: string | undefined): boolean => to.has(id) && to.parent(id)?.id === parent
  let isComplete = true
  for (const [id, row] of now) {
    const [former, name, parent] = [before.get(id), named(id), row.parent && named(row.parent)]
    const stays = (other: string): boolean =>
      [before, now].every((rows) => rows.has(other) && rows.get(other)?.parent === row.parent)
    const isPlaced = stays(id) && nextOf(former as Row, stays) === nextOf(row, stays)
    const isEdited = (): boolean =>
      former?.parent !== row.parent || JSON.stringify(former?.node) !== JSON.stringify(row.node)
    const isNew = !to.has(name) && (nameOf ? isEdited() : former === undefined)
    if (isNew || !isPlaced) {
      if (parent !== undefined && !to.has(parent)) isComplete &&= !isEdited()
      else {
        const next = nextOf(row, (other) => isAt(named(other), parent))
        const place = { parent, before: next && named(next) }
        if (isNew) to.create(undefined, { id: name, ...place })
        // A move into a circle gives way.
        else if (to.has(name) && !(parent && to.pathTo(parent).some((above) => above.id === name))) to.move(name, place)
      }
    }
    const record = is[$.childAt](id)
    if (record)
      content(isNew ? undefined : was?.[$.childAt](id), record, to.has(name) ? to[$.childAt](name) : undefined)
  }
  for (const id of before.keys()) if (!now.has(id)) to.delete(named(id))
  return isComplete
}
