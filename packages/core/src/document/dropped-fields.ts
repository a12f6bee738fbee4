/**
 * A field stays stored when a schema drops it, and `toJSON` includes undeclared fields. So that such data can fill a
 * new record, migrations do not see these fields, and later writes skip them.
 */
import type { Container, ContainerSite } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { droppedFields, extensibleFields, type Spec } from '../kernel/spec.ts'
import { typeIn } from './type-in.ts'

/** Makes the new records of `to` skip the fields that this migration or an earlier one has dropped. */
export function noteDroppedFields(from: Spec, to: Spec): void {
  if (from.tag !== to.tag) return
  const { fields: old, inner: [element, another] = [] } = from
  const { fields, inner: [successor] = [] } = to
  if (!old || !fields) {
    if (element && successor && !another) noteDroppedFields(element, successor)
    return
  }
  const names = [from, to].flatMap((spec) => [...(droppedFields.get(spec.fields as object) ?? [])])
  for (const [name, spec] of Object.entries(old)) {
    if (Object.hasOwn(fields, name)) noteDroppedFields(spec, fields[name] as Spec)
    else names.push(name)
  }
  if (!extensibleFields.has(fields))
    droppedFields.set(fields, new Set(names.filter((name) => !Object.hasOwn(fields, name))))
}

/** Makes a migration's copy of a document hide the fields that neither its schema nor the old one has. */
export function hideUndeclaredFields(site: ContainerSite, schema: Spec, from: Spec): void {
  const { isRetired } = site
  site.isRetired = (field) =>
    (lacks(schema, field) && !typeIn(from, field[$.tag], field[$.place])) || isRetired?.(field) === true
}

function lacks(schema: Spec, field: Container): boolean {
  const { parent, step } = field[$.place]
  const fields = parent && typeIn(schema, parent[$.tag], parent[$.place])?.fields
  return fields !== undefined && !extensibleFields.has(fields) && !Object.hasOwn(fields, step)
}
