/** Finds the root fields in which a migration would have treated an edit specially. */
import type { Schema } from '../document/schema.ts'
import type { Spec } from '../kernel/spec.ts'

/** Stands between a migration's function and a document's root. */
export type Watch = <T extends object>(root: T) => T

/** Returns the old fields that the migration's function uses, or that the new schema lacks in whole or in part. */
export function migratedFields(from: Schema, to: Schema, run: (watch: Watch) => void): string[] {
  const used = new Set<PropertyKey>()
  const get = (root: object, name: PropertyKey): unknown => {
    used.add(name)
    const member: unknown = Reflect.get(root, name)
    return typeof member === 'function' ? member.bind(root) : member
  }
  run((root) => new Proxy<typeof root>(root, { get }))
  return Object.keys(from.fields).filter(
    (name) => used.has(name) || used.has('toJSON') || !isKept(from.fields[name] as Spec, to.fields[name]),
  )
}

function isKept(old: Spec, present: Spec | undefined): boolean {
  if (old.tag !== present?.tag) return false
  if (old.fields) return Object.entries(old.fields).every(([name, spec]) => isKept(spec, present.fields?.[name]))
  return old === present || (old.inner ?? []).every((spec, i) => isKept(spec, present.inner?.[i]))
}
