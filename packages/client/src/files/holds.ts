/** Files that are set aside for a while, so that others go on. */
import type { Wait } from './attempt.ts'
import { type FileKey, nameOfKey } from './storage.ts'
import type { Transfer } from './transfer.ts'

interface Hold extends Wait {
  readonly document: string
  readonly attempts: number
  isDue: boolean
}

export class Holds {
  readonly #holds = new Map<string, Hold>()
  readonly #transfer: Transfer
  readonly #onDue: () => void
  /** Counts the calls of `release`. */
  releases = 0

  constructor(transfer: Transfer, onDue: () => void) {
    this.#transfer = transfer
    this.#onDue = onDue
  }

  of(file: FileKey): Readonly<Hold> | undefined {
    return this.#holds.get(nameOfKey(file))
  }

  /** @param releases before the attempt. After a later one, the reason may be out of date. */
  set(file: FileKey, { reason, cause }: Wait, releases: number): void {
    const isDue = releases !== this.releases
    const hold = { document: file.document, reason, cause, attempts: (this.of(file)?.attempts ?? 0) + 1, isDue }
    this.#holds.set(nameOfKey(file), hold)
    for (const [name, other] of this.#holds) if (other.cause === cause) this.#holds.set(name, hold)
    void this.#transfer.rest(hold.attempts).then(() => {
      hold.isDue = true
      this.#onDue()
    })
  }

  delete(file: FileKey): void {
    this.#holds.delete(nameOfKey(file))
  }

  keepOnly(names: ReadonlySet<string>): void {
    for (const name of this.#holds.keys()) if (!names.has(name)) this.#holds.delete(name)
  }

  /** Ends the wait of the files of a document; by default of all. */
  release(document?: string): void {
    this.releases += 1
    for (const hold of this.#holds.values()) hold.isDue ||= hold.document === (document ?? hold.document)
    this.#onDue()
  }
}
