/** Downloads files from the server. Concurrent readers of one file share a download. */

import { ClientError } from '@joinery/http-client/common'
import { readPart } from '@joinery/http-client/file-requests'
import { hashOf } from './hash.ts'
import { RequestQueue } from './request-queue.ts'
import type { FileValue } from './storage.ts'
import { type FileKey, nameOfKey } from './storage.ts'
import { refusalOf, type Transfer } from './transfer.ts'
import type { ReadOptions } from './types.ts'

interface Download {
  readonly key: FileKey
  /** Completes the download at once, with content obtained elsewhere. */
  readonly finish: (content: Blob) => void
  readonly content: Promise<Blob>
  readonly listeners: Set<(received: number) => void>
  /** The number of waiting readers. The download stops when it reaches 0. */
  waiting: number
}

/** Error codes to retry, because the file or its document may still be uploading. */
const ON_THE_WAY: ReadonlySet<string | undefined> = new Set(['FILE_UNKNOWN', 'NOT_FOUND'])

export class Downloads {
  readonly #transfer: Transfer
  readonly #kept: (key: FileKey) => Promise<Blob | undefined>
  readonly #queue: RequestQueue
  readonly #running = new Map<string, Download>()

  /** @param kept reads the current user's local copy. Never rejects. */
  constructor(transfer: Transfer, kept: (key: FileKey) => Promise<Blob | undefined>, requestsMax: number) {
    this.#queue = new RequestQueue(requestsMax)
    this.#transfer = transfer
    this.#kept = kept
  }

  /** Completes pending downloads of a file that was just stored locally. `name` is its `nameOfKey`. */
  async noteStored(name: string): Promise<void> {
    for (const { key, finish } of [...this.#running.values()]) {
      // Match by hash only, because the scope changes when the first user signs in.
      const content = name.includes(key.hash) ? await this.#kept(key) : undefined
      if (content !== undefined) finish(content)
    }
  }

  async read(key: FileKey, file: FileValue, { onProgress, signal }: ReadOptions): Promise<Blob> {
    signal?.throwIfAborted()
    // Include the size in the key, so that a reader that passes the wrong size cannot affect other readers.
    const name = `${nameOfKey(key)} ${file.size}`
    const download = this.#running.get(name) ?? this.#begin(name, key, file)
    if (onProgress !== undefined) download.listeners.add(onProgress)
    download.waiting += 1
    try {
      return await untilAborted(download.content, signal)
    } finally {
      download.waiting -= 1
      if (onProgress !== undefined) download.listeners.delete(onProgress)
    }
  }

  #begin(name: string, key: FileKey, file: FileValue): Download {
    const listeners = new Set<(received: number) => void>()
    const isWanted = (): boolean => download.waiting > 0 && !this.#transfer.isClosed
    const tell = (received: number): void => {
      for (const listener of listeners) listener(received)
    }
    let finish!: Download['finish']
    const content = new Promise<Blob>((resolve, reject) => {
      finish = resolve
      queueMicrotask(() => this.#fetch(key.document, file, { isWanted, tell }).then(resolve, reject))
    }).finally(() => this.#running.delete(name))
    content.catch(() => {
      // Avoid an unhandled rejection if all readers have aborted. Any remaining readers receive the error.
    })
    const download: Download = { key, finish, content, listeners, waiting: 0 }
    this.#running.set(name, download)
    return download
  }

  async #fetch(
    document: string,
    { hash, size }: FileValue,
    { isWanted, tell }: { readonly isWanted: () => boolean; readonly tell: (received: number) => void },
  ): Promise<Blob> {
    const parts: Blob[] = []
    let received = 0
    const nextPart = async (): Promise<Blob | undefined> => {
      if (!isWanted()) return undefined
      const to = Math.min(size, received + this.#transfer.partBytes)
      return await this.#transfer.request(to - received, (options) =>
        readPart({ document, hash, size }, { from: received, to }, options),
      )
    }
    for (let failures = 0; received < size || parts.length === 0;) {
      if (!isWanted()) throw new ClientError('CLIENT_CLOSED', 'the download was aborted')
      try {
        // Only requests queue, so a download that waits for a retry holds up no other.
        const part = await this.#queue.run(nextPart)
        if (part === undefined) continue
        parts.push(part)
        received += part.size
        failures = 0
        tell(received)
        if (part.size === 0 && size > 0) break
      } catch (error) {
        const refusal = refusalOf(error)
        if (refusal !== undefined && !ON_THE_WAY.has(refusal.problem?.code)) throw error
        failures += 1
        await this.#transfer[refusal ? 'awaitChange' : 'rest'](failures)
      }
    }
    const content = new Blob(parts)
    if (content.size === size && (await hashOf(content)) === hash) return content
    throw new ClientError('CLIENT_BAD_ANSWER', 'the downloaded file has the wrong size or hash')
  }
}

function untilAborted<A>(promise: Promise<A>, signal: AbortSignal | undefined): Promise<A> {
  if (signal === undefined) return promise
  return new Promise((resolve, reject) => {
    const end = (): void => reject(signal.reason as Error)
    signal.addEventListener('abort', end, { once: true })
    promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', end))
  })
}
