/**
 * Assignments of virtual machines to nodes. An assignment can lack its VM because the VM was removed by a node that had
 * not seen the assignment, or because the VM has not arrived yet. In the first case, a new VM with the same id must not
 * inherit the assignment. To tell the cases apart, an assignment records the last VM write its author had seen: if this
 * node has that write but not the VM, the VM was removed.
 */
import type { ActorId, Dot } from '@joinery/core'
import type { EditOptions } from '@joinery/node'
import type { FieldWrites, Records } from './records.ts'

export interface AssignmentSources {
  readonly vms: Records
  readonly assignments: Records
}

const SEPARATOR = ' '
const cleared: FieldWrites = new Map([
  ['node', undefined],
  ['after', undefined],
])
/** Keeps `after`, which only the removal of the machine clears. */
const ended: FieldWrites = new Map([['node', undefined]])
const unchanged: FieldWrites = new Map()

/** Returns whether this is a known assignment field. Later releases may write others. */
export function isAssignmentField(field: string): boolean {
  return cleared.has(field) || field === 'home'
}

/** @param nodes the node of each machine, or undefined to end its assignment. */
export async function assign(
  { vms, assignments }: AssignmentSources,
  nodes: ReadonlyMap<string, string | undefined>,
  options: EditOptions,
): Promise<void> {
  const writes = new Map<string, FieldWrites>()
  for (const [id, node] of nodes) {
    if (node === undefined) continue
    const [last] = (await vms.writes(id)).get('updatedAt') ?? []
    writes.set(id, new Map(Object.entries({ node, after: last && formatDot(last.dot) })))
  }
  await assignments.edit([...nodes.keys()], (id) => writes.get(id) ?? ended, options)
}

/** Removes the assignments of machines that no longer exist. */
export async function unassign(
  { vms, assignments }: AssignmentSources,
  ids: readonly string[],
  options: EditOptions,
): Promise<void> {
  const assigned = ids.filter((id) => [...cleared.keys()].some((field) => assignments.get(id)?.[field] !== undefined))
  if (assigned.length === 0) return
  // Check again inside the edit: a machine may have been created and assigned in the meantime.
  await assignments.edit(assigned, (id) => (vms.get(id) === undefined ? cleared : unchanged), options)
}

/** Returns the ids of removed VMs that still have an assignment. Skips VMs whose record has not arrived yet. */
export async function staleAssignments(
  { vms, assignments }: AssignmentSources,
  ids: readonly string[],
): Promise<string[]> {
  const stale: string[] = []
  for (const id of ids) {
    const after = assignments.get(id)?.after
    if (vms.get(id) === undefined && typeof after === 'string' && (await vms.hasReceived(id, parseDot(after))))
      stale.push(id)
  }
  return stale
}

function formatDot({ actor, counter }: Dot): string {
  return counter + SEPARATOR + actor
}

/** Parses the output of `formatDot`. Malformed input yields a dot that no document contains. */
function parseDot(text: string): Dot {
  const at = text.indexOf(SEPARATOR)
  return { actor: text.slice(at + 1) as ActorId, counter: Number(text.slice(0, at)) }
}
