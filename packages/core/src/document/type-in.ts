import type { Place } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Spec } from '../kernel/spec.ts'

/** Returns the spec that a schema declares for a container, if any. */
export function typeIn(schema: Spec, tag: number, { parent, step }: Place): Spec | undefined {
  if (!parent) return schema
  const around = typeIn(schema, parent[$.tag], parent[$.place])
  if (!around) return undefined
  const { fields, inner = [] } = around
  // JSON fields and untyped maps can hold any type.
  if (!fields && inner.length !== 1) return around
  const spec = fields ? fields[step] : inner[0]
  return spec?.tag === tag ? spec : undefined
}
