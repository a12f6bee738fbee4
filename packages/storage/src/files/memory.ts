/** Stores file content in memory, for tests and for servers with an in-memory document store. */
import type { FileStore, StoredPiece } from '@joinery/sync'

export function memoryFiles(nowMs: () => number = Date.now): FileStore {
  const pieces = new Map<string, { readonly bytes: Uint8Array; readonly writtenMs: number }>()
  return {
    async write(name, bytes) {
      // Copy with the constructor, because `slice` on a `Buffer` would share its memory.
      pieces.set(name, { bytes: new Uint8Array(bytes), writtenMs: nowMs() })
    },
    read: async (name) => pieces.get(name)?.bytes,
    async remove(names) {
      for (const name of names) pieces.delete(name)
    },
    async *list(folder) {
      const found = [...pieces].filter(([name]) => name.startsWith(folder))
      // Names are ASCII, so string order equals byte order.
      found.sort(([a], [b]) => (a < b ? -1 : 1))
      for (const [name, { bytes, writtenMs }] of found)
        yield { name, bytes: bytes.length, writtenMs } satisfies StoredPiece
    },
    async close() {},
  }
}
