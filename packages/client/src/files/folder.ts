/** Stores a client's files in a folder, for Node.js. */
import { openFileStore } from '@joinery/storage/files'
import { type FileKey, type FileStorage, type KeptFile, nameOfKey } from './storage.ts'

const RECORD = '/record'
const CONTENT = '/content'
/** Matches record files. Anything else in the folder is ignored. */
const OWN_RECORD = /^[0-9a-f]{64}\/record$/
/** Captures the quoted `nodeId` of a scope. In every release, a scope is a JSON array that begins with this id. */
const NODE_OF_SCOPE = /^\[("(?:[^"\\]|\\.)*")/

/** Returns a `storage` for `openFiles`. The folder is created on first write; do not share it between clients. */
export function fileFolder(path: string): FileStorage {
  const opening = openFileStore({ kind: 'folder', path })
  const folderOf = async (key: FileKey): Promise<string> => {
    const digest = await crypto.subtle.digest('SHA-256', Buffer.from(nameOfKey(key)))
    return Buffer.from(digest).toString('hex')
  }
  /** The client. Cleared once the stored files have been checked against its `nodeId`. */
  let unchecked: { readonly nodeId: string } | undefined
  return {
    openedBy(device) {
      unchecked = device
    },
    async list() {
      const store = await opening
      const files: KeptFile[] = []
      for await (const { name } of store.list('')) {
        const record = OWN_RECORD.test(name) ? await store.read(name) : undefined
        if (record !== undefined) files.push(...parseRecord(record, `${path}/${name}`))
      }
      if (unchecked !== undefined) warnOfOtherNodes(files, unchecked.nodeId, path)
      unchecked = undefined
      return files
    },
    async content(key) {
      const content = await (await opening).read((await folderOf(key)) + CONTENT)
      return content && new Blob([content as Uint8Array<ArrayBuffer>])
    },
    async put(file, content) {
      const [store, folder] = [await opening, await folderOf(file)]
      try {
        // Write the record last, so that it never refers to missing content.
        if (content !== undefined) await store.write(folder + CONTENT, new Uint8Array(await content.arrayBuffer()))
        await store.write(folder + RECORD, Buffer.from(JSON.stringify(file)))
      } catch (error) {
        // Remove content that has no record: it would never be listed, and so would occupy space forever.
        if ((await store.read(folder + RECORD)) === undefined) await store.remove([folder + CONTENT])
        throw error
      }
    },
    async remove(key) {
      const folder = await folderOf(key)
      await (await opening).remove([folder + RECORD, folder + CONTENT])
    },
    close() {},
  }
}

/** Warns about unsent files that were added under another `nodeId`, which this client neither lists nor uploads. */
function warnOfOtherNodes(files: readonly KeptFile[], nodeId: string, path: string): void {
  const own = JSON.stringify(nodeId)
  const nodes = files.flatMap(({ scope, upload }) => (upload && NODE_OF_SCOPE.exec(scope)?.[1]) ?? [])
  for (const other of new Set(nodes)) {
    if (other === own) continue
    const count = nodes.filter((node) => node === other).length
    process.emitWarning(
      `${path} has ${count} unsent ${count === 1 ? 'file' : 'files'} of nodeId ${other}, which this client (${own}) ` +
        `does not send. Open the folder with nodeId ${other} to finish uploading`,
    )
  }
}

/** Parses a record. Skips a damaged one with a warning, so that it cannot block other uploads. */
function parseRecord(bytes: Uint8Array, path: string): KeptFile[] {
  try {
    const record = JSON.parse(Buffer.from(bytes).toString()) as KeptFile
    if (typeof record.scope !== 'string' || record.file.hash !== record.hash) throw new Error('invalid file record')
    return [record]
  } catch (error) {
    process.emitWarning(`ignoring corrupt record ${path}. If its file was unsent, add it again (${String(error)})`)
    return []
  }
}
