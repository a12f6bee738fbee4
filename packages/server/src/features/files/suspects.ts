/**
 * Tracks files that downloads have found to be damaged. A range cannot be checked against the hash, so a client that
 * resumes such a download would otherwise get wrong content without an error.
 */

import { isDamagedFile } from './errors.ts'
import type { OpenFile } from './types.ts'

const SUSPECTS_MAX = 10_000

export class Suspects {
  readonly #folders = new Set<string>()

  noteFailure(folder: string, error: unknown): void {
    if (!isDamagedFile(error)) return
    const [oldest] = this.#folders
    if (oldest !== undefined && this.#folders.size >= SUSPECTS_MAX) this.#folders.delete(oldest)
    this.#folders.add(folder)
  }

  /** Rereads a file that was found damaged, in case it has been repaired. Throws `FILE_DAMAGED` if not. */
  async requireRepaired(folder: string, file: OpenFile): Promise<void> {
    if (!this.#folders.has(folder)) return
    await file.read(0, file.size).pipeTo(new WritableStream())
    this.#folders.delete(folder)
  }
}
