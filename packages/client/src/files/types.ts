/** The public types for files and images attached to documents. */
import type { ClientError } from '@joinery/http-client/common'
import type { FileLimits } from './limits.ts'
import type { FileStorage, FileValue } from './storage.ts'

/** The forms in which the content of a file can be added. */
export type FileContent = Blob | ArrayBuffer | ArrayBufferView

/** A document, or just its id. */
export type DocumentOfFile = string | { readonly id: string }

/** Options of `openFiles`. */
export interface FilesOptions {
  /**
   * Stores files on this device. By default they are kept with the client's storage. Outside browsers that holds only
   * unsent files; to keep downloaded ones too, pass `fileFolder` from `@joinery/client/node`.
   */
  readonly storage?: FileStorage
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<FileLimits>
}

/** The name and type to record for a file that is added. */
export interface FileDetails {
  /** The file name. If the content is a `File`, defaults to its `name`. */
  readonly name?: string
  /** The MIME type. If the content is a `Blob`, defaults to its `type`. */
  readonly type?: string
}

/** Progress reporting and cancellation for reading a file. */
export interface ReadOptions {
  /** Called with the number of bytes that have arrived. */
  readonly onProgress?: (received: number) => void
  /** Aborts the read. */
  readonly signal?: AbortSignal
}

/** Adds files to documents and reads them, with a local cache for offline use. Returned by `openFiles`. */
export interface Files {
  /**
   * Adds a file to a document and uploads it in the background. Resolves to the reference to store in the document, as
   * soon as the file is stored locally, even offline. Rejects with `CLIENT_ARGUMENT` for unsupported or oversized
   * content, with `CLIENT_CLOSED` if another user signs in meanwhile, or with a `CLIENT_STORAGE…` code:
   * `CLIENT_STORAGE_FULL` if evicting uploaded files cannot free enough space.
   */
  add(document: DocumentOfFile, content: FileContent, details?: FileDetails): Promise<FileValue>
  /**
   * Reads a file from this device or the server, waiting for a connection or another device's upload if necessary.
   * Rejects with `CLIENT_REFUSED` if read access is denied. Content that could run scripts, such as HTML and SVG, gets
   * the type `application/octet-stream`.
   */
  read(document: DocumentOfFile, file: FileValue, options?: ReadOptions): Promise<Blob>
  /** Like `read`, but returns an object URL for images and links. Retains the file until `close` or page unload. */
  url(document: DocumentOfFile, file: FileValue, options?: ReadOptions): Promise<string>
  /** The files that have not fully reached the server yet. */
  readonly uploads: Uploads
  /**
   * Resolves when all files added so far are uploaded. Rejects with `CLIENT_REFUSED` if the server refuses one, and
   * with `CLIENT_CLOSED` after `close` or if another user signs in first.
   */
  saved(): Promise<void>
  /** Stops transfers, as closing the client does. With durable storage, the next client uploads unsent files. */
  close(): Promise<void>
}

/** Files that the server does not have yet. */
export interface Uploads {
  /** Pending uploads, oldest first. The array's identity changes only when its content does. */
  readonly list: readonly Upload[]
  /** Calls `listener` when `list` changes. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void
  /**
   * Retries refused uploads.
   * @param hash selects one file. Defaults to all files.
   * @param document selects the document that the file was added to. Defaults to all documents.
   */
  retry(hash?: string, document?: DocumentOfFile): Promise<void>
  /**
   * Cancels uploads and removes their files from this device. A file that was uploaded and then added again is kept.
   * @param hash selects one file. Defaults to all refused files.
   * @param document selects the document that the file was added to. If omitted, an unsent file is discarded only if no
   *   other entry with this hash was refused or is being re-uploaded.
   */
  discard(hash?: string, document?: DocumentOfFile): Promise<void>
}

/** The progress of a file on its way to the server. */
export interface Upload {
  /** The id of the document that the file belongs to. */
  readonly document: string
  /** The reference that `files.add` returned. For an encrypted document, it has the same `hash` but no name or key. */
  readonly file: FileValue
  /** The number of bytes that the server has received. */
  readonly sent: number
  /** Whether the upload is queued, in progress, or refused by the server. */
  readonly state: 'waiting' | 'sending' | 'refused'
  /** Why the upload was refused, why it is waiting for its document, or why the last attempt failed. */
  readonly error: ClientError | undefined
}
