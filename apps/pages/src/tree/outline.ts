/**
 * The tree of pages, as one person sees it. Each page names the one above it, in its own document: who may edit a page
 * may move it, and who may not read it does not see it.
 */

/** What the list of pages has of each. */
export interface ListedPage {
  readonly id: string
  readonly title: string
  readonly parent?: string | undefined
  readonly order: string
  /** Pages that were deleted together have the same time. */
  readonly deletedAtMs?: number | undefined
}

export interface PageNode extends ListedPage {
  readonly children: readonly PageNode[]
}

export class Outline {
  readonly #pages: ReadonlyMap<string, ListedPage>
  readonly #shown = new Map<string, PageNode>()
  readonly #children = new Map<string | undefined, PageNode[]>()
  readonly #parents = new Map<string, string>()

  constructor(pages: readonly ListedPage[]) {
    this.#pages = new Map(pages.map((page) => [page.id, page]))
    for (const page of [...pages].sort(compare)) if (page.deletedAtMs === undefined) this.#place(page)
  }

  /** Pages at the top, and those below pages that the user does not see. */
  get top(): readonly PageNode[] {
    return this.children(undefined)
  }

  /** All pages, in no order. */
  get pages(): Iterable<PageNode> {
    return this.#shown.values()
  }

  get(id: string): PageNode | undefined {
    return this.#shown.get(id)
  }

  /** The page above another one. */
  parent(id: string): PageNode | undefined {
    const parent = this.#parents.get(id)
    return parent === undefined ? undefined : this.#shown.get(parent)
  }

  children(parent: string | undefined): readonly PageNode[] {
    return this.#children.get(parent) ?? []
  }

  /** The pages below a page, and below those. */
  below(id: string): readonly PageNode[] {
    return this.children(id).flatMap((child) => [child, ...this.below(child.id)])
  }

  /** Deleted pages, without those that were deleted with a page above them. */
  get deleted(): readonly ListedPage[] {
    return [...this.#pages.values()]
      .filter(({ deletedAtMs, parent }) => {
        return deletedAtMs !== undefined && deletedAtMs !== this.#pages.get(parent ?? '')?.deletedAtMs
      })
      .sort((a, b) => (b.deletedAtMs ?? 0) - (a.deletedAtMs ?? 0))
  }

  /** A deleted page, and those that were deleted with it. */
  deletedWith(id: string): readonly ListedPage[] {
    const deletedAtMs = this.#pages.get(id)?.deletedAtMs
    return [...this.#pages.values()].filter(
      (page) => page.deletedAtMs !== undefined && page.deletedAtMs === deletedAtMs,
    )
  }

  #place(page: ListedPage): void {
    const parent = this.#isTopOfLoop(page.id) ? undefined : this.#above(page.id)
    if (parent !== undefined) this.#parents.set(page.id, parent)
    const siblings = this.#children.get(parent) ?? []
    this.#children.set(parent, siblings)
    const children = this.#children.get(page.id) ?? []
    this.#children.set(page.id, children)
    const node = { ...page, children }
    siblings.push(node)
    this.#shown.set(page.id, node)
  }

  /** The nearest page above that was not deleted. */
  #above(id: string): string | undefined {
    const passed = new Set([id])
    for (let page = this.#parentOf(id); page !== undefined && !passed.has(page.id); page = this.#parentOf(page.id)) {
      if (page.deletedAtMs === undefined) return page.id
      passed.add(page.id)
    }
    return undefined
  }

  #parentOf(id: string): ListedPage | undefined {
    return this.#pages.get(this.#pages.get(id)?.parent ?? '')
  }

  /**
   * People who move pages into each other at the same time make a loop. All of them see the same one of these pages at
   * the top.
   */
  #isTopOfLoop(id: string): boolean {
    const passed = new Set<string>()
    let first = id
    for (let page = this.#above(id); page !== id; page = this.#above(page)) {
      if (page === undefined || passed.has(page)) return false
      passed.add(page)
      if (page < first) first = page
    }
    return first === id
  }
}

function compare(a: ListedPage, b: ListedPage): number {
  if (a.order !== b.order) return a.order < b.order ? -1 : 1
  return a.id < b.id ? -1 : 1
}
