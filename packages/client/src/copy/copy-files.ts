/** The server stores files per document, so a copy downloads them and uploads them again. */
import type { JsonValue } from '@joinery/core'
import type { Client } from '../client/types.ts'
import type { FileValue } from '../files/storage.ts'
import { openFiles } from '../files.ts'
import type { DocumentWatch } from '../up-to-date/watch.ts'
import { filesIn, mapFiles } from './file-references.ts'

export interface ReadFile {
  readonly file: FileValue
  readonly content: Blob
}

/** Reads the files that `value` refers to. A client's file store is opened only if there are any. */
export async function readFiles(
  client: Client,
  id: string,
  value: JsonValue,
  signal: AbortSignal | undefined,
): Promise<ReadFile[]> {
  const read: ReadFile[] = []
  for (const file of filesIn(value)) {
    read.push({ file, content: await openFiles(client).read(id, file, signal && { signal }) })
  }
  return read
}

/**
 * Resolves to the new values, by original hash, when the server has the files. Unlike `files.saved()`, ignores the
 * uploads of other documents.
 */
export async function writeFiles(
  client: Client,
  id: string,
  read: readonly ReadFile[],
  watch: DocumentWatch,
): Promise<Map<string, FileValue>> {
  const added = new Map<string, FileValue>()
  if (read.length === 0) return added
  const files = openFiles(client)
  const unsubscribe = files.uploads.subscribe(watch.wake)
  try {
    for (const { file, content } of read) {
      added.set(file.hash, await watch.race(files.add(id, content, { name: file.name, type: file.type })))
    }
    await watch.until(() => {
      const uploads = files.uploads.list.filter(({ document }) => document === id)
      const refused = uploads.find(({ state }) => state === 'refused')
      if (refused) throw refused.error
      return uploads.length === 0
    })
    return added
  } finally {
    unsubscribe()
  }
}

/** Returns a function that makes a value refer to the `added` files, which have another hash and key if encrypted. */
export function referringTo(added: ReadonlyMap<string, FileValue>): (value: JsonValue) => JsonValue {
  const mapFile = (file: FileValue): FileValue => {
    const { hash, encryption } = added.get(file.hash) ?? file
    const { encryption: _, ...details } = file
    return { ...details, hash, ...(encryption && { encryption }) }
  }
  return (value) => mapFiles(value, mapFile, (text) => added.get(text)?.hash ?? text)
}
