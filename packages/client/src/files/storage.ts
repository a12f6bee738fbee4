/** The interface for local file storage, and an in-memory implementation. */

/** Identifies a local file. Content used in two documents is stored twice, since permissions are per document. */
export interface FileKey {
  /** Identifies the client, tenant and user. */
  readonly scope: string
  /** The id of the document that the file belongs to. */
  readonly document: string
  /** The hash of the file's content. */
  readonly hash: string
}

/** The record of a file on this device, without its content. */
export interface KeptFile extends FileKey {
  /** The reference that documents store for the file. */
  readonly file: FileValue
  /** When the file was added or last read, in milliseconds since 1970. */
  readonly usedMs: number
  /** Set by `keepOffline`. Exempts the file from `keptBytesMax`. */
  readonly isPinned?: boolean | undefined
  /** Absent once the file is uploaded. */
  readonly upload?: PendingUpload
  /** For locally added files: the id of the server store that received the upload. */
  readonly storeId?: string | undefined
  /** For locally added files: when the client last checked that the server has the file. */
  readonly checkedMs?: number
  /** For locally added files: the document's incarnation, once it has reached the server. */
  readonly incarnation?: string | undefined
  /** For locally added files: the changes seen in that incarnation. Earlier releases omit it. */
  readonly seen?: Seen
}

/** A version vector: for each actor, the counter of its last change that the server is known to have stored. */
export type Seen = Readonly<Record<string, number>>

export interface PendingUpload {
  readonly addedMs: number
  /** Set for a re-upload of a file that the server may have lost. */
  readonly isAgain?: boolean
  /** The incarnation that the file belonged to before `retry`. The local document may still have that incarnation. */
  readonly movedFrom?: string | undefined
  /** Set if an upload was refused because the document was missing. Later attempts require the document to exist. */
  readonly needsDocument?: boolean | undefined
  /** The reason why the server refused the upload. */
  readonly refusal?: { readonly message: string; readonly problem?: unknown }
}

/** Keeps downloaded files and pending uploads on this device. */
export interface FileStorage {
  /** All files, without their content. */
  list(): Promise<readonly KeptFile[]>
  /** Reads the content of a file. Resolves to undefined if it is not stored. */
  content(key: FileKey): Promise<Blob | undefined>
  /** Stores a record and resolves once it is durable. If `content` is omitted, the existing content is kept. */
  put(file: KeptFile, content?: Blob): Promise<void>
  /** Removes a file's record and content. */
  remove(key: FileKey): Promise<void>
  /** Cross-tab coordination. Set if several tabs share the storage. */
  readonly tabs?: FileTabs
  /** Called by `openFiles`, before anything is read. The id is final by the first read. @internal */
  openedBy?(device: { readonly nodeId: string }): void
  /** Releases the storage without deleting its files. */
  close(): void
}

/** A postponed update: the new record (`file`) and the one still in the storage (`stored`). */
export interface UnwrittenRecord {
  readonly file: KeptFile
  readonly stored: KeptFile
}

/** A message between tabs about files. */
export type TabNote =
  /** The stored files have changed. `removed` names a deliberately removed file, `written` a stored one. */
  | {
      readonly kind: 'changed'
      readonly removed?: string
      readonly written?: string
      readonly unwritten?: UnwrittenRecord
    }
  | { readonly kind: 'sent'; readonly key: string; readonly bytes: number }

/** Coordinates tabs, so that one uploads and the others show its progress. */
export interface FileTabs {
  /** Acquires the lock for uploading a user's files. Resolves to a function that releases it. */
  turn(scope: string): Promise<() => void>
  /** Sends a note to the other tabs. */
  tell(note: TabNote): void
  /** Calls `listener` with each note from another tab. */
  listen(listener: (note: TabNote) => void): void
}

/** Caches key names, which the queue needs for all files after every change. */
const names = new WeakMap<FileKey, string>()

/** A reference to a file. It is plain JSON and can be stored in any field. */
export type FileValue = {
  /** SHA-256 of the content, hexadecimal. */
  readonly hash: string
  /** The size of the whole file in bytes. */
  readonly size: number
  /** Media type, such as `image/png`. */
  readonly type: string
  /** The file name, or an empty string. */
  readonly name: string
  /** The secret key, if the document is encrypted. `hash` is then that of the encrypted content. */
  readonly encryption?: string
}

export function nameOfKey(key: FileKey): string {
  const name = names.get(key) ?? JSON.stringify([key.scope, key.document, key.hash])
  names.set(key, name)
  return name
}

/**
 * Returns whether a file is erased with a client's storage. A scope is `[node, tenant, storage, person]`. Earlier ones
 * end before the storage, so such a file may be anybody's, and goes only if the server has it.
 */
export function isOfStorage({ scope, upload }: KeptFile, storageName: string): boolean {
  const [, , name] = scope.startsWith('[') ? (JSON.parse(scope) as unknown[]) : []
  return name === undefined ? !upload : name === storageName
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
