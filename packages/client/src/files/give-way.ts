/** Copies of files that the server has give way to documents, whose unsent edits exist nowhere else. */
import type { Client } from '../client-types.ts'
import type { FileLedger } from './ledger.ts'
import type { Uploads } from './types.ts'

/** A failed write does not say how much it needs, so the room grows with each failure. */
const ROOM_BYTES_FIRST = 262_144
const GROWTH = 4
/** If files have this much room and documents have none, they are on different disks. */
const ROOM_BYTES_MAX = 67_108_864

/** Documents report each failed write in the status, and repeat it. Returns a function that stops watching. */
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
        // The status shows that room is lacking, and the next failed write leads here again.
        return false
      })
      isBusy = false
      if (!hasRoom) return
      // Writes that have failed meanwhile did not have this room yet.
      answered = client.status.lastError
      bytes = answered === undefined ? ROOM_BYTES_FIRST : bytes * GROWTH
    }
  }
  // A file that has just been sent can be removed.
  const ends = [client.onStatus(look), uploads.subscribe(look)]
  void look()
  return () => {
    for (const end of ends) end()
  }
}
