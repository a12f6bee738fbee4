/** Finds the searched fields and paths that a schema does not have. It follows paths as `field-values.ts` does. */
import type { FieldType, FieldTypes } from '@joinery/core/json-schema'

/** @param schemas those that documents with the prefix can have. */
export function warningsOfPaths(schemas: readonly FieldTypes[], prefix: string, names: readonly string[]): string[] {
  return names
    .filter((name) => !schemas.some((types) => Object.hasOwn(types, name) || hasPath(types, name.split('.'))))
    .map((name) => `the search finds nothing in "${name}", which is not in the schema of "${prefix}"`)
}

/** The schema does not describe the inside of a plain value, so any path may lead into one. */
function hasPath(type: FieldType, steps: readonly string[]): boolean {
  const [step, ...rest] = steps
  if (step === undefined) return true
  if (typeof type === 'string') return type !== 'text'
  if (isRecord(type))
    return Object.entries(type).some(([name, field]) => [name, '*'].includes(step) && hasPath(field, rest))
  return type[0] === 'lww' || hasPath(type[1], type[0] === 'ormap' ? rest : steps)
}

const isRecord = (type: Exclude<FieldType, string>): type is FieldTypes => !Array.isArray(type)
