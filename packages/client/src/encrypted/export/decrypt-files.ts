/** Decrypts the files that a document refers to, without a client. */
import type { JsonValue } from '@joinery/core'
import { ClientError } from '@joinery/http-client/common'
import { filesIn } from '../../copy/file-references.ts'
import type { FileValue } from '../../files/storage.ts'
import { openFile } from '../files/file-cipher.ts'

export const countFiles = (value: JsonValue): number => filesIn(value).length

export interface DecryptedFile {
  readonly file: FileValue
  /** A file is `unreadable` if its value has no key for this document, or its content is not authentic. */
  readonly content: Blob | 'missing' | 'unreadable'
}

/** Yields the stored content of those of the files that exist. */
type StoredFiles = (isWanted: (hash: string) => boolean) => AsyncIterable<readonly [hash: string, content: Blob]>

export async function* decryptFiles(id: string, value: JsonValue, read: StoredFiles): AsyncIterable<DecryptedFile> {
  const left = new Map(filesIn(value).map((file) => [file.hash, file]))
  if (left.size === 0) return
  for await (const [hash, stored] of read((hash) => left.has(hash))) {
    const file = left.get(hash)
    left.delete(hash)
    if (file) yield { file, content: await decrypted(id, file, stored) }
  }
  for (const file of left.values()) yield { file, content: 'missing' }
}

async function decrypted(id: string, file: FileValue, stored: Blob): Promise<Blob | 'unreadable'> {
  try {
    return await openFile(id, file, {}, async () => stored)
  } catch (error) {
    if (error instanceof ClientError) return 'unreadable'
    throw error
  }
}
