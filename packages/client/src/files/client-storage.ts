/** Keeps unsent files in the client's own storage, where there is no IndexedDB. Other files are cached in memory. */
import { fromBase64 } from '@joinery/core/base64'
import type { Store } from '@joinery/sync'
import type { ClientContext } from '../document/context.ts'
import { usableStorage } from '../local/storage-error.ts'
import { withoutDamaged } from '../removal/forget.ts'
import { type FileKey, type FileStorage, type KeptFile, memoryFileStorage, nameOfKey } from './storage.ts'

const RECORDS = 'client/file/'
/** Content is split into values of this size, which every store writes in one step. */
const PIECE_BYTES = 262_144
/** Pieces that are written at once, and so share a flush. */
const PIECES_AT_ONCE = 16

/** A stored file. Its pieces are written after it and removed before it, so none is ever left without a record. */
interface FileRecord {
  readonly kept: KeptFile
  readonly pieces: number
  readonly isComplete: boolean
}

const recordName = (key: FileKey): string => RECORDS + nameOfKey(key)
const pieceName = (key: FileKey, index: number): string => `client/file-piece/${nameOfKey(key)}/${index}`

export function filesInClientStorage(context: Pick<ClientContext, 'storage'>): FileStorage {
  const cache = memoryFileStorage()
  const opened = async (): Promise<Store | undefined> => (await usableStorage(context))?.store
  const writing = new Set<string>()

  async function content(key: FileKey): Promise<Blob | undefined> {
    const store = await opened()
    const record = store && (await readRecord(store, key))
    return record?.isComplete ? readContent(store as Store, record) : cache.content(key)
  }

  return {
    async list() {
      const store = await opened()
      const files = new Map((await cache.list()).map((file) => [nameOfKey(file), file]))
      if (!store) return [...files.values()]
      for (const { name, value } of await withoutDamaged(store, () => store.values(RECORDS))) {
        const record = JSON.parse(value) as FileRecord
        if (record.isComplete) files.set(nameOfKey(record.kept), record.kept)
        else if (!writing.has(name)) await remove(store, record.kept)
      }
      return [...files.values()]
    },
    content,
    async put(file, given) {
      const store = await opened()
      if (!store || !file.upload) {
        await cache.put(file, given ?? (await content(file)))
        return store && remove(store, file)
      }
      writing.add(recordName(file))
      await write(store, file, given ?? (await cache.content(file))).finally(() => writing.delete(recordName(file)))
      await cache.remove(file)
    },
    async remove(key) {
      const store = await opened()
      if (store) await remove(store, key)
      await cache.remove(key)
    },
    close() {},
  }
}

async function readRecord(store: Store, key: FileKey): Promise<FileRecord | undefined> {
  const text = await store.value(recordName(key))
  return text === undefined ? undefined : JSON.parse(text)
}

function writeRecord(store: Store, record: FileRecord): Promise<void> {
  return store.setValue(recordName(record.kept), JSON.stringify(record))
}

async function readContent(store: Store, { kept, pieces }: FileRecord): Promise<Blob | undefined> {
  const parts: Uint8Array<ArrayBuffer>[] = []
  for (let index = 0; index < pieces; index += 1) {
    const text = await store.value(pieceName(kept, index))
    if (text === undefined) return undefined
    parts.push(fromBase64(text) as Uint8Array<ArrayBuffer>)
  }
  return new Blob(parts)
}

/** A key names its content, so writing a file again replaces its pieces with equal ones. */
async function write(store: Store, kept: KeptFile, content: Blob | undefined): Promise<void> {
  const before = await readRecord(store, kept)
  const pieces = content ? Math.ceil(content.size / PIECE_BYTES) : (before?.pieces ?? 0)
  try {
    if (content && !before?.isComplete) await writeRecord(store, { kept, pieces, isComplete: false })
    for (let first = 0; content && first < pieces; first += PIECES_AT_ONCE) {
      const bytes = new Uint8Array(
        await content.slice(first * PIECE_BYTES, (first + PIECES_AT_ONCE) * PIECE_BYTES).arrayBuffer(),
      )
      const writes = Array.from({ length: Math.ceil(bytes.length / PIECE_BYTES) }, (_, i) =>
        store.setValue(pieceName(kept, first + i), bytes.subarray(i * PIECE_BYTES, (i + 1) * PIECE_BYTES).toBase64()),
      )
      // A failed write is cleaned up only once the others have ended.
      for (const outcome of await Promise.allSettled(writes)) if (outcome.status === 'rejected') throw outcome.reason
    }
    await writeRecord(store, { kept, pieces, isComplete: true })
  } catch (error) {
    if (!before?.isComplete)
      await remove(store, kept).catch(() => {
        // The next listing removes an incomplete file.
      })
    throw error
  }
}

async function remove(store: Store, key: FileKey): Promise<void> {
  const record = await readRecord(store, key)
  if (!record) return
  // Otherwise an interruption would leave an upload without its content.
  if (record.isComplete) await writeRecord(store, { ...record, isComplete: false })
  await Promise.all(Array.from({ length: record.pieces }, (_, i) => store.setValue(pieceName(key, i), undefined)))
  await store.setValue(recordName(key), undefined)
}
