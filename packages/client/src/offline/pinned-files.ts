/** Finds and downloads the files that a document refers to. */
import type { FileValue } from '../files/storage.ts'
import type { Files } from '../files/types.ts'
import type { Watchdog } from './watchdog.ts'

function filesIn(content: unknown): FileValue[] {
  const found = new Map<string, FileValue>()
  const values = [content]
  for (const value of values) {
    if (typeof value !== 'object' || value === null) continue
    const { hash, size, type, name } = value as Partial<FileValue>
    const hasDetails = Number.isSafeInteger(size) && typeof type === 'string' && typeof name === 'string'
    if (hasDetails && typeof hash === 'string' && /^[0-9a-f]{64}$/.test(hash)) found.set(hash, value as FileValue)
    else for (const child of Object.values(value)) values.push(child)
  }
  return [...found.values()]
}

/** Reads the files into the cache and returns their size. Tries all of them before it throws the first error. */
export async function cacheFiles(files: Files, id: string, content: unknown, watch: () => Watchdog): Promise<number> {
  let bytes = 0
  let failure: unknown
  for (const file of filesIn(content)) {
    const watchdog = watch()
    try {
      bytes += (await files.read(id, file, { signal: watchdog.signal, onProgress: () => watchdog.progress() })).size
    } catch (error) {
      failure ??= error
    } finally {
      watchdog.abort()
    }
  }
  if (failure !== undefined) throw failure
  return bytes
}
