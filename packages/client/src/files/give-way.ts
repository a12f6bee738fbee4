/** Evicts cached files when documents run out of storage, because unsent edits exist nowhere else. */
import type { Client } from '../client/types.ts'
import type { FileLedger } from './ledger.ts'
import type { Uploads } from './types.ts'

/** Initial number of bytes to free. Grows with each failure, since writes do not report the space they need. */
const ROOM_BYTES_FIRST = 262_144
const GROWTH = 4
/** Stop evicting once this much space is free. If writes still fail, the documents must be on another disk. */
const ROOM_BYTES_MAX = 67_108_864

/** Frees space whenever the status reports `CLIENT_STORAGE_FULL`. Returns a function that stops watching. */
export function giveWayToDocuments(client: Client, ledger: FileLedger, uploads: Uploads): () => void {
  let bytes = ROOM_BYTES_FIRST
  let answered: unknown
  let isBusy = false
  const look = async (): Promise<void> => {
    const { lastError } = client.status
    if (lastError?.code !== 'CLIENT_STORAGE_FULL') bytes = ROOM_BYTES_FIRST
    else if (!isBusy && lastError !== answered && bytes <= ROOM_BYTES_MAX) {
      isBusy = true
      const hasRoom = await ledger.makeRoom(bytes).catch(() => {
        // Ignore the error: the status already reports the full storage, and the next failed write retries.
        return false
      })
      isBusy = false
      if (!hasRoom) return
      // Ignore writes that failed before this space was freed.
      answered = client.status.lastError
      bytes = answered === undefined ? ROOM_BYTES_FIRST : bytes * GROWTH
    }
  }
  // Watch uploads too: a file becomes evictable once it is uploaded.
  const ends = [client.onStatus(look), uploads.subscribe(look)]
  void look()
  return () => {
    for (const end of ends) end()
  }
}
