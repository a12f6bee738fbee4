/** Merges wrappers: the lists, quotes and tables around blocks. Wrappers that were not rendered are preserved. */
import type { Wrapper } from '@joinery/core'
import { mergeHead } from './attributes.ts'
import { type FlatText, type Line, NONE } from './flat-text.ts'
import { replacedParts } from './replaced-cells.ts'
import type { Versions } from './versions.ts'

type Path = readonly Wrapper[]

export class Wrappers {
  /** Maps the `ref` of each wrapper in `sent` to its counterpart in `shown`. */
  readonly #shown: Map<unknown, Wrapper>
  /**
   * Stored wrappers with the request's changes, keyed by their `ref` in `sent` and, if changed, their stored `ref`.
   * A new table, row or cell maps to a copy of the wrapper that it replaces.
   */
  readonly #merged = new Map<unknown, Wrapper>()
  /** The ids of the stored wrappers that were rendered for the client. */
  readonly #visible: Set<unknown>
  /** Maps the `ref` of each stored wrapper to its path from the root. */
  readonly #paths = new Map<unknown, Path>()
  /** The `ref` that each wrapper has under each of its parents, keyed by wrapper and then by parent. */
  readonly #places = new Map<unknown, Map<unknown, unknown>>()

  constructor(versions: Versions) {
    const { base, shown, sent, current } = versions
    for (const { block } of [...base.lines, ...current.lines]) {
      for (const [depth, { ref }] of block.inside.entries()) this.#paths.set(ref, block.inside.slice(0, depth + 1))
    }
    const stored = matchWrappers(shown, base, (unit) => versions.shownInBase(unit))
    this.#shown = matchWrappers(sent, shown, (unit) => versions.sentInShown(unit))
    this.#visible = new Set(Array.from(stored.values(), ({ ref }) => ref))
    for (const wrapper of sent.lines.flatMap(({ block }) => block.inside)) {
      const was = this.#shown.get(wrapper.ref)
      const now = this.#paths.get(stored.get(was?.ref)?.ref)?.at(-1)
      if (was === undefined || now === undefined || this.#merged.has(wrapper.ref)) continue
      const merged = mergeHead(was, wrapper, now)
      this.#merged.set(wrapper.ref, merged)
      if (merged !== now) this.#merged.set(now.ref, merged)
    }
    for (const [was, part] of replacedParts(shown, sent, this.#shown)) {
      const now = this.#paths.get(stored.get(was.ref)?.ref)?.at(-1)
      if (now !== undefined) this.#merged.set(part.ref, { ...mergeHead(was, part, now), ref: part.ref })
    }
  }

  /** Applies the request's wrapper changes to an unmoved block's path. Returns `current` if there are none. */
  kept(current: Path): Path {
    return current.some(({ ref }) => this.#merged.has(ref)) ? this.stored(current) : current
  }

  /** Returns the merged wrappers of a stored block that was rendered for the client. */
  edited(shown: Path, sent: Path, current: Path): Path {
    const isSame =
      sent.length === shown.length && sent.every(({ ref }, i) => this.#shown.get(ref)?.ref === shown[i]?.ref)
    return isSame ? this.kept(current) : this.#withHidden(this.stored(sent), [current])
  }

  /** Returns the wrappers for a new block, given the paths of its two neighbors. */
  added(sent: Path, before: Path, after: Path): Path {
    const shared = before.filter(({ ref }, depth) => ref === after[depth]?.ref)
    return this.#withHidden(this.stored(sent), [shared])
  }

  /**
   * Ensures that each wrapper has one parent, by copying it if concurrent edits left it under a second one. Returns
   * `path` itself if no copy is needed. Must be called for all blocks in order.
   */
  placed(path: Path): Path {
    let parent: unknown
    const placed = path.map((wrapper) => {
      const copies = this.#places.get(wrapper.ref) ?? new Map([[parent, wrapper.ref]])
      this.#places.set(wrapper.ref, copies)
      const ref = copies.get(parent) ?? {}
      copies.set(parent, ref)
      parent = ref
      return ref === wrapper.ref ? wrapper : { ...wrapper, ref }
    })
    return placed.every((wrapper, depth) => wrapper === path[depth]) ? path : placed
  }

  /** Replaces each wrapper in a path with its merged stored counterpart, if it has one. */
  stored(path: Path): Path {
    return path.map((wrapper) => this.#merged.get(wrapper.ref) ?? wrapper)
  }

  /** Adds the wrappers that were omitted by rendering, taken from the best-matching stored path. */
  #withHidden(path: Path, models: readonly Path[]): Path {
    const known = path.flatMap(({ ref }) => (this.#paths.has(ref) ? [this.#paths.get(ref) as Path] : []))
    return [...models, ...known]
      .map((model) => this.#along(model, path))
      .reduce((longest, each) => (each.length > longest.length ? each : longest))
  }

  #along(model: Path, path: Path): Path {
    const found: Wrapper[] = []
    let depth = 0
    for (const wrapper of model) {
      if (wrapper.ref === path[depth]?.ref) found.push(path[depth++] as Wrapper)
      else if (this.#paths.has(wrapper.ref) && !this.#visible.has(wrapper.ref)) found.push(wrapper)
      else break
    }
    return [...found, ...path.slice(depth)]
  }
}

/** Maps each wrapper of a later text to its counterpart in an earlier one, using the blocks they share. */
function matchWrappers(later: FlatText, earlier: FlatText, originOf: (unit: number) => number): Map<unknown, Wrapper> {
  const matched = new Map<unknown, Wrapper>()
  const taken = new Set<unknown>()
  const pairs = later.lines.flatMap(({ block, start }: Line) => {
    const origin = originOf(start)
    return origin === NONE ? [] : [[block.inside, earlier.lineAt(origin).block.inside] as const]
  })
  const take = ({ ref }: Wrapper, former: Wrapper | undefined): void => {
    if (former === undefined || matched.has(ref) || taken.has(former.ref)) return
    matched.set(ref, former)
    taken.add(former.ref)
  }
  for (const [path, former] of pairs) {
    if (path.length === former.length) for (const [depth, wrapper] of path.entries()) take(wrapper, former[depth])
  }
  for (const [path, former] of pairs) {
    for (const wrapper of path) {
      take(
        wrapper,
        former.find(({ type, ref }) => type === wrapper.type && !taken.has(ref)),
      )
    }
  }
  return matched
}
