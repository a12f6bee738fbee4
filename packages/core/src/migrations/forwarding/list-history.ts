/** Tracks which changes copied and edited a list's elements, to find the edits that the copies are missing. */
import { firstDot, type Ids } from '../../kernel/lists/runs.ts'
import * as $ from '../../kernel/members.ts'
import { pushTo } from '../../lists.ts'
import type { Rga } from '../../types/rga.ts'
import type { Version } from './replay.ts'
import { type CopiedRun, isDropped, isReplaced } from './watch.ts'

/** A log of changes, each identified by its index. */
export interface Log {
  /** The index of the first change whose edits have not yet been forwarded to restored copies. */
  readonly firstNew: number
  isForwarded(change: number): boolean
  pastOf(change: number): Version
}

/** A deleted element with edits that are missing from its copy. */
export interface Missed {
  readonly list: Rga
  readonly element: number
  /** Whether the missing edit is the assignment that created this element. */
  readonly isAssignment?: true
  /**
   * The forwarding phase; later phases build on earlier ones. Phase 0 handles copies whose missing edits include
   * forwarded ones, phase 1 other originals, and phase 2 copies that lost to a concurrent copy.
   */
  readonly turn: 0 | 1 | 2
  /** The log index of the base version. That version lacks the edits; for an assignment, it has the assigned value. */
  readonly after: number
  /** Whether the base version is the causal past of `after`, rather than the log up to `after`. */
  readonly isAuthors: boolean
  /** The log index of the last change with missing edits. Defaults to the end of the log. */
  readonly upTo?: number
}

interface Copy {
  readonly change: number
  readonly isAssignment: boolean
}

export class ListHistory {
  readonly #list: Rga
  readonly #log: Log
  /** Keyed by the id of the copy, in log order. */
  readonly #copies = new Map<number, Copy>()
  readonly #edits = new Map<number, number[]>()
  /** The format of the change that first deleted each element. */
  readonly #deletedIn = new Map<number, number>()
  #droppedEarlier: ReadonlySet<number> = new Set()
  #waitingEarlier: ReadonlySet<number> = new Set()
  /** Maps each edited element to its latest copy before the new changes, or to itself. */
  readonly #recipients = new Map<number, number>()

  constructor(list: Rga, log: Log) {
    this.#list = list
    this.#log = log
  }

