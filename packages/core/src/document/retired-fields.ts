/**
 * When a migration changes a field's type, the old field remains for older clients, so the document has two fields of
 * that name. An empty marker change retires the old field, which is then visible only to schemas that declare its type.
 * The marker's actor is named `joinery:migration:~[position,from,to,...path]`.
 */
import { type ActorId, type ReplicaId, replicaOf } from '../causality/actor.ts'
import { isMigrationActor, migrationName, migrationReplica } from '../causality/reserved-actors.ts'
import { takesMore } from '../codec/utf8.ts'
import type { Container, ContainerSite } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Spec } from '../kernel/spec.ts'
import * as tags from '../types/tag-numbers.ts'

/** The maximum length of a migration name. */
export const NAME_BYTES_MAX = 110

interface Retirement {
  /** The index of the migration. A later migration may change the field back to a retired type. */
  readonly position: number
  /** The field's type tags before and after the migration. */
  readonly from: number
  readonly to: number
  /** Field names from the root, without the keys, indices and ids in between. */
  readonly path: readonly string[]
}

/** Returns a marker replica id for each field whose type differs between two schemas. Skips overlong paths. */
export function retirementAuthors(from: Spec, to: Spec, position: number): ReplicaId[] {
  return Array.from(retypedFields(from, to, []), (field) => `~${JSON.stringify([position, ...field])}`)
    .filter((name) => !takesMore(name, NAME_BYTES_MAX))
    .map(migrationReplica)
}

function* retypedFields(from: Spec, to: Spec, path: readonly string[]): Generator<readonly (number | string)[]> {
  if (!from.fields || !to.fields) {
    const before = from.inner?.length === 1 && from.inner[0]
    const after = to.inner?.length === 1 && to.inner[0]
    if (before && after && before.tag === after.tag) yield* retypedFields(before, after, path)
    return
  }
  for (const [name, before] of Object.entries(from.fields)) {
    const after = Object.hasOwn(to.fields, name) ? to.fields[name] : undefined
    if (after?.tag === before.tag) yield* retypedFields(before, after, [...path, name])
    else if (after) yield [before.tag, after.tag, ...path, name]
  }
}

/** Parses the field retirement encoded in an actor's name. Returns undefined for other actors. */
export function retirementBy(actor: ActorId): Retirement | undefined {
  const name = isMigrationActor(actor) ? migrationName(replicaOf(actor)) : ''
  if (!/^~\[\d+,\d+,\d+,"/.test(name)) return undefined
  try {
    const [position, from, to, ...path] = JSON.parse(name.slice(1)) as [number, number, number, ...string[]]
    return { position, from, to, path }
  } catch {
    // Invalid JSON: this is an ordinary migration with an unusual name.
    return undefined
  }
}

/** Makes a document hide retired fields. Called from type tables, so that bundlers can drop it when unused. */
export function hideRetiredFields(site: ContainerSite): void {
  site.isRetired ??= retiredIn(site)
}

function retiredIn(site: ContainerSite): (field: Container) => boolean {
  const { ids } = site.actors
  let marks: (Retirement & { readonly author: number })[] = []
  let count = 0
  let last: ActorId | undefined
  return (field) => {
    if (ids.length !== count || ids.at(-1) !== last) {
      count = ids.length
      last = ids.at(-1)
      marks = ids.flatMap((id, author) => {
        const retirement = retirementBy(id)
        return retirement ? { ...retirement, author } : []
      })
      marks.sort((a, b) => a.position - b.position || site.actors.compare(a.author, b.author))
    }
    let isRetired = false
    for (const { from, to, path, author } of marks) {
      const tag = field[$.tag]
      // Check that the marker was applied: the actor table also lists actors that other changes merely mention.
      if ((tag === from || tag === to) && isAt(field, path) && site.context?.prefix(author)) isRetired = tag !== to
    }
    return isRetired
  }
}

function isAt(field: Container, path: readonly string[]): boolean {
  let left = path.length
  for (let at = field[$.place]; at.parent; at = at.parent[$.place]) {
    if (at.parent[$.tag] !== tags.struct) continue
    left -= 1
    if (at.step !== path[left]) return false
  }
  return left === 0
}
