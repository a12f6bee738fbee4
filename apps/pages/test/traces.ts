/** Searches stored and transmitted bytes for words, also where they are encoded or compressed. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { constants, inflateRawSync, unzipSync } from 'node:zlib'
import type { BrowserContext, Page } from 'playwright-core'

/** Enough for a gzipped backup with a compressed snapshot in base64, whose values are base64 again. */
const LAYERS_MAX = 4
/** Raw deflate has no signature, so it is tried at each offset that could be the end of a frame's header. */
const HEADER_BYTES_MAX = 128

export function wordsIn(items: readonly Buffer[], words: readonly string[]): string[] {
  const all = Buffer.concat(items.flatMap((item) => [...layersOf(item, 0)]))
  return words.filter((word) => formsOf(word).some((form) => all.includes(form)))
}

function formsOf(word: string): (Buffer | string)[] {
  const forms = [Buffer.from(word), Buffer.from(word, 'utf16le'), Buffer.from(word, 'utf16le').swap16()]
  return forms.flatMap((bytes) => [bytes, bytes.toString('hex')])
}

function* layersOf(bytes: Buffer, depth: number): Generator<Buffer> {
  yield bytes
  if (depth === LAYERS_MAX) return
  for (const [run] of bytes.toString('latin1').matchAll(/[\w+/-]{16,}/g)) {
    for (const shift of [0, 1, 2, 3]) yield* layersOf(Buffer.from(run.slice(shift), 'base64'), depth + 1)
  }
  for (let at = 0; at < bytes.length - 2; at += 1) {
    const hasSignature = [0x1f8b, 0x7801, 0x785e, 0x789c, 0x78da].includes(bytes.readUInt16BE(at))
    if (hasSignature) yield* layersOf(inflated(unzipSync, bytes.subarray(at)), depth + 1)
    if (depth === 0 && at < HEADER_BYTES_MAX) yield* layersOf(inflated(inflateRawSync, bytes.subarray(at)), 1)
  }
}

function inflated(inflate: typeof unzipSync, bytes: Buffer): Buffer {
  try {
    return inflate(bytes, { finishFlush: constants.Z_SYNC_FLUSH, chunkSize: 1024 })
  } catch {
    // No compressed stream begins here.
    return Buffer.alloc(0)
  }
}

/** The names and contents of all files below a folder. */
export function filesIn(folder: string): Buffer[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .flatMap(({ parentPath, name }) => [Buffer.from(name), readFileSync(join(parentPath, name))])
}

/** Records all writes to localStorage and sessionStorage, and what the previous page left there as it closed. */
export async function recordWebStorage(context: BrowserContext, items: Buffer[]): Promise<void> {
  await context.exposeFunction('record', (text: string) => void items.push(Buffer.from(text)))
  await context.addInitScript(() => {
    if (location.protocol !== 'http:') return
    const { record } = globalThis as unknown as { record(text: string): void }
    record(JSON.stringify([localStorage, sessionStorage]))
    const { setItem } = Storage.prototype
    Storage.prototype.setItem = function (key, value) {
      record(`${key} ${value}`)
      setItem.call(this, key, value)
    }
  })
}

/** The keys and values in all IndexedDB databases of a page. */
export async function readIndexedDb(page: Page): Promise<Buffer[]> {
  const items = await page.evaluate(async () => {
    const texts: string[] = []
    const blobs: Blob[] = []
    const collect = (value: unknown): void => {
      if (value instanceof Blob) blobs.push(new Blob([value, value.type, (value as File).name]))
      else if (value instanceof ArrayBuffer) blobs.push(new Blob([value]))
      // The whole buffer of a view is stored.
      else if (ArrayBuffer.isView(value)) collect(value.buffer)
      else if (typeof value === 'object' && value !== null) Object.entries(value).flat().forEach(collect)
      else texts.push(`${value} `)
    }
    const resultOf = <T>(request: IDBRequest<T>) =>
      new Promise<T>((resolve, reject) => {
        request.onsuccess = () => resolve(request.result)
        request.onerror = () => reject(request.error)
      })
    for (const { name = '' } of await indexedDB.databases()) {
      const database = await resultOf(indexedDB.open(name))
      for (const each of Array.from(database.objectStoreNames)) {
        const store = database.transaction(each).objectStore(each)
        collect(await Promise.all([resultOf(store.getAllKeys()), resultOf(store.getAll())]))
      }
      database.close()
    }
    return Promise.all([new Blob(texts), ...blobs].map(async (blob) => new Uint8Array(await blob.arrayBuffer())))
  })
  return items.map((item) => Buffer.from(item))
}