  get hasRestorations(): boolean {
    return [...this.#copies.values()].some(({ isAssignment }) => !isAssignment)
  }

  noteEdit(element: number, change: number): void {
    pushTo(this.#edits, element, change)
  }

  noteCopy({ first, count, isAssignment }: CopiedRun, change: number): void {
    for (let i = 0; i < count; i += 1) this.#copies.set(first + i, { change, isAssignment })
  }

  noteDeletion(deleted: readonly Ids[], format: number): void {
    for (const ids of deleted) {
      const first = firstDot(ids)
      for (let id = first; id < first + ids.count; id += 1)
        if (!this.#deletedIn.has(id)) this.#deletedIn.set(id, format)
    }
  }

  /** Saves the outcome of earlier forwarding. Must be called before the first new change is applied. */
  noteEarlier(): void {
    this.#waitingEarlier = new Set(this.waiting())
    this.#droppedEarlier = new Set([...this.#copies.keys()].filter((copy) => isDropped(this.#list, copy)))
    for (const element of this.#edits.keys()) this.#recipients.set(element, this.#list[$.standIn](element))
  }

  /** Returns the edited or assigned elements whose latest copy is deleted. Another undo could restore that copy. */
  waiting(): number[] {
    const list = this.#list
    const lost = [...this.#copies.keys()].filter((copy) => isDropped(list, copy))
    return [...this.#edits.keys(), ...lost].filter(
      (each) => isReplaced(list, each) && list[$.shownNow](each) === undefined,
    )
  }

  missed(): Missed[] {
    const edited = [...this.#edits].filter(([each]) => !this.#isPurged(each) && this.#isRestored(each))
    return [...edited.flatMap(([element, edits]) => this.#missedEdits(element, edits)), ...this.#missedAssignments()]
  }

  /** A purge has its own repair. The deletion of a copy that has lost to another is no purge, in any format. */
  #isPurged(element: number): boolean {
    return this.#deletedIn.get(element) === 2 && !isDropped(this.#list, element)
  }

  /** Returns the assignments that lost to a restoration, keeping the last one for each visible element. */
  #missedAssignments(): Missed[] {
    const list = this.#list
    const last = new Map<number, Missed>()
    for (const [element, { change, isAssignment }] of this.#copies) {
      if (!isAssignment || !this.#isDue(element) || !this.#isRestored(element)) continue
      const after = this.#edits.get(element)?.at(-1) ?? change
      last.set(list[$.standIn](element), { list, element, turn: 2, after, isAuthors: true, isAssignment: true })
    }
    return [...last.values()].filter(
      ({ element, after }) => !this.#droppedEarlier.has(element) || this.#lastForward(element) < after,
    )
  }

  #missedEdits(element: number, edits: readonly number[]): Missed[] {
    if (isDropped(this.#list, element)) return this.#missedOfLoser(element, edits)
    const { firstNew, pastOf, isForwarded } = this.#log
    const copy = this.#copies.get(this.#successorsOf(element)[0] as number) as Copy
    const isUpToDate = copy.change < firstNew && !this.#waitingEarlier.has(element) && !this.#hasLostRecipient(element)
    const after = isUpToDate ? firstNew - 1 : Math.max(copy.change, this.#lastForward(element))
    const isAuthors = !isUpToDate && after === copy.change
    const missing = edits.filter((edit) => (isAuthors ? !pastOf(after)(edit) : edit > after))
    if (missing.length === 0) return []
    return [{ list: this.#list, element, turn: missing.some(isForwarded) ? 0 : 1, after, isAuthors }]
  }

  /**
   * Returns the edits made directly to a copy that lost to a concurrent copy. Edits that were forwarded to it are
   * excluded, because they are forwarded again from the elements in which they were made.
   */
  #missedOfLoser(element: number, edits: readonly number[]): Missed[] {
    const own = this.#copies.get(element)
    const isDue = this.#isDue(element)
    // Skip the individual edits to an assigned value, because the whole value is forwarded.
    if (own === undefined || (isDue && own.isAssignment)) return []
    const forwarded = this.#droppedEarlier.has(element) ? this.#lastForward(element) : -1
    const isBehind = isDue || (!own.isAssignment && this.#hasLostRecipient(element))
    const since = isBehind ? Math.max(own.change, forwarded) : this.#log.firstNew - 1
    const later = edits.filter((edit) => edit > since)
    const bounds = [since, ...later.filter(this.#log.isForwarded)]
    return bounds.flatMap((after, i): Missed[] => {
      const end = bounds[i + 1]
      if (!later.some((edit) => edit > after && edit < (end ?? Number.POSITIVE_INFINITY))) return []
      return [{ list: this.#list, element, turn: 2, after, isAuthors: false, ...(end && { upTo: end - 1 }) }]
    })
  }

  /** Whether a copy lost to a concurrent copy in the new changes, or lost earlier while the winner was deleted. */
  #isDue(element: number): boolean {
    return isDropped(this.#list, element) && (!this.#droppedEarlier.has(element) || this.#waitingEarlier.has(element))
  }

  /** Whether the copy that had received an element's edits lost to a concurrent copy in the new changes. */
  #hasLostRecipient(element: number): boolean {
    const recipient = this.#recipients.get(element)
    return recipient !== undefined && isDropped(this.#list, recipient)
  }

  /** Returns the last change before `firstNew` that forwarded edits to a copy of the element, or -1. */
  #lastForward(element: number): number {
    const { firstNew, isForwarded } = this.#log
    return this.#successorsOf(element)
      .flatMap((copy) => [(this.#copies.get(copy) as Copy).change, ...(this.#edits.get(copy) ?? [])])
      .reduce((last, change) => (change > last && change < firstNew && isForwarded(change) ? change : last), -1)
  }

  /** Whether an element's visible replacement is a restored copy of it, rather than a newly assigned value. */
  #isRestored(element: number): boolean {
    if (!isReplaced(this.#list, element) || this.#list[$.shownNow](element) === undefined) return false
    // Copies made before the log starts map to undefined.
    const copies = this.#successorsOf(element).map((copy) => this.#copies.get(copy))
    const isLostAssignment = isDropped(this.#list, element) && this.#copies.get(element)?.isAssignment
    const isRestoration = (copy: Copy | undefined): boolean => copy?.isAssignment === false
    const isItself = (copy: Copy | undefined) => isLostAssignment && copy && this.#log.isForwarded(copy.change)
    return copies.some(isRestoration) && copies.every((copy) => isRestoration(copy) || isItself(copy))
  }

  /** Returns the successive copies of an element, oldest first. */
  #successorsOf(element: number): number[] {
    const restored = this.#list[$.restored]
    const copies: number[] = []
    for (let at = restored.get(element); at !== undefined; at = restored.get(at)) {
      if (!isDropped(this.#list, at)) copies.push(at)
    }
    return copies
  }
}
