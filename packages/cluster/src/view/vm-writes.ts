/** Writes to virtual machines, whose fields and assignments are in different documents. */
import type { JsonValue } from '@joinery/core'
import type { EditOptions } from '@joinery/node'
import type { VmWrite } from '../model/checks.ts'
import { tagName } from '../model/field-keys.ts'
import { replaceTags } from '../model/tags.ts'
import { requireFound } from '../require-found.ts'
import { type AssignmentSources, staleAssignments, unassign } from './assignments.ts'
import type { FieldWrites, Row } from './records.ts'

export async function writeVms(
  sources: AssignmentSources,
  vms: ReadonlyMap<string, VmWrite>,
  nowMs: number,
  options: EditOptions,
): Promise<void> {
  const ids = [...vms.keys()]
  await unassign(sources, await staleAssignments(sources, ids), options)
  const now = new Date(nowMs).toISOString()
  const write = (id: string, row: Row | undefined): FieldWrites => {
    const { fields: given, tags } = vms.get(id) as VmWrite
    const fields = new Map<string, JsonValue | undefined>(tags ? [...given, ...replaceTags(row, tags)] : given)
    if (onlyRemovesTags(row, fields)) return fields
    if (row?.createdAt === undefined && !fields.has('createdAt')) fields.set('createdAt', now)
    return fields.set('updatedAt', now)
  }
  await sources.vms.edit(ids, write, options)
}

/** Returns an edit that applies `write` to a VM and updates its time. It throws `CLUSTER_VM_UNKNOWN`. */
export function ofExistingVm(
  nowMs: number,
  write: (row: Row) => FieldWrites,
): (id: string, row: Row | undefined) => FieldWrites {
  return (id, row) => {
    const fields = new Map(write(requireFound('vm', id, row)))
    return onlyRemovesTags(row, fields) ? fields : fields.set('updatedAt', new Date(nowMs).toISOString())
  }
}

/**
 * Such a write sets no time, which would outlive a concurrent removal of the VM. A write without any effect still sets
 * it: it may be a retry, and needs a change whose storage or replication it can wait for.
 */
function onlyRemovesTags(row: Row | undefined, fields: ReadonlyMap<string, JsonValue | undefined>): boolean {
  const writes = [...fields]
  return (
    writes.every(([field, value]) => value === undefined && tagName(field) !== undefined) &&
    writes.some(([field]) => row?.[field] !== undefined)
  )
}

/** Removes VMs and then their assignments. In this order, a VM that cannot be removed stays assigned. */
export async function deleteVms(
  sources: AssignmentSources,
  ids: readonly string[],
  options: EditOptions,
): Promise<void> {
  try {
    await sources.vms.remove(ids, options)
  } catch (error) {
    // The VM may be removed locally even if no peer confirmed. Unassign it, or a new VM could inherit its node.
    await unassign(sources, ids, {})
    throw error
  }
  await unassign(sources, ids, options)
}
