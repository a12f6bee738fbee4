/** Tracks postponed uploads, so that they do not block the others. */
import type { Wait } from './attempt.ts'
import { type FileKey, nameOfKey } from './storage.ts'
import type { Transfer } from './transfer.ts'

/** A postponed upload. `reason` is absent if the attempt simply failed. */
interface Hold extends Partial<Wait> {
  readonly document: string
  readonly attempts: number
  isDue: boolean
}

export class Holds {
  /** Postponed uploads by file key, ordered by the time of their last attempt. */
  readonly #holds = new Map<string, Hold>()
  readonly #transfer: Transfer
  readonly #onDue: () => void
  /** The number of times that `release` has been called. */
  releases = 0

  constructor(transfer: Transfer, onDue: () => void) {
    this.#transfer = transfer
    this.#onDue = onDue
  }

  of(file: FileKey): Readonly<Hold> | undefined {
    return this.#holds.get(nameOfKey(file))
  }

  /** Picks the next file to upload: the first that is not postponed, or else the longest-waiting one that is due. */
  next<File extends FileKey>(files: readonly File[]): File | undefined {
    const free = files.find((file) => this.of(file) === undefined)
    if (free !== undefined) return free
    const byName = new Map(files.map((file) => [nameOfKey(file), file]))
    for (const [name, { isDue }] of this.#holds) if (isDue && byName.has(name)) return byName.get(name)
    return undefined
  }

  /**
   * @param wait undefined after a failed attempt.
   * @param releases the value of `this.releases` before the attempt. If it has changed, the file is due immediately.
   */
  set(file: FileKey, wait: Wait | undefined, releases: number): void {
    const isDue = releases !== this.releases
    const hold = { document: file.document, ...wait, attempts: (this.of(file)?.attempts ?? 0) + 1, isDue }
    this.delete(file)
    this.#holds.set(nameOfKey(file), hold)
    for (const [name, other] of this.#holds) if (wait && other.cause === wait.cause) this.#holds.set(name, hold)
    void this.#transfer[wait ? 'awaitChange' : 'rest'](hold.attempts).then(() => {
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

  /** Makes the postponed files of `document` due now, or those of all documents if it is omitted. */
  release(document?: string): void {
    this.releases += 1
    for (const hold of this.#holds.values()) hold.isDue ||= hold.document === (document ?? hold.document)
    this.#onDue()
  }
}
