/** A disk of limited size. As in a folder, a write needs its room before it replaces anything. */
import { StoreError } from '@joinery/sync'
import { type FileStorage, memoryFileStorage, type TabNote } from '../../src/files/storage.ts'

const RECORD_BYTES = 10

export function smallDisk(bytes: number) {
  const memory = memoryFileStorage()
  const disk = {
    bytes,
    async used(): Promise<number> {
      return (await memory.list()).reduce((sum, { file }) => sum + file.size + RECORD_BYTES, 0)
    },
    async require(needed: number): Promise<void> {
      if ((await disk.used()) + needed > disk.bytes) throw new StoreError('STORE_FULL', 'the disk is full')
    },
    /** Another program takes all that is free. */
    async fill(): Promise<void> {
      disk.bytes = await disk.used()
    },
    storage: {
      ...memory,
      async put(file, content) {
        await disk.require((content?.size ?? 0) + RECORD_BYTES)
        await memory.put(file, content)
      },
    } as FileStorage,
  }
  return disk
}

/** Returns a function that opens the storage in another tab. The first one to ask has the turn for good. */
export function inTabs(storage: FileStorage): () => FileStorage {
  const listeners = new Map<(note: TabNote) => void, object>()
  const taken = new Set<string>()
  return () => {
    const tab: FileStorage = {
      ...storage,
      tabs: {
        turn: (scope) =>
          new Promise((resolve) => {
            if (!taken.has(scope)) resolve(() => taken.delete(scope))
            taken.add(scope)
          }),
        tell(note) {
          for (const [listener, owner] of listeners) if (owner !== tab) listener(structuredClone(note))
        },
        listen: (listener) => void listeners.set(listener, tab),
      },
    }
    return tab
  }
}
