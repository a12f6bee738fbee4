/**
 * The files that downloads have found damaged. A range cannot be compared with the hash, so a client that resumes such a
 * download would get wrong content without an error.
 */
import type { OpenFile } from '../files.ts'
import { isDamagedFile } from './errors.ts'

const SUSPECTS_MAX = 10_000

export class Suspects {
  readonly #folders = new Set<string>()

  noteFailure(folder: string, error: unknown): void {
    if (!isDamagedFile(error)) return
    const [oldest] = this.#folders
    if (oldest !== undefined && this.#folders.size >= SUSPECTS_MAX) this.#folders.delete(oldest)
    this.#folders.add(folder)
  }

  /** Reads all of a file that was damaged, since anybody may have repaired it. Throws `FILE_DAMAGED`. */
  async requireRepaired(folder: string, file: OpenFile): Promise<void> {
    if (!this.#folders.has(folder)) return
    await file.read(0, file.size).pipeTo(new WritableStream())
    this.#folders.delete(folder)
  }
}
