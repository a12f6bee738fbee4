/**
 * A field's type is derived from the JSON Schema, so a small edit of the schema can change it unnoticed. The field then
 * reads as empty, although the document still has the value under its former type.
 */
import * as $ from '../kernel/members.ts'
import type { CheckedSpec, Spec } from '../kernel/spec.ts'
import type { JsonSchema } from './keywords.ts'
import { isOtherKind } from './open-types.ts'
import { sources } from './to-schema.ts'

export type Warn = (message: string) => void

/** Extends a field's spec to warn, once, if the field is accessed while it hides a stored value. */
export function checkedField(name: string, spec: Spec, schema: JsonSchema | undefined, warn: Warn): CheckedSpec {
  let hasWarned = false
  const checked: CheckedSpec = {
    ...spec,
    check(record) {
      const stored = hasWarned ? undefined : record[$.find]?.(name)
      if (stored === undefined || stored[$.tag] === spec.tag) return
      if (record[$.find]?.(name, spec.tag)?.isBottom() === false) return
      const value = stored.toJSON()
      if (value === null || isOtherKind(value, spec, schema)) return
      hasWarned = true
      warn(
        `the field ${JSON.stringify(stored.path())} reads as empty, because its value is stored with another type: ` +
          'name that type in "x-joinery", or migrate the document',
      )
    },
  }
  const source = sources.get(spec)
  if (source !== undefined) sources.set(checked, source)
  return checked
}
