/** Which changes of a log have copied and edited the elements of one list, and what the copies lack because of that. */
import * as $ from '../kernel/members.ts'
import { pushTo } from '../lists.ts'
import type { Rga } from '../types/rga.ts'
import { type CopiedRun, isDropped, isReplaced } from './watch.ts'

/** Changes are named by their indices. */
export interface Log {
  /** The first change whose edits were not forwarded yet. */
  readonly firstNew: number
  isForwarded(change: number): boolean
  pastOf(change: number): ReadonlySet<number>
}

/** A deleted element with edits that its copy lacks. */
export interface Missed {
  readonly list: Rga
  readonly element: number
  /** Whether the element is itself the edit: an assigned value. */
  readonly isAssignment?: true
  /** Whether it has edits that were forwarded to it. */
  readonly hasForwarded?: boolean
  /**
   * The change whose author saw the element as it was copied, or as it was assigned. Undefined if the copy lacks only
   * what the new changes have written.
   */
  readonly after: number | undefined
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

  /** The edited elements whose last copy is deleted. Another undo may restore that. */
  waiting(): number[] {
    const list = this.#list
    return [...this.#edits.keys()].filter((each) => isReplaced(list, each) && list[$.shownNow](each) === undefined)
  }

  missed(): Missed[] {
    const edited = [...this.#edits].filter(([element]) => this.#isRestored(element))
    return [
      ...edited.flatMap(([element, edits]) => this.#missedEdits(element, edits) ?? []),
      ...this.#missedAssignments(),
    ]
  }

  /** The assigned elements that have just lost against a restoration, the last one for each element that shows. */
  #missedAssignments(): Missed[] {
    const last = new Map<number, Missed>()
    for (const [element, { change, isAssignment }] of this.#copies) {
      if (!isAssignment || !this.#isJustDropped(element) || !this.#isRestored(element)) continue
      const after = this.#edits.get(element)?.at(-1) ?? change
      last.set(this.#list[$.standIn](element), { list: this.#list, element, after, isAssignment: true })
    }
    return [...last.values()]
  }

  #missedEdits(element: number, edits: readonly number[]): Missed | undefined {
    const { firstNew, pastOf, isForwarded } = this.#log
    const missed = { list: this.#list, element, hasForwarded: edits.some(isForwarded) }
    const since = (change: number): Missed | undefined =>
      edits.some((edit) => !pastOf(change).has(edit)) ? { ...missed, after: change } : undefined
    const own = this.#copies.get(element)
    if (own !== undefined && this.#isJustDropped(element)) {
      // An assigned value is forwarded whole. What was forwarded to this copy now comes from the original again.
      return own.isAssignment || missed.hasForwarded ? undefined : since(own.change)
    }
    const successors = this.#successorsOf(element)
    const copy = isDropped(this.#list, element) ? undefined : this.#copies.get(successors[0] as number)
    if (copy !== undefined && (copy.change >= firstNew || this.#waitingEarlier.has(element))) {
      const forwarded = successors.flatMap((each) => this.#edits.get(each) ?? []).filter((edit) => edit < firstNew)
      return since(forwarded.findLast(isForwarded) ?? copy.change)
    }
    return edits.some((edit) => edit >= firstNew) ? { ...missed, after: undefined } : undefined
  }

  #isJustDropped(element: number): boolean {
    return isDropped(this.#list, element) && !this.#droppedEarlier.has(element)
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
