import type { Scope } from './scopes.ts'

interface Branch {
  isEnd: boolean
  readonly below: Map<Scope['path'][number], Branch>
}

const branch = (): Branch => ({ isEnd: false, below: new Map() })

/** A set of document paths, stored as a trie because a patch can have too many steps for pairwise comparison. */
export class ScopeSet {
  readonly #root = branch()

  add(scopes: readonly Scope[]): void {
    for (const { path } of scopes) {
      let at = this.#root
      for (const step of path) {
        const next = at.below.get(step) ?? branch()
        at.below.set(step, next)
        at = next
      }
      at.isEnd = true
    }
  }

  /** Whether any of the given scopes contains, or is contained in, a scope in this set. */
  overlaps(scopes: readonly Scope[]): boolean {
    return scopes.some(({ path }) => {
      let at: Branch | undefined = this.#root
      for (const step of path) if (!at?.isEnd) at = at?.below.get(step)
      return at !== undefined
    })
  }
}
