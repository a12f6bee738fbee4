/** Finds the root fields in which a migration would have treated an edit specially. */
import type { Schema } from '../document/schema.ts'
import type { Container, ContainerSite } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Spec } from '../kernel/spec.ts'

/** Gets the document that a migration's function reads and the one that it writes, before it runs. */
export type Watch = (before: ContainerSite, after: ContainerSite) => void

/** Returns the old fields that the migration's function uses, or that the new schema lacks in whole or in part. */
export function migratedFields(from: Schema, to: Schema, run: (watch: Watch) => void): string[] {
  // Undefined stands for a read of the whole root.
  const used = new Set<unknown>()
  const onRead = (record: object, field?: object): undefined => {
    if (!(record as Container)[$.place].parent) used.add((field as Container | undefined)?.[$.place].step)
  }
  run((...sites) => {
    for (const site of sites) site.onRead = onRead
  })
  return Object.keys(from.fields).filter(
    (name) => used.has(name) || used.has(undefined) || !isKept(from.fields[name] as Spec, to.fields[name]),
  )
}

function isKept(old: Spec, present: Spec | undefined): boolean {
  if (old.tag !== present?.tag) return false
  if (old.fields) return Object.entries(old.fields).every(([name, spec]) => isKept(spec, present.fields?.[name]))
  return old === present || (old.inner ?? []).every((spec, i) => isKept(spec, present.inner?.[i]))
}
