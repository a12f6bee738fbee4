/**
 * The ordered element ids that a client saw. Supports many lookups per request, by index or id, in texts of hundreds
 * of thousands of characters. Ids are read lazily, because most requests touch only a few elements.
 */
import { CoreError } from '@joinery/core'

/** A list or text at a past version, which no longer changes. */
export interface IdSource {
  /** The number of visible elements. */
  readonly length: number
  /** Returns the id of the element at a position. */
  idAt(position: number): string
  /** Returns the position that a stable cursor refers to. */
  resolveCursor(cursor: string): number
}

/** A range of source elements whose ids have not been read yet. */
interface Stretch {
  readonly from: number
  readonly length: number
}

/** A chunk of the id list. A lookup first finds the right chunk, then searches only within it. */
type Part = string[] | Stretch

const PART = 1024

const isRead = (part: Part | undefined): part is string[] => Array.isArray(part)

/** The ordered element ids that a client saw, for lookups by index or id. Ids are read from their source lazily. */
export class IdList {
  readonly #source: IdSource | undefined
  #parts: Part[] = []
  /** Maps each id that was read to the chunk that contains it. Built lazily. */
  #partOf: Map<string, string[]> | undefined
  #length = 0

  constructor(ids: readonly string[] | IdSource) {
    if ('idAt' in ids) {
      this.#source = ids
      this.#length = ids.length
      this.#parts = [{ from: 0, length: ids.length }]
    } else this.insert(0, ids)
  }

  /** The number of ids, including those not read yet. */
  get length(): number {
    return this.#length
  }

  /** Returns the id at an index, or undefined if the index is past the end. */
  at(index: number): string | undefined {
    const { part, from } = this.#find(index)
    const found = this.#parts[part]
    if (found === undefined || isRead(found)) return found?.[index - from]
    return index - from < found.length ? this.#source?.idAt(found.from + index - from) : undefined
  }

  /** The index of an id; undefined when it is not in the list. */
  placeOf(id: string): number | undefined {
    const own = this.#index().get(id)
    const within = own?.indexOf(id) ?? this.#placeInSource(id)
    if (within === undefined) return undefined
    let place = 0
    for (const part of this.#parts) {
      if (part === own) return place + within
      if (own === undefined && !isRead(part) && within >= part.from && within < part.from + part.length) {
        return place + within - part.from
      }
      place += part.length
    }
    return undefined
  }

  /** Returns the index of an id in the source, or undefined if it is unknown or deleted. */
  #placeInSource(id: string): number | undefined {
    const source = this.#source
    if (source === undefined) return undefined
    try {
      const place = source.resolveCursor(`>${id}`)
      return place < source.length && source.idAt(place) === id ? place : undefined
    } catch (error) {
      if (error instanceof CoreError) return undefined
      throw error
    }
  }

  /** Inserts ids before the element at `index`. */
  insert(index: number, ids: readonly string[]): void {
    const { part, from } = this.#behindRead(this.#split(index))
    const before = this.#parts.slice(0, part)
    const around = this.#parts[part]
    const within = isRead(around) ? around : []
    const all = within.slice(0, index - from).concat(ids, within.slice(index - from))
    const made = portions(all)
    this.#parts = before.concat(made, this.#parts.slice(isRead(around) ? part + 1 : part))
    this.#length += ids.length
    if (this.#partOf !== undefined) for (const each of made) for (const id of each) this.#partOf.set(id, each)
  }

  /** Removes `count` ids starting at `index` and returns them. */
  remove(index: number, count: number): string[] {
    const removed: string[] = []
    const most = Math.min(count, this.#length - index)
    while (removed.length < most) {
      const { part, from } = this.#split(index)
      const own = this.#parts[part]
      if (own === undefined) break
      if (isRead(own)) {
        for (const id of own.splice(index - from, most - removed.length)) removed.push(id)
        if (own.length === 0) this.#parts.splice(part, 1)
        continue
      }
      const taken = Math.min(own.length, most - removed.length)
      for (let i = 0; i < taken; i += 1) removed.push(this.#source?.idAt(own.from + i) as string)
      this.#parts.splice(part, 1, ...stretch(own.from + taken, own.length - taken))
    }
    this.#length -= removed.length
    for (const id of removed) this.#partOf?.delete(id)
    return removed
  }

  /** Removes an id from the list, if present. */
  forget(id: string): void {
    const place = this.placeOf(id)
    if (place !== undefined) this.remove(place, 1)
  }

  /** Returns all ids in order. This reads the whole source, which is slow for long texts. */
  toArray(): string[] {
    return this.#parts.flatMap((part) =>
      isRead(part) ? part : Array.from({ length: part.length }, (_, i) => this.#source?.idAt(part.from + i) as string),
    )
  }

  /** Returns the chunk containing `index`, and its start offset. The end of the list maps to the last chunk. */
  #find(index: number): { readonly part: number; readonly from: number } {
    let from = 0
    for (const [i, { length }] of this.#parts.entries()) {
      if (index < from + length || i === this.#parts.length - 1) return { part: i, from }
      from += length
    }
    return { part: 0, from: 0 }
  }

  /** Returns the previous chunk if it is loaded and this one is not, so that consecutive inserts share a chunk. */
  #behindRead({ part, from }: { readonly part: number; readonly from: number }): { part: number; from: number } {
    const before = this.#parts[part - 1]
    return isRead(this.#parts[part]) || !isRead(before)
      ? { part, from }
      : { part: part - 1, from: from - before.length }
  }

  /** Returns the chunk at `index`. An unread chunk is split first, so that the result starts at `index`. */
  #split(index: number): { readonly part: number; readonly from: number } {
    const { part, from } = this.#find(index)
    const found = this.#parts[part]
    if (found === undefined || isRead(found)) return { part, from }
    const before = index - from
    if (before > 0) {
      this.#parts.splice(
        part,
        1,
        ...stretch(found.from, before),
        ...stretch(found.from + before, found.length - before),
      )
      return { part: part + 1, from: index }
    }
    return { part, from }
  }

  #index(): Map<string, string[]> {
    this.#partOf ??= new Map(this.#parts.filter(isRead).flatMap((part) => part.map((id) => [id, part])))
    return this.#partOf
  }
}

function stretch(from: number, length: number): Stretch[] {
  return length === 0 ? [] : [{ from, length }]
}

/** Splits ids into chunks that can double in size before they are split again, to keep searches short. */
function portions(ids: string[]): string[][] {
  if (ids.length <= 2 * PART) return [ids]
  return Array.from({ length: Math.ceil(ids.length / PART) }, (_, i) => ids.slice(i * PART, (i + 1) * PART))
}
