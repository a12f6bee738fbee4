/** Files that are set aside for a while, so that others go on. */
import type { Wait } from './attempt.ts'
import { type FileKey, nameOfKey } from './storage.ts'
import type { Transfer } from './transfer.ts'

/** Without a reason, the attempt has failed. */
interface Hold extends Partial<Wait> {
  readonly document: string
  readonly attempts: number
  isDue: boolean
}

export class Holds {
  /** In the order of their last attempts. */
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

  /** The file to send next: the first that is not set aside, or else the due one that has waited longest. */
  next<File extends FileKey>(files: readonly File[]): File | undefined {
    const free = files.find((file) => this.of(file) === undefined)
    if (free !== undefined) return free
    const byName = new Map(files.map((file) => [nameOfKey(file), file]))
    for (const [name, { isDue }] of this.#holds) if (isDue && byName.has(name)) return byName.get(name)
    return undefined
  }

  /**
   * @param wait undefined after a failed attempt.
   * @param releases before the attempt. After a later one, the reason may be out of date.
   */
  set(file: FileKey, wait: Wait | undefined, releases: number): void {
    const isDue = releases !== this.releases
    const hold = { document: file.document, ...wait, attempts: (this.of(file)?.attempts ?? 0) + 1, isDue }
    this.delete(file)
    this.#holds.set(nameOfKey(file), hold)
    for (const [name, other] of this.#holds) if (wait && other.cause === wait.cause) this.#holds.set(name, hold)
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
