/** Notes which old records the migrations of one run have read last before they write a register. */
import type { Struct } from '../containers/struct.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import type { Watch } from './migrated-fields.ts'
import { recordAround } from './sources.ts'
import { addressOf } from './values.ts'

/** The epoch in the ids that a migration makes is known only when it has finished. */
const keyOf = (value: Container): string => addressOf(value).replace(/~[\w-]{16}"/g, '"')

export class Inputs {
  /** For each register, the ids of the records that were read, and the keys of their values. */
  readonly #reads = new Map<string, ReadonlySet<string>>()

  readonly watch: Watch = (before, { migration }) => {
    const { onRead } = before
    let [reads, isUsed] = [new Set<string>(), false]
    before.onRead = (struct, field): undefined => {
      onRead?.(struct, field)
      const record = recordAround(struct as Container)
      if (record === undefined) return
      if (isUsed) [reads, isUsed] = [new Set(), false]
      const values = field ? [field as Container] : (struct as Struct)[$.parts]().map(({ container }) => container)
      for (const each of [record, ...values.map(keyOf)]) reads.add(each)
    }
    if (!migration) return
    migration.onWrite = (register) => {
      const key = keyOf(register)
      this.#reads.set(key, this.#reads.get(key)?.union(reads) ?? reads)
      isUsed = true
    }
  }

  /** Whether a record was read for a register, directly or for a value that an earlier migration has written. */
  of(register: Container): (record: string) => boolean {
    const found = new Set([keyOf(register)])
    for (const key of found) for (const each of this.#reads.get(key) ?? []) found.add(each)
    return (record) => found.has(record)
  }
}
