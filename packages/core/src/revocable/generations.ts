/** The extension of a map: the generation of each value that has been removed. */
import type { Decoder, Encoder } from '../kernel/container.ts'
import { emptyPart, hasExtension } from '../kernel/parts.ts'
import { KeyedWrites } from '../kernel/registers/keyed-writes.ts'
import { readWrites, type WritesDelta } from '../kernel/registers/writes-delta.ts'
import type { Site } from '../kernel/site.ts'
import { isRegister } from '../types/registers.ts'
import type { Slot } from '../types/slots.ts'
import { type Generation, generationOf, hidesWrites } from './generation.ts'

type SlotName = Pick<Slot, 'key' | 'tag'>

/** Reads an extension, and tells whether the body alone may show a value that has been purged. */
export function hasTombstones(input: Decoder): boolean {
  while (hasExtension(input)) {
    input.reader.skip(1)
    const { single, block } = readWrites(input)
    if ((block?.values ?? [single?.value]).some(hidesWrites)) return true
  }
  return false
}

export class Generations {
  readonly #site: Site
  /** By the type of the value. */
  readonly #tables = new Map<number, KeyedWrites>()
  /** The types whose table belongs in the next delta. */
  readonly #edited = new Set<number>()

  constructor(site: Site) {
    this.#site = site
  }

  #table(tag: number): KeyedWrites {
    if (!this.#tables.has(tag)) this.#tables.set(tag, new KeyedWrites())
    return this.#tables.get(tag) as KeyedWrites
  }

  get({ key, tag }: SlotName): Generation {
    return generationOf(this.#tables.get(tag)?.live(key) ?? [])
  }

  set({ key, tag }: SlotName, number: number, created: number, erased: number = this.get({ key, tag }).erased): void {
    const table = this.#table(tag)
    table.set(this.#site, key, table.head(key), erased < 0 ? [number, created] : [number, created, erased], undefined)
    this.#edited.add(tag)
  }

  markPurged(name: SlotName, erases?: boolean): void {
    const { number, created } = this.get(name)
    this.set(name, number + (number % 2), created, erases ? created : undefined)
  }

  delete({ key, tag }: SlotName): void {
    this.#table(tag).remove(this.#site, key)
    this.#edited.add(tag)
  }

  /** Lists the values that have a generation. */
  list(onlyKey?: string): SlotName[] {
    return [...this.#tables].flatMap(([tag, table]) =>
      (onlyKey === undefined ? table.keys() : [onlyKey]).flatMap((key) => (table.has(key) ? { key, tag } : [])),
    )
  }

  isBottom(): boolean {
    return [...this.#tables.values()].every((table) => table.isBottom(this.#site))
  }

  mentions(actor: number): boolean {
    return [...this.#tables.values()].some((table) => table.mentions(this.#site, actor))
  }

  writePending(out: Encoder): void {
    for (const tag of this.#edited) {
      out.writer.byte(tag)
      this.#table(tag).writePending(out)
      this.#edited.delete(tag)
    }
  }

  writeState(out: Encoder): void {
    for (const [tag, table] of [...this.#tables].sort(([a], [b]) => a - b)) {
      if (table.isBottom(this.#site)) continue
      out.writer.byte(tag)
      table.writeState(out)
    }
  }

  /** Validates a map's extension. The returned function merges it, and returns the values that it concerns. */
  read(input: Decoder): () => SlotName[] {
    const deltas = new Map<number, WritesDelta>()
    while (hasExtension(input)) {
      const tag = input.reader.byte()
      if (deltas.has(tag) || isRegister(tag)) input.reader.invalid('unexpected type')
      deltas.set(tag, readWrites(input))
    }
    for (const tag of input.context ? this.#tables.keys() : []) {
      if (!deltas.has(tag)) deltas.set(tag, readWrites(emptyPart(input)))
    }
    return () =>
      [...deltas].flatMap(([tag, delta]) => {
        const table = this.#table(tag)
        const changed = new Set<string>()
        table.join(input, delta, (key) => changed.add(key))
        return [...changed].map((key) => ({ key, tag }))
      })
  }
}
