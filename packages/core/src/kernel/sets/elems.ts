/** The state of a grow-only set: all elements by key, and the pending elements for the next delta. */
import { type JsonValue, readJson, writeJson } from '../../codec/json.ts'
import { compareKeys, type ValueKey } from '../../codec/value-key.ts'
import type { Decoder, Encoder } from '../codec.ts'

export class Elems<T extends JsonValue> {
  readonly #byKey = new Map<ValueKey, T>()
  readonly #pending = new Map<ValueKey, T>()

  get size(): number {
    return this.#byKey.size
  }

  has(key: ValueKey): boolean {
    return this.#byKey.has(key)
  }

  isPending(key: ValueKey): boolean {
    return this.#pending.has(key)
  }

  /** Returns the elements in the order in which this replica received them. */
  values(): IterableIterator<T> {
    return this.#byKey.values()
  }

  /** The elements in canonical order. */
  sorted(): T[] {
    return [...this.#byKey].sort(([a], [b]) => compareKeys(a, b)).map(([, elem]) => elem)
  }

  /** Adds an element. If `local` is true, also queues it for the next delta. */
  add(key: ValueKey, elem: T, local: boolean): void {
    this.#byKey.set(key, elem)
    if (local) this.#pending.set(key, elem)
  }

  delete(key: ValueKey): boolean {
    this.#pending.delete(key)
    return this.#byKey.delete(key)
  }

  writePending(out: Encoder): void {
    write(out, [...this.#pending.values()])
    this.#pending.clear()
  }

  writeState(out: Encoder): void {
    write(out, this.sorted())
  }
}

function write(out: Encoder, elems: readonly JsonValue[]): void {
  out.writer.varint(elems.length)
  for (const elem of elems) writeJson(out.writer, elem)
}

export function readElems<T extends JsonValue>(input: Decoder): T[] {
  const elems: T[] = []
  for (let count = input.reader.count(); count > 0; count -= 1) elems.push(readJson(input.reader) as T)
  return elems
}
