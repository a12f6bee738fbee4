/** Reads virtual machines, joining their own fields with the assigned node and that node's region. */
import { firstWhere } from '@joinery/core/internal'
import { compareIds } from '@joinery/http'
import { vmNumbers, vmTexts } from '../inventory/records.ts'
import type { ClusterLimits } from '../limits.ts'
import { metadataName, tagField, tagName } from '../model/field-keys.ts'
import { tagsOf } from '../model/tags.ts'
import type { Vm, VmFilter, VmPage } from '../model/types.ts'
import type { Records, Row } from './records.ts'
import { metadataOf } from './resources.ts'

export interface VmSources {
  readonly vms: Pick<Records, 'get' | 'ids' | 'naturalIds'>
  readonly assignments: Records
  readonly nodeRecords: Records
}

const vmFields: ReadonlySet<string> = new Set([...vmTexts, ...vmNumbers, 'createdAt', 'updatedAt'])

/** Returns whether this is a known VM field. Unknown fields from later releases are kept but hidden. */
export function isVmField(field: string): boolean {
  return vmFields.has(field) || metadataName(field) !== undefined || tagName(field) !== undefined
}

export function vmOf({ vms, assignments, nodeRecords }: VmSources, id: string): Vm | undefined {
  const row = vms.get(id)
  if (row === undefined) return undefined
  const nodeId = assignments.get(id)?.node as string | undefined
  const region = nodeId === undefined ? undefined : (nodeRecords.get(nodeId)?.region as string | undefined)
  const where = { ...(nodeId !== undefined && { nodeId }), ...(region !== undefined && { region }) }
  const tags = tagsOf(row)
  return { id, ...ownFieldsOf(row), ...where, ...(tags.length > 0 && { tags }), metadata: metadataOf(row) }
}

function ownFieldsOf(row: Row): Partial<Vm> {
  return Object.fromEntries(Object.entries(row).filter(([field]) => vmFields.has(field)))
}

/** Counts the VMs that are assigned to each node. Skips assignments whose VM is missing (see `assignments.ts`). */
export function countByNode(
  { vms, assignments }: Pick<VmSources, 'assignments'> & { readonly vms: Records },
  ids: Iterable<string> = vms.idsIn(vms.documents()),
): Map<string, number> {
  const counts = new Map<string, number>()
  for (const id of ids) {
    const node = assignments.get(id)?.node
    if (typeof node === 'string') counts.set(node, 1 + (counts.get(node) ?? 0))
  }
  return counts
}

/** Returns a page of VMs, sorted by id. Filtering is a linear scan. */
export function listVms(sources: VmSources, filter: VmFilter, limits: ClusterLimits): VmPage {
  const { after, prefix = '', natural = false, limit = limits.pageSizeDefault } = filter
  const ids = natural ? sources.vms.naturalIds() : sources.vms.ids()
  const isBefore = (id: string): boolean => after !== undefined && (natural ? compareIds(id, after) <= 0 : id <= after)
  const found: Vm[] = []
  for (let at = firstWhere(ids.length, (i) => !isBefore(ids[i] as string)); at < ids.length; at += 1) {
    const id = ids[at] as string
    if (!id.startsWith(prefix) || sources.vms.get(id) === undefined || !matches(sources, id, filter)) continue
    if (found.length === limit) return { vms: found, next: (found[limit - 1] as Vm).id }
    found.push(vmOf(sources, id) as Vm)
  }
  return { vms: found }
}

function matches(
  { vms, assignments, nodeRecords }: VmSources,
  id: string,
  { status, node, region, tag }: VmFilter,
): boolean {
  if (status !== undefined && vms.get(id)?.status !== status) return false
  if (tag !== undefined && vms.get(id)?.[tagField(tag)] === undefined) return false
  if (node === undefined && region === undefined) return true
  const at = assignments.get(id)?.node
  if (node !== undefined && at !== node) return false
  return region === undefined || (typeof at === 'string' && nodeRecords.get(at)?.region === region)
}
