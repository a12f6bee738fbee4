/** Files attached to documents. A document's readers may read its files, and its writers may add files. */
import type { Caller } from '../../types.ts'

/** An upload of all or part of a file, identified by the hexadecimal SHA-256 of its content. */
export interface FileUpload {
  /** The SHA-256 of the whole file, in hexadecimal. */
  readonly hash: string
  /** The size of the whole file in bytes. */
  readonly size: number
  /** The offset of `content` in the file, or undefined to query how much has been received. */
  readonly from: number | undefined
  /** If set, the upload is accepted only for this incarnation of the document. */
  readonly incarnation?: string | undefined
  /** The sender's version vector of stored changes. The upload is refused if the server lacks any of them. */
  readonly seen?: Readonly<Record<string, number>> | undefined
  /** The bytes of the file, starting at offset `from`. */
  readonly content: AsyncIterable<Uint8Array>
}

/** How much of an upload the server has, so that a client can resume it. */
export interface FileState {
  /** Identifies the server's store. Versions from different stores cannot be compared. */
  readonly storeId: string
  /** The SHA-256 of the whole file, in hexadecimal. */
  readonly hash: string
  /** The size of the whole file in bytes. */
  readonly size: number
  /** The number of bytes received, counted from the start of the file. */
  readonly received: number
  /** Whether the whole file has arrived and matches its hash. Only complete files can be read. */
  readonly complete: boolean
  /** The incarnation that the file belongs to. Absent if the document does not exist yet. */
  readonly incarnation?: string
}

/** A stored file that is ready to be read. */
export interface OpenFile {
  /** The size of the whole file in bytes. */
  readonly size: number
  /** The media type, detected from the first bytes, if the file is an image that is safe to display inline. */
  readonly imageType: string | undefined
  /** Streams the bytes from `from` (inclusive) to `to` (exclusive). */
  read(from: number, to: number): ReadableStream<Uint8Array>
  /** Waits for capacity for the next `read`, which otherwise throws if too many transfers are in progress. */
  reserve?(): Promise<void>
}

/** The result of a scan for unused files. */
export interface Collected {
  /** The number of files examined. */
  readonly files: number
  /** The number of unused files that were removed. */
  readonly removed: number
}

/** Stores and serves the files attached to documents. */
export interface DocumentFiles {
  /** Stores part of a file. Bytes received before a disconnect are kept. The document need not exist yet. */
  upload(caller: Caller, id: string, file: FileUpload): Promise<FileState>
  /** Opens a complete file of a document that the caller may read. */
  open(caller: Caller, id: string, hash: string): Promise<OpenFile>
  /** Checks in the background that the file storage is usable and belongs to this store. Logs any problem. */
  check?(): void
  /** Removes files that no document has referred to for `filesKeptMs`. */
  collect(): Promise<Collected>
  /** Runs `collect`, unless any server has run it within `filesSearchMs`. */
  collectWhenDue(): Promise<Collected | undefined>
}

/** Selects all files, one tenant's files, or one document's files. */
export interface FileScope {
  /** Restricts the scope to this tenant. */
  readonly tenant?: string
  /** Restricts the scope to this document of `tenant`. */
  readonly id?: string
}
