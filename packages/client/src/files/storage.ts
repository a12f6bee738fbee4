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
  readonly storeId?: string | undefined
  /** Of a file that was added here: when the server was last asked whether it still has it. */
  readonly checkedMs?: number
  /** Of a file that was added here: the incarnation of its document, once the server has had that. */
  readonly incarnation?: string | undefined
  /** Of a file that was added here: what the device has seen of that incarnation. Earlier releases omit it. */
  readonly seen?: Seen
}

/** The last stored change of each actor of a document. */
export type Seen = Readonly<Record<string, number>>

export interface PendingUpload {
  readonly addedMs: number
  /** The server had it, and may have lost it. */
  readonly isAgain?: boolean
  /** The incarnation that the application has taken it out of. The device's copy may still be of that one. */
  readonly movedFrom?: string | undefined
  /** It was refused because its document had ended, so it is not sent to an id that has no document. */
  readonly needsDocument?: boolean | undefined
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
  /** Called by `openFiles`, before anything is read. @internal */
  openedBy?(nodeId: string): void
  close(): void
}

/** A record as it should be, and as the storage has it. */
export interface UnwrittenRecord {
  readonly file: KeptFile
  readonly stored: KeptFile
}

/** What tabs tell each other. */
export type TabNote =
  /** What is kept has changed. `removed` names a file that was removed on purpose, `written` one that was stored. */
  | {
      readonly kind: 'changed'
      readonly removed?: string
      readonly written?: string
      readonly unwritten?: UnwrittenRecord
    }
  | { readonly kind: 'sent'; readonly key: string; readonly bytes: number }

/** One tab sends; the others show the progress. */
export interface FileTabs {
  /** Resolves when this tab is the one that sends the files of a person, to what gives that up. */
  turn(scope: string): Promise<() => void>
  tell(note: TabNote): void
  listen(listener: (note: TabNote) => void): void
}

/** The queue names all its files after each change. */
const names = new WeakMap<FileKey, string>()

export function nameOfKey(key: FileKey): string {
  const name = names.get(key) ?? JSON.stringify([key.scope, key.document, key.hash])
  names.set(key, name)
  return name
}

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
