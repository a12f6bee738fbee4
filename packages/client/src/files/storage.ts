/** The port for files on a device, and the storage in memory. */
import type { FileValue } from './types.ts'

/** Where a file is on the device. The same content in two documents is kept twice, since each document has its own permissions. */
export interface FileKey {
  /** Client, tenant and person. */
  readonly scope: string
  readonly document: string
  readonly hash: string
}

export interface KeptFile extends FileKey {
  readonly file: FileValue
  /** When it was added, or last read, milliseconds since 1970. */
  readonly usedMs: number
  /** Absent once the server has it. */
  readonly upload?: PendingUpload
  /** Of a file that was added here: the store of the server that has it. */
  readonly storeId?: string
  /** Of a file that was added here: when the server was last asked whether it still has it. */
  readonly checkedMs?: number
  /** Of a file that was added here: the incarnation of its document at that time, if the server had it. */
  readonly incarnation?: string | undefined
}

export interface PendingUpload {
  readonly addedMs: number
  /** The server had it, and may have lost it. */
  readonly isAgain?: boolean
  /** Why the server does not take it. */
  readonly refusal?: { readonly message: string; readonly problem?: unknown }
}

export interface FileStorage {
  /** All files, without their content. */
  list(): Promise<readonly KeptFile[]>
  content(key: FileKey): Promise<Blob | undefined>
  /** Durable when it resolves. Without `content`, the one that is there stays. */
  put(file: KeptFile, content?: Blob): Promise<void>
  remove(key: FileKey): Promise<void>
  /** Present where several tabs share the storage. */
  readonly tabs?: FileTabs
  close(): void
}

/** What tabs tell each other. */
export type TabNote =
  /** What is kept has changed. */
  { readonly kind: 'changed' } | { readonly kind: 'sent'; readonly key: string; readonly bytes: number }

/** One tab sends; the others show the progress. */
export interface FileTabs {
  /** Resolves when this tab is the one that sends the files of a person, to what gives that up. */
  turn(scope: string): Promise<() => void>
  tell(note: TabNote): void
  listen(listener: (note: TabNote) => void): void
}

export const nameOfKey = ({ scope, document, hash }: FileKey): string => JSON.stringify([scope, document, hash])

export function memoryFileStorage(): FileStorage {
  const files = new Map<string, { readonly file: KeptFile; readonly content: Blob | undefined }>()
  return {
    list: async () => [...files.values()].map(({ file }) => file),
    content: async (key) => files.get(nameOfKey(key))?.content,
    async put(file, content) {
      const name = nameOfKey(file)
      files.set(name, { file, content: content ?? files.get(name)?.content })
    },
    async remove(key) {
      files.delete(nameOfKey(key))
    },
    close() {},
  }
}
