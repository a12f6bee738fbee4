/** Notes which old records the migrations of one run have read last before they write a register. */
import type { Struct } from '../containers/struct.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Watch } from './migrated-fields.ts'
import { recordAround } from './sources.ts'
import { addressOf } from './values.ts'

/** The epoch in the ids that a migration makes is known only when it has finished. */
const keyOf = (value: Container): string => addressOf(value).replace(/~[\w-]{16}"/g, '"')

/** What a function has read between two writes. A read without a field is one of the whole struct. */
type Reads = { readonly record: string; readonly struct: Struct; readonly field: Container | undefined }[]

interface Written {
  readonly register: Container
  readonly reads: Reads
}

export class Inputs {
  readonly #written: Written[] = []
  /** Keys are computed on demand, because most conversions need none. */
  #byKey: Map<string, Written[]> | undefined
  readonly #keys = new Map<Reads, readonly string[]>()

  readonly watch: Watch = (before, { migration }) => {
    const { onRead } = before
    let [reads, isUsed] = [[] as Reads, false]
    before.onRead = (struct, field): undefined => {
      onRead?.(struct, field)
      const record = recordAround(struct as Container)
      if (record === undefined) return
      if (isUsed) [reads, isUsed] = [[], false]
      reads.push({ record, struct: struct as Struct, field: field as Container | undefined })
    }
    if (!migration) return
    migration.onWrite = (register) => {
      this.#written.push({ register, reads })
      isUsed = true
    }
  }

  /**
   * Returns the ids of the records that were read for a register, directly or for a value that an earlier migration has
   * written, among the keys of those values.
   */
  of(register: Container): ReadonlySet<string> {
    this.#byKey ??= Map.groupBy(this.#written, (each) => keyOf(each.register))
    const found = new Set([keyOf(register)])
    const visited = new Set<Reads>()
    for (const key of found) {
      for (const { reads } of this.#byKey.get(key) ?? []) {
        if (!visited.has(reads)) for (const each of this.#keysOf(reads)) found.add(each)
        visited.add(reads)
      }
    }
    return found
  }

  #keysOf(reads: Reads): readonly string[] {
    const keys =
      this.#keys.get(reads) ??
      reads.flatMap(({ record, struct, field }) => {
        const values = field ? [field] : struct[$.parts]().map(({ container }) => container)
        return [record, ...values.map(keyOf)]
      })
    this.#keys.set(reads, keys)
    return keys
  }
}
