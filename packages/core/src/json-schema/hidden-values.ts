/**
 * A field's type is derived from the JSON Schema, so a small edit of the schema can change it unnoticed. The field then
 * reads as empty, although the document still has the value under its former type.
 */
import { viewWithDefaults } from '../defaults/record.ts'
import type { StructFields, StructSpec } from '../document/schema.ts'
import * as $ from '../kernel/members.ts'
import type { Spec } from '../kernel/spec.ts'
import type { Struct } from '../types/struct.ts'
import type { JsonSchema } from './keywords.ts'
import { isOtherKind } from './open-types.ts'

export type Warn = (message: string) => void

/** Extends a record's handles to warn, once per field, if a field is accessed while it hides a stored value. */
export function withWarnings(
  record: StructSpec,
  schemaOf: (name: string) => JsonSchema | undefined,
  warn: Warn,
): StructSpec {
  const View = viewWithDefaults(record.fields)
  class CheckedView extends View {}
  for (const [name, spec] of Object.entries(record.fields)) {
    const schema = schemaOf(name)
    let hasWarned = false
    Object.defineProperty(CheckedView.prototype, name, {
      enumerable: true,
      get(this: { readonly [$.parts]: readonly [Struct] }): unknown {
        const [struct] = this[$.parts]
        if (!hasWarned && hidesValue(struct, name, spec, schema)) {
          hasWarned = true
          warn(
            `the field ${JSON.stringify([...struct.path(), name])} reads as empty, because its value is stored ` +
              'with another type: name that type in "x-joinery", or migrate the document',
          )
        }
        return Reflect.get(View.prototype, name, this)
      },
    })
  }
  return { ...record, handle: (struct) => (struct as Struct).view(CheckedView) as StructFields<StructSpec['fields']> }
}

function hidesValue(struct: Struct, name: string, spec: Spec, schema: JsonSchema | undefined): boolean {
  const stored = struct[$.find](name)
  if (stored === undefined || struct[$.find](name, spec.tag)?.isBottom() === false) return false
  const value = stored.toJSON()
  return value !== null && !isOtherKind(value, spec, schema)
}
