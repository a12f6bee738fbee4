/** Files and images of documents, as an application works with them. */
import type { ClientError } from '@joinery/http-client/common'
import type { FileLimits } from './limits.ts'
import type { FileStorage } from './storage.ts'

/** What documents have of a file: plain JSON, to be stored in any field. */
export type FileValue = {
  /** SHA-256 of the content, hexadecimal. */
  readonly hash: string
  readonly size: number
  /** Media type, such as `image/png`. */
  readonly type: string
  /** Empty for none. */
  readonly name: string
}

export type FileContent = Blob | ArrayBuffer | ArrayBufferView

/** A document, or just its id. */
export type DocumentOfFile = string | { readonly id: string }

export interface FilesOptions {
  /**
   * Keeps files on this device. By default IndexedDB in pages, and elsewhere memory, which ends with the process: there pass `fileFolder` of
   * `@joinery/client/node`.
   */
  readonly storage?: FileStorage
  readonly limits?: Partial<FileLimits>
}

export interface FileDetails {
  /** By default that of a `File`. */
  readonly name?: string
  /** By default that of a `Blob`. */
  readonly type?: string
}

export interface ReadOptions {
  /** Called with the number of bytes that have arrived. */
  readonly onProgress?: (received: number) => void
  /** Ends the wait. */
  readonly signal?: AbortSignal
}

export interface Files {
  /**
   * Adds a file to a document. Resolves when it is safe on this device, also offline, with the value to store in the document. It is sent in the background.
   * Rejects with `CLIENT_ARGUMENT` for other content or a file that is too large, and with `CLIENT_STORAGE…`: `CLIENT_STORAGE_FULL` if it does not fit even in place of sent files.
   * Rejects with `CLIENT_CLOSED` if somebody else signs in meanwhile.
   */
  add(document: DocumentOfFile, content: FileContent, details?: FileDetails): Promise<FileValue>
  /**
   * The content, from this device or the server. Waits for a connection, and for a file that another device is still sending. Rejects with `CLIENT_REFUSED`
   * where the document may not be read. Its type is `application/octet-stream` for everything that could run as a page, such as HTML and SVG.
   */
  read(document: DocumentOfFile, file: FileValue, options?: ReadOptions): Promise<Blob>
  /** The same as an address for `<img src>` and links. It holds a copy of the content, and works until `close` or the end of the page. */
  url(document: DocumentOfFile, file: FileValue, options?: ReadOptions): Promise<string>
  readonly uploads: Uploads
  /** Resolves when all files added until now are at the server. Rejects with `CLIENT_REFUSED` if it refuses one, and with `CLIENT_CLOSED`, also if somebody else signs in first. */
  saved(): Promise<void>
  /** Ends transfers, as closing the client does. What was not sent stays on this device, if its storage is durable, and is sent by the next client. */
  close(): Promise<void>
}

/** Files that the server does not have yet. */
export interface Uploads {
  /** The oldest first. The same array until it changes. */
  readonly list: readonly Upload[]
  /** Calls back when `list` changed. Answers a function that ends it. */
  subscribe(listener: () => void): () => void
  /**
   * Sends refused files again.
   * @param hash of one file; by default all.
   * @param document that it was added to; by default any.
   */
  retry(hash?: string, document?: DocumentOfFile): Promise<void>
  /**
   * Gives up files: they are removed from this device. A file that was saved before it was added again keeps its copy.
   * @param hash of one file; by default all that were refused.
   * @param document that it was added to. Without it, an unsent file is given up only if no other entry with this hash
   * was refused or is being sent again.
   */
  discard(hash?: string, document?: DocumentOfFile): Promise<void>
}

export interface Upload {
  readonly document: string
  readonly file: FileValue
  /** So many bytes are at the server. */
  readonly sent: number
  readonly state: 'waiting' | 'sending' | 'refused'
  /** Why it was refused, why it waits for its document, or why the last attempt failed. */
  readonly error: ClientError | undefined
}
