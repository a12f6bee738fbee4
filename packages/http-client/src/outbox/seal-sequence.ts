/**
 * Converts list and text operations to wire form. Server-assigned ids are sent unchanged. An element inserted earlier
 * in the same request has no id yet, so it is addressed by its position in the document at `since` plus the preceding
 * operations. If that position is unknown, the request ends before the operation, and the response supplies the id.
 */
import type { JsonValue } from '@joinery/core'
import type { Operation } from '@joinery/sync'
import type { ClientLimits } from '../limits.ts'
import { unpackIds } from '../view/packed-ids.ts'
import { insertedUnits, isRef, refOf, type SequenceType } from '../view/sequence.ts'
import { type Batch, takeOperations, type WireOps } from './batch.ts'
import type { Created, DocumentRecord } from './records.ts'

/** Builds a request. Returns undefined if the first operation refers to an element that was never inserted. */
export function sequenceRequest(
  type: SequenceType,
  batch: Batch,
  record: DocumentRecord | undefined,
  limits: ClientLimits,
): WireOps | undefined {
  const draft = new Draft(type, idsAt(batch, record))
  const upTo = takeOperations(batch, limits, draft.ops, (op, uid) => draft.add(op, uid))
  return upTo === undefined ? undefined : draft.finish(upTo)
}

/**
 * Returns the document's element ids at `since`, or undefined if they are unknown. A document that was never fetched is
 * treated as empty, because all elements that this client inserts then go at the start of the document.
 */
function idsAt({ since }: Batch, record: DocumentRecord | undefined): string[] | undefined {
  if (since.version === 0) return !record ? [] : undefined
  const isSame = record?.base.version === since.version && record.base.storeId === since.storeId
  return isSame && record.ids ? unpackIds(record.ids) : undefined
}

class Draft {
  readonly ops: Operation[] = []
  readonly #type: SequenceType
  /** The element ids as the server will see them. Undefined once a position could not be determined. */
  #ids: string[] | undefined
  readonly #created = new Map<string, JsonValue>()
  /** Whether this request may delete its own insertions, because it deletes by index while the ids are unknown. */
  #isVague = false
  /** The last element of the previous insertion. An insertion right after it is merged into that operation. */
  #end: string | undefined

  constructor(type: SequenceType, ids: string[] | undefined) {
    this.#type = type
    this.#ids = ids
  }

  finish(upTo: number): WireOps {
    const created: Created[] = [...this.#created].map(([ref, value]) => ({ ref, value }))
    return { ops: this.ops, upTo, ...(this.#isVague ? {} : { created }) }
  }

  /** Adds an operation. Returns false if it must wait for the response to the preceding ones. */
  add(op: Operation, uid: number): boolean {
    return op.type === 'insert' ? this.#insert(op, uid) : this.#delete(op)
  }

  #insert(op: Operation, uid: number): boolean {
    const after = op.after as string | null | undefined
    const units = insertedUnits(this.#type, op)
    if (typeof after === 'string' && isRef(after)) {
      if (after === this.#end) this.#extend(op)
      else {
        const at = this.#created.has(after) ? (this.#ids?.indexOf(after) ?? -1) : -1
        if (at < 0) return false
        const { after: _, ...rest } = op
        this.ops.push({ ...rest, index: at + 1 })
      }
    } else this.ops.push(op)
    this.#place(op, uid, units)
    return true
  }

  /** Merges an insertion into the previous one, so that continuous typing becomes a single operation. */
  #extend(op: Operation): void {
    const last = this.ops.pop() as Operation
    const joined: Operation =
      this.#type === 'text'
        ? { text: `${last.text as string}${op.text as string}` }
        : { values: [...(last.values as JsonValue[]), ...(op.values as JsonValue[])] }
    this.ops.push({ ...last, ...joined })
  }

  #place(op: Operation, uid: number, units: readonly JsonValue[]): void {
    const refs = units.map((_, index) => refOf(uid, index))
    for (const [index, ref] of refs.entries()) this.#created.set(ref, units[index] as JsonValue)
    if (refs.length > 0) this.#end = refs.at(-1)
    if (!this.#ids) return
    const after = op.after as string | null | undefined
    const at = after === undefined ? (op.index as number) : after === null ? 0 : this.#ids.indexOf(after) + 1
    const isKnown = after === undefined ? at <= this.#ids.length : after === null || at > 0
    if (isKnown) this.#ids = [...this.#ids.slice(0, at), ...refs, ...this.#ids.slice(at)]
    else this.#ids = undefined
  }

  #delete(op: Operation): boolean {
    this.#end = undefined
    if (op.ids === undefined) {
      this.ops.push(op)
      const removed = this.#ids?.splice(op.index as number, (op.count as number | undefined) ?? 1)
      if (!removed) this.#isVague = true
      for (const id of removed ?? []) this.#created.delete(id)
      return true
    }
    const all = op.ids as readonly string[]
    const own = all.filter(isRef)
    if (own.some((ref) => !this.#created.has(ref) || (this.#ids?.indexOf(ref) ?? -1) < 0)) return false
    const others = all.filter((id) => !isRef(id))
    if (others.length > 0 || all.length === 0) {
      this.ops.push({ ...op, ids: others })
      const gone = new Set(others)
      this.#ids = this.#ids?.filter((id) => !gone.has(id))
    }
    for (const ref of own) this.#deleteOwn(ref)
    return true
  }

  #deleteOwn(ref: string): void {
    const index = (this.#ids as string[]).indexOf(ref)
    this.#ids?.splice(index, 1)
    this.#created.delete(ref)
    const last = this.ops.at(-1)
    // Merge left-to-right deletions of adjacent elements into one operation.
    if (last?.type === 'delete' && last.index === index && last.ids === undefined) {
      this.ops[this.ops.length - 1] = { ...last, count: ((last.count as number | undefined) ?? 1) + 1 }
    } else this.ops.push({ type: 'delete', index, count: 1 })
  }
}
