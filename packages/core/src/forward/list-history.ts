/** Which changes of a log have copied and edited the elements of one list, and what the copies lack because of that. */
import * as $ from '../kernel/members.ts'
import { pushTo } from '../lists.ts'
import type { Rga } from '../types/rga.ts'
import type { Version } from './replay.ts'
import { type CopiedRun, isDropped, isReplaced } from './watch.ts'

/** Changes are named by their indices. */
export interface Log {
  /** The first change whose edits were not forwarded yet. */
  readonly firstNew: number
  isForwarded(change: number): boolean
  pastOf(change: number): Version
}

/** A deleted element with edits that its copy lacks. */
export interface Missed {
  readonly list: Rga
  readonly element: number
  /** Whether the element is itself the edit: an assigned value. */
  readonly isAssignment?: true
  /**
   * Edits build on those of an earlier turn. 0: of a copy that has forwarded edits. 1: of an original. 2: of a copy that
   * has lost against another.
   */
  readonly turn: 0 | 1 | 2
  /** The change after which the element is as it was assigned, or has none of the missing edits. */
  readonly after: number
  /** Whether that is so in the view of its author, rather than in the order of the log. */
  readonly isAuthors: boolean
  /** The last change with missing edits, in the order of the log. By default all count. */
  readonly upTo?: number
}

interface Copy {
  readonly change: number
  readonly isAssignment: boolean
}

export class ListHistory {
  readonly #list: Rga
  readonly #log: Log
  /** By the element that is the copy, in the order of the log. */
  readonly #copies = new Map<number, Copy>()
  readonly #edits = new Map<number, number[]>()
  #droppedEarlier: ReadonlySet<number> = new Set()
  #waitingEarlier: ReadonlySet<number> = new Set()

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

  /** Call it before the first new change is applied. */
  noteEarlier(): void {
    this.#waitingEarlier = new Set(this.waiting())
    this.#droppedEarlier = new Set([...this.#copies.keys()].filter((copy) => isDropped(this.#list, copy)))
  }

  /** The edited or assigned elements whose last copy is deleted. Another undo may restore that. */
  waiting(): number[] {
    const list = this.#list
    const lost = [...this.#copies.keys()].filter((copy) => isDropped(list, copy))
    return [...this.#edits.keys(), ...lost].filter(
      (each) => isReplaced(list, each) && list[$.shownNow](each) === undefined,
    )
  }

  missed(): Missed[] {
    const edited = [...this.#edits].filter(([element]) => this.#isRestored(element))
    return [...edited.flatMap(([element, edits]) => this.#missedEdits(element, edits)), ...this.#missedAssignments()]
  }

  /** The assigned elements that have lost against a restoration, the last one for each element that shows. */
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
    const missed = { list: this.#list, element, turn: edits.some(isForwarded) ? 0 : 1 } as const
    const copy = this.#copies.get(this.#successorsOf(element)[0] as number) as Copy
    if (copy.change < firstNew && !this.#waitingEarlier.has(element)) {
      return edits.some((edit) => edit >= firstNew) ? [{ ...missed, after: firstNew - 1, isAuthors: false }] : []
    }
    const after = Math.max(copy.change, this.#lastForward(element))
    return edits.every(pastOf(after)) ? [] : [{ ...missed, after, isAuthors: true }]
  }

  /** Leaves out what was forwarded to a copy before it lost: that comes from the original again. */
  #missedOfLoser(element: number, edits: readonly number[]): Missed[] {
    const own = this.#copies.get(element)
    const isDue = this.#isDue(element)
    // An assigned value is forwarded whole.
    if (own === undefined || (isDue && own.isAssignment)) return []
    const forwarded = this.#droppedEarlier.has(element) ? this.#lastForward(element) : -1
    const since = isDue ? Math.max(own.change, forwarded) : this.#log.firstNew - 1
    const later = edits.filter((edit) => edit > since)
    const bounds = [since, ...later.filter(this.#log.isForwarded)]
    return bounds.flatMap((after, i): Missed[] => {
      const end = bounds[i + 1]
      if (!later.some((edit) => edit > after && edit < (end ?? Number.POSITIVE_INFINITY))) return []
      return [{ list: this.#list, element, turn: 2, after, isAuthors: false, ...(end && { upTo: end - 1 }) }]
    })
  }

  /** Whether a copy has just lost, or did so while the winner was deleted. */
  #isDue(element: number): boolean {
    return isDropped(this.#list, element) && (!this.#droppedEarlier.has(element) || this.#waitingEarlier.has(element))
  }

  /** The last earlier change that has forwarded anything to a successor of an element; -1 if there is none. */
  #lastForward(element: number): number {
    const { firstNew, isForwarded } = this.#log
    return this.#successorsOf(element)
      .flatMap((copy) => [(this.#copies.get(copy) as Copy).change, ...(this.#edits.get(copy) ?? [])])
      .reduce((last, change) => (change > last && change < firstNew && isForwarded(change) ? change : last), -1)
  }

  /** Whether the element that shows in place of this one is its restoration, and not another value. */
  #isRestored(element: number): boolean {
    if (!isReplaced(this.#list, element) || this.#list[$.shownNow](element) === undefined) return false
    // Those from before the log are unknown.
    const copies = this.#successorsOf(element).map((copy) => this.#copies.get(copy))
    const isLostAssignment = isDropped(this.#list, element) && this.#copies.get(element)?.isAssignment
    const isRestoration = (copy: Copy | undefined): boolean => copy?.isAssignment === false
    const isItself = (copy: Copy | undefined) => isLostAssignment && copy && this.#log.isForwarded(copy.change)
    return copies.some(isRestoration) && copies.every((copy) => isRestoration(copy) || isItself(copy))
  }

  /** The copies that have replaced an element one after the other. */
  #successorsOf(element: number): number[] {
    const restored = this.#list[$.restored]
    const copies: number[] = []
    for (let at = restored.get(element); at !== undefined; at = restored.get(at)) {
      if (!isDropped(this.#list, at)) copies.push(at)
    }
    return copies
  }
}
