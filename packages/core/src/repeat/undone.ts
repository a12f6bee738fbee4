/**
 * Finds the deletions that a later edit of the same history undoes. Repeating the two one by one would replace the
 * content with a copy, and drop what others have added to it.
 */

import type { SchemaDoc } from '../document/doc.ts'
import { addressOf, follow } from '../kernel/addresses.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Patch } from '../kernel/patch.ts'
import type { EditedRange, Target } from '../kernel/repetition.ts'
import * as tags from '../kernel/tags.ts'
import { indexOf } from './elements.ts'
import { idsOf, typingIn } from './typing.ts'

type AnyDoc = Pick<SchemaDoc, 'find'>

/** Tells whether a version of the document shows any part of some deleted content. */
export type Deleted = (doc: AnyDoc) => boolean

/** Returns what an edit has deleted from texts, lists and maps. Trees restore a node as it was, and are omitted. */
export function deletedBy(before: AnyDoc, after: AnyDoc, patches: readonly Patch[]): Deleted[] {
  const paths = patches.flatMap(({ type, path }) =>
    type === 'delete' ? [path] : type === 'unset' ? [path.slice(0, -1)] : [],
  )
  // An edit may shift the indices in its own paths, so they are looked up in both versions.
  const containers = paths.flatMap((path) => [before.find(path), counterpart(before, after.find(path))])
  const typing = typingIn(after, patches, false)
  return [...new Set(containers as (Target | undefined)[])].flatMap((was) => {
    const is = counterpart(after, was)
    const gone = was ? namesIn(was, is && typing?.rangeOf(is)).filter((name) => !shows(is, name)) : []
    return (doc: AnyDoc) => {
      const container = counterpart(doc, was)
      return gone.some((name) => shows(container, name))
    }
  })
}

const counterpart = (doc: AnyDoc, container: Container | undefined): Target | undefined =>
  container && (follow(doc.find([]) as Container, addressOf(container)) as Target | undefined)

/** Returns the keys or ids that the edit may have deleted. A keystroke does not take time for the whole text. */
function namesIn(container: Target, range: EditedRange | undefined): string[] {
  const tag = container[$.tag]
  if (tag === tags.ormap) return container.keys().filter((key) => container[$.find](key)?.[$.tag] !== tags.lww)
  if (tag !== tags.rga && tag !== tags.text) return []
  return range ? idsOf(container, range.from, range.end - range.growth) : container.ids()
}

function shows(container: Target | undefined, name: string): boolean {
  if (container?.[$.tag] === tags.ormap) return container.has(name)
  return container !== undefined && indexOf(container, name) !== undefined
}
