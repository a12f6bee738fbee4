/**
 * Marks content that other users have edited. Undo restores content as a copy authored by the undoing user. If others
 * had edited the original, a later undo must not delete that copy or its ancestors, so their addresses are marked.
 */
/** The path from the root to a container, as alternating keys and type tags. List elements are given by id. */
export type Address = readonly (string | number)[]

/** What the types need of an undo manager. */
export interface UndoState {
  /** True during a redo. Redo ignores the markers, because it deletes exactly what undo has restored. */
  isRedoing: boolean
  /** See `UndoOptions`. */
  readonly isProvisional: ((timeMicros: number) => boolean) | undefined
  /** Ids of the map values that other users have restored: see `map/restorations.ts`. */
  restored: Set<string>
  /** The marked addresses that were stored with the steps. They count until `marks` is created from them. */
  stored: readonly Address[]
  /** Created on first use, which a document of texts never makes. */
  marks: SharedEdits | undefined
}

/** A trie of marked addresses. */
interface Marks extends Map<string | number, Marks> {}

/** The addresses in a document that undo must not delete, because other users have edited their content. */
export class SharedEdits {
  #root: Marks = new Map()
  /** The trie entries that the current change replaced, kept for rollback. */
  #replaced: { readonly at: Marks; readonly step: string | number; readonly former: Marks | undefined }[] = []

  constructor(addresses: readonly Address[]) {
    for (const address of addresses) this.add(address)
    this.settle()
  }

  get isEmpty(): boolean {
    return this.#root.size === 0
  }

  has(address: Address): boolean {
    let at: Marks | undefined = this.#root
    for (const step of address) at = at?.get(step)
    return at !== undefined
  }

  add(address: Address): void {
    let at = this.#root
    for (const step of address) {
      const next: Marks = at.get(step) ?? new Map()
      if (!at.has(step)) this.#replace(at, step, next)
      at = next
    }
  }

  /** Removes the marker of an address and all markers below it. */
  delete(address: Address): void {
    let at: Marks | undefined = this.#root
    for (const step of address.slice(0, -1)) at = at?.get(step)
    const last = address.at(-1)
    if (last !== undefined && at?.has(last)) this.#replace(at, last, undefined)
  }

  /** Yields the marked addresses that have no marked descendants, newest first. */
  *addresses(): Generator<Address> {
    const waiting: [Address, Marks][] = [...this.#root].map(([step, marks]) => [[step], marks])
    for (let next = waiting.pop(); next; next = waiting.pop()) {
      const [address, marks] = next
      if (marks.size === 0) yield address
      for (const [step, below] of marks) waiting.push([[...address, step], below])
    }
  }

  /** Commits the marker updates of the current change. */
  settle(): void {
    if (this.#replaced.length > 0) this.#replaced = []
  }

  /** Rolls back the marker updates of the current change. */
  abandon(): void {
    for (const { at, step, former } of this.#replaced.reverse()) set(at, step, former)
    this.#replaced = []
  }

  #replace(at: Marks, step: string | number, next: Marks | undefined): void {
    this.#replaced.push({ at, step, former: at.get(step) })
    set(at, step, next)
  }
}

function set(at: Marks, step: string | number, next: Marks | undefined): void {
  if (!next) at.delete(step)
  else at.set(step, next)
}
