/**
 * Names for the parts of a document that selectors read and patches change. Unlike a path, a key names an element of a
 * list or a node of a tree by its id. If two parts happen to have one key, a selector only runs more often.
 */
import type { Container } from '../kernel/container.ts'
import type { Patch, Path } from '../kernel/patch.ts'
import type { ReadTools } from './read-tools.ts'
import type { StoredRecord } from './root-fields.ts'

/** Suffix of a key: anything in the part. */
export const CONTENT = ''
/** Suffix of a key: the part itself is set or removed, or its elements are inserted, deleted or moved. */
export const SHAPE = '/'
/** Suffix of a key: which members a collection has, and the content of those that are not records. */
export const MEMBERS = '//'

/** A container, or a member of it that has no container. */
export type Part = readonly [container: Container, step?: string | number | undefined]

export class Keys {
  readonly #tools: ReadTools

  constructor(tools: ReadTools) {
    this.#tools = tools
  }

  /** The key of a part, followed by those of the parts around it. */
  of(...[container, step]: Part): string[] {
    const { parent, step: own } = this.#tools.placeOf(container)
    const keys = parent === undefined ? [''] : this.of(parent, own)
    return step === undefined ? keys : [`${keys[0]}/${step}`, ...keys]
  }

  /** The part at a path, or the first one on the way that does not exist. */
  partAt(root: object, path: Path, next?: string | number): Part {
    const { findContainer, placeOf, recordOf, tagOf, tags } = this.#tools
    const [struct, spec] = recordOf(root) as StoredRecord
    const found = findContainer(struct, path, spec)
    if (found === undefined) return this.partAt(root, path.slice(0, -1), path.at(-1))
    const { parent } = placeOf(found)
    return next === 'children' && parent !== undefined && tagOf(parent) === tags.tree ? [parent] : [found, next]
  }

  /**
   * The keys of what patches have changed. A later patch may have shifted an index, but then it has changed the shape
   * of the collection, which concerns everybody who has read something in it.
   */
  changed(root: object, patches: readonly Patch[]): Set<string> {
    // The root changes even without patches, as when a deleted node is purged.
    const changed = new Set([CONTENT])
    for (const { path } of patches) {
      const part = this.partAt(root, path)
      const keys = this.of(...part)
      changed.add(keys[0] + SHAPE).add(keys[1] + MEMBERS)
      for (const key of keys) changed.add(key + CONTENT)
      this.#addMisfits(part[0], changed)
    }
    return changed
  }

  /** A collection of records may have elements of other types, which do not report what is read of them. */
  #addMisfits(container: Container, changed: Set<string>): void {
    const { placeOf, tagOf, tags } = this.#tools
    const { parent } = placeOf(container)
    if (parent === undefined) return
    if (tagOf(container) !== tags.struct && tagOf(parent) !== tags.struct) changed.add(this.of(parent)[0] + MEMBERS)
    this.#addMisfits(parent, changed)
  }
}
