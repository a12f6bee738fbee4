/** The signatures of a document's provisional changes. They are stored only if the server is absent or late. */
import type { ChangeRecord } from '@joinery/core'
import type { Store } from '@joinery/sync'
import { randomName } from '../common/host.ts'
import { signaturesPrefix } from '../local/records.ts'
import type { ProvisionalDocument } from '../provisional/types.ts'

export interface Signed {
  readonly ticket: string
  readonly signature: string
}

type Row = readonly [ticket: string, signatures: readonly (readonly [change: string, signature: string])[]]

/** Includes the checksum, because an author can use its dots again. */
const keyOf = ({ header, check }: ChangeRecord): string => `${header.first}@${header.actor}:${check}`

export class Signatures {
  readonly #options: ProvisionalDocument['options']
  readonly #all = new Map<string, Signed>()
  /** By ticket. */
  readonly #unsaved = new Map<string, Map<string, string>>()
  /** The names of the stored rows that this tab has written or read. */
  readonly #rows = new Set<string>()

  constructor(options: ProvisionalDocument['options']) {
    this.#options = options
  }

  get(change: ChangeRecord): Signed | undefined {
    return this.#all.get(keyOf(change))
  }

  add(change: ChangeRecord, signed: Signed): void {
    const { ticket, signature } = signed
    this.#all.set(keyOf(change), signed)
    this.#unsaved.set(ticket, (this.#unsaved.get(ticket) ?? new Map()).set(keyOf(change), signature))
  }

  save(): void {
    for (const [ticket, signatures] of this.#unsaved) {
      const name = this.#prefix + randomName(this.#options.context.randomBytes)
      this.#rows.add(name)
      void this.#use((store) => store.setValue(name, JSON.stringify([ticket, [...signatures]] satisfies Row)))
    }
    this.#unsaved.clear()
  }

  /** Adds what other tabs and earlier pages have stored. */
  load(): Promise<void> {
    return this.#use(async (store) => {
      for (const { name, value } of await store.values(this.#prefix)) {
        if (this.#rows.has(name)) continue
        this.#rows.add(name)
        const [ticket, signatures] = JSON.parse(value) as Row
        for (const [key, signature] of signatures) this.#all.set(key, { ticket, signature })
      }
    })
  }

  clear(): void {
    for (const name of this.#rows) void this.#use((store) => store.setValue(name, undefined))
    for (const each of [this.#rows, this.#all, this.#unsaved]) each.clear()
  }

  get #prefix(): string {
    return signaturesPrefix(this.#options.context.scope, this.#options.id)
  }

  async #use(task: (store: Store) => Promise<void>): Promise<void> {
    try {
      const storage = await this.#options.context.storage()
      if (storage) await task(storage.store)
    } catch {
      // A change without a signature waits for its author. The document's log reports a failing storage.
    }
  }
}
