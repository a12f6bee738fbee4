/**
 * The store's own list of the files that were uploaded, by which their loss is noticed. Backups do not contain it:
 * searches add the files that they find.
 */
import { actorId, Doc, HybridClock, replicaId } from '@joinery/core'
import {
  blocksOf,
  DamagedRecordError,
  type DocumentKey,
  type FileStore,
  ownValuePrefix,
  readConsistently,
  readContent,
  type Store,
} from '@joinery/sync'
import { GIVEN_UP } from './marks.ts'
import { folderOfFile } from './pieces.ts'
import { RECORD } from './record.ts'
import { referringText } from './referrer.ts'
import { type DamagedFile, type FileScope, folderOfScope } from './saved-files.ts'

const PREFIX = `${ownValuePrefix}file-list/`

export type ExpectedFile = Pick<DamagedFile, 'tenant' | 'document' | 'hash'>

const folderOf = ({ tenant, document: id, hash }: ExpectedFile): string => folderOfFile({ tenant, id }, hash)

export async function listFile(store: Store, file: ExpectedFile): Promise<void> {
  const name = PREFIX + folderOf(file)
  if ((await store.value(name)) === undefined) await store.setValue(name, JSON.stringify(file))
}

export function unlistFile(store: Store, folder: string): Promise<void> {
  return store.setValue(PREFIX + folder, undefined)
}

/** The files that were uploaded and that their documents refer to. Damage to the store is left to `verifyStore`. */
export async function* expectedFiles(store: Store, scope: FileScope): AsyncGenerator<ExpectedFile, void, undefined> {
  let last: (DocumentKey & { readonly text: string }) | undefined
  for (const { value } of await store.values(PREFIX + folderOfScope(scope), () => {})) {
    const file = JSON.parse(value) as ExpectedFile
    const key = { tenant: file.tenant, id: file.document }
    if (last?.tenant !== key.tenant || last.id !== key.id) last = { ...key, text: await textOf(store, key) }
    if (last.text.includes(file.hash)) yield file
  }
}

async function textOf(store: Store, key: DocumentKey): Promise<string> {
  try {
    const text = await readConsistently(store, key, async (head) => {
      if (head.deleted) return ''
      const content = await readContent(store, head)
      if (content === undefined) return undefined
      const blocks = blocksOf(content)
      if (blocks.length === 0) return ''
      const actor = { id: actorId(replicaId('reader'), new Uint8Array(12)), clock: new HybridClock(() => 0) }
      return referringText(Doc.load(blocks, { actor }))
    })
    return text ?? ''
  } catch (error) {
    if (error instanceof DamagedRecordError) return ''
    throw error
  }
}

/** The expected files that are not in a place, except those that were given up. */
export async function missingFiles(files: FileStore, expected: Iterable<ExpectedFile>): Promise<ExpectedFile[]> {
  const givenUp = new Set(
    Buffer.from((await files.read(GIVEN_UP)) ?? '')
      .toString()
      .split('\n'),
  )
  return (await absent(files, expected)).filter((file) => !givenUp.has(folderOf(file)))
}

/** Notes in a place which expected files are not there, so that they are no longer reported. Returns their number. */
export async function giveUpMissingFiles(files: FileStore, expected: Iterable<ExpectedFile>): Promise<number> {
  const folders = (await absent(files, expected)).map(folderOf)
  if (folders.length === 0) await files.remove([GIVEN_UP])
  else await files.write(GIVEN_UP, Buffer.from(folders.join('\n')))
  return folders.length
}

async function absent(files: FileStore, expected: Iterable<ExpectedFile>): Promise<ExpectedFile[]> {
  const found: ExpectedFile[] = []
  for (const file of expected) if ((await files.read(folderOf(file) + RECORD)) === undefined) found.push(file)
  return found
}
