/** Files that belong to documents: who may read a document may read its files, and who may write it may add some. */
import type { Caller } from './types.ts'

/** A file of a document is named by the SHA-256 of its content, hexadecimal. */
export interface FileUpload {
  readonly hash: string
  /** Of the whole file. */
  readonly size: number
  /** Where the content continues the file; undefined to ask how much has arrived. */
  readonly from: number | undefined
  /** The incarnation of the document that the file was added to, if the sender knows it. No other one gets the file. */
  readonly incarnation?: string | undefined
  /** The last change of each actor that the sender knows to be stored. The file is refused until the document has them. */
  readonly seen?: Readonly<Record<string, number>> | undefined
  readonly content: AsyncIterable<Uint8Array>
}

export interface FileState {
  readonly storeId: string
  readonly hash: string
  readonly size: number
  /** So many bytes from the beginning have arrived. */
  readonly received: number
  /** Whether all have arrived and have this hash. Only then can the file be read. */
  readonly complete: boolean
  /** The incarnation of the document that gets the file; absent if there is no such document yet. */
  readonly incarnation?: string
}

export interface OpenFile {
  readonly size: number
  /** Of images that browsers only draw, by their first bytes; undefined for anything else. */
  readonly imageType: string | undefined
  /** @param to is not included. */
  read(from: number, to: number): ReadableStream<Uint8Array>
}

/** What a search for unused files has done. */
export interface Collected {
  readonly files: number
  readonly removed: number
}

export interface DocumentFiles {
  /** Takes a part of a file. What arrives before a connection breaks is kept. The document need not exist yet. */
  upload(caller: Caller, id: string, file: FileUpload): Promise<FileState>
  open(caller: Caller, id: string, hash: string): Promise<OpenFile>
  /** Checks in the background that the place for files can be used and belongs to the store, and logs it if not. */
  check?(): void
  /** Removes files that no document has referred to for `filesKeptMs`. */
  collect(): Promise<Collected>
  /** The same, unless this or another server has done so within `filesSearchMs`. */
  collectWhenDue(): Promise<Collected | undefined>
}
