/** The interface between files and encryption, so that neither loads the other. */
import type { BareDoc } from '@joinery/core/internal'
import type { Document } from '../document/documents.ts'

type Value = Readonly<{ hash: string; size: number; type: string; name: string; encryption?: string }>
type Progress = { readonly onProgress?: (received: number) => void }

/** An open document in the form that the server stores. */
export interface SyncedDocument extends Pick<Document, 'status'> {
  readonly replica: { readonly incarnation?: string | undefined; readonly doc: Pick<BareDoc, 'version'> }
}

interface SealedFile {
  readonly bytes: ArrayBuffer
  /** Describes `bytes` for the storage and the server. */
  stored(hash: string): Value
  /** Returns the reference for the application, which has the key. */
  value(hash: string, details: Value): Value
}

/** Encrypts the files of one document. */
export interface FileCipher {
  seal(content: Blob, bytesMax: number): Promise<SealedFile>
  open(value: Value, options: Progress, read: (stored: Value, options: Progress) => Promise<Blob>): Promise<Blob>
  carrier(document: Document): SyncedDocument
}
