/**
 * Shared-edit markers. What undo brings back is a copy, written by the user who undid. Where other users had edited the original, a later
 * undo must not delete the copy with what surrounds it. So the address of such a copy is marked, and with it every container around it.
 */
/** Steps and types that lead from the root to a container, elements of lists by their ids. */
export type Address = readonly (string | number)[]

/** The markers below an address, by the next step. */
interface Marks extends Map<string | number, Marks> {}

/** The markers of a document. */
export class SharedEdits {
  #root: Marks = new Map()
  /** What the change in progress replaced, to be restored when it fails. */
  #replaced: { readonly at: Marks; readonly step: string | number; readonly former: Marks | undefined }[] = []
  /** True while redo runs, which deletes exactly what undo has restored. */
  isRedoing = false
  /** See `UndoOptions`. @internal */
  isProvisional: ((timeMicros: number) => boolean) | undefined
  /** The values of keys that other users have restored: see `map/restorations.ts`. @internal */
  readonly restored: Set<string> = new Set()
  /** True while such a value is being joined. @internal */
  isRestorationArriving = false
  /** Edits that remove totals which two users have restored concurrently. @internal */
  readonly repairs: (() => void)[] = []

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

  clear(): void {
    this.restored.clear()
    this.#root = new Map()
    this.#replaced = []
  }

  /** The marked addresses that have no marker below them, the youngest first. */
  *addresses(): Generator<Address> {
    const waiting: [Address, Marks][] = [...this.#root].map(([step, marks]) => [[step], marks])
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      const [address, marks] = next
      if (marks.size === 0) yield address
      for (const [step, below] of marks) waiting.push([[...address, step], below])
    }
  }

  /** Keeps what the change in progress did. */
  settle(): void {
    if (this.#replaced.length > 0) this.#replaced = []
  }

  /** Undoes what the change in progress did. */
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
  if (next === undefined) at.delete(step)
  else at.set(step, next)
}
