/** The child containers of a list, keyed by element dot. */
import { dotActor } from '../../causality/dot.ts'
import * as limits from '../../limits.ts'
import type { Container, Decoder, Encoder } from '../container.ts'
import type { Apply, WriteMethod } from '../contract.ts'
import { dotOrder, readDot, writeDot } from '../dots.ts'
import * as $ from '../members.ts'
import { beginPart, emptyPart, endPart, readPart, skipPart } from '../parts.ts'

/** Decoded child containers, and the functions that merge the received content into them. */
interface Arrived {
  readonly containers: ReadonlyMap<number, Container>
  readonly steps: readonly Apply[]
}

/** An empty map shared by all lists that have no child containers. Never modified. */
const NONE: Map<number, Container> = new Map()
const UNTOUCHED: Set<Container> = new Set()

/** Containers whose latest edits were never encoded, because the same change also deleted their list element. */
export const aheadOfLog: WeakSet<Container> = new WeakSet()

export class ElementContainers {
  #live: Map<number, Container> = NONE
  /** Containers of deleted elements, oldest first. Kept for undo, because concurrent edits may still arrive. */
  #deleted: Map<number, Container> = NONE
  /** Containers to include in the next delta. */
  #touched: Set<Container> = UNTOUCHED

  get size(): number {
    return this.#live.size
  }

  get(dot: number): Container | undefined {
    return this.#live.get(dot)
  }

  /** Returns an element's container, even if the element has been deleted. */
  find(dot: number): Container | undefined {
    return this.#live.get(dot) ?? this.#deleted.get(dot)
  }

  set(dot: number, container: Container): void {
    if (this.#live === NONE) this.#live = new Map()
    this.#live.set(dot, container)
  }

  touch(container: Container): void {
    if (this.#touched === UNTOUCHED) this.#touched = new Set()
    this.#touched.add(container)
  }

  hasTouched(container: Container): boolean {
    return this.#touched.has(container)
  }

  values(): IterableIterator<Container> {
    return this.#live.values()
  }

  isBottom(): boolean {
    return [...this.#live.values()].every((container) => container.isBottom())
  }

  mentions(actor: number): boolean {
    for (const [dot, container] of this.#live) {
      if (!container.isBottom() && (dotActor(dot) === actor || container[$.mentions](actor))) return true
    }
    return false
  }

  /** Clears all containers in place, so that handles stay valid, and drops those matching `isDropped`. */
  clear(isDropped: (dot: number, container: Container) => boolean): void {
    this.#touched.clear()
    for (const [dot, container] of this.#live) {
      container[$.clear]()
      aheadOfLog.delete(container)
      if (isDropped(dot, container)) this.#live.delete(dot)
    }
  }

  /** Drops containers that are no longer list elements. @param keeps whether to keep them for undo. */
  retain(isElement: (dot: number, container: Container) => boolean, keeps: boolean): void {
    for (const [dot, container] of this.#live) {
      if (isElement(dot, container)) continue
      this.#live.delete(dot)
      if (!keeps) continue
      if (this.#deleted === NONE) this.#deleted = new Map()
      this.#deleted.set(dot, container)
      const [oldest] = this.#deleted.keys()
      if (this.#deleted.size > limits.undoStepsMax) this.#deleted.delete(oldest as number)
    }
  }

  forgetDeleted(): void {
    this.#deleted.clear()
  }

  /** Whether any container has changes for the next delta. */
  get isTouched(): boolean {
    return this.#touched.size > 0
  }

  writePending(out: Encoder, isShown: (container: Container) => boolean): void {
    const touched = [...this.#touched].filter(isShown)
    if (touched.length < this.#touched.size) for (const each of this.#touched) if (!isShown(each)) aheadOfLog.add(each)
    this.#touched = UNTOUCHED
    write(out, touched, $.writePending)
  }

  writeState(out: Encoder): void {
    const order = dotOrder(out)
    const filled = [...this.#live.values()].filter((container) => !container.isBottom())
    write(
      out,
      filled.sort((a, b) => order(a[$.place].step as number, b[$.place].step as number)),
      $.writeState,
    )
  }

  /** Decodes `count` child containers. `make` creates each one, or returns undefined for an unknown type. */
  read(input: Decoder, count: number, make: (tag: number, dot: number) => Container | undefined): Arrived {
    const { reader, context } = input
    const containers = new Map<number, Container>()
    const listed = new Set<number>()
    const steps: Apply[] = []
    for (let left = count; left > 0; left -= 1) {
      const dot = readDot(input)
      const tag = reader.byte()
      if (listed.has(dot)) reader.invalid('duplicate id')
      listed.add(dot)
      const known = this.find(dot)
      const container = known?.[$.tag] === tag ? known : make(tag, dot)
      if (!container) {
        skipPart(input)
        continue
      }
      const step = readPart(input, container)
      // An element's type is fixed at creation. Ignore a container of another type instead of rejecting the block,
      // because a block's validity must not depend on the state of this replica.
      if (known && known !== container) continue
      containers.set(dot, container)
      steps.push(step)
    }
    if (context) {
      for (const [dot, container] of this.#live) {
        if (!containers.has(dot)) steps.push(container[$.read](emptyPart(input)))
      }
    }
    return { containers, steps }
  }
}

/** Writes `dot  tag  part` for each container. */
function write(out: Encoder, containers: readonly Container[], as: WriteMethod): void {
  const { writer } = out
  writer.varint(containers.length)
  for (const container of containers) {
    writeDot(out, container[$.place].step as number)
    writer.byte(container[$.tag])
    const body = beginPart(writer)
    container[as](out)
    endPart(writer, body)
  }
}
