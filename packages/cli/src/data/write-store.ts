/** Writes the content of a store to an archive, for `joinery backup` and `joinery export`. */
import { type Admin, SourceFiles, webhooksPiece } from '@joinery/server/internal'
import { archiveWithFiles, type Scope } from '@joinery/storage/archive'
import type { DamagedRecord } from '@joinery/sync'
import { withAdmin } from '../admin/open-admin.ts'
import { storeOrObject } from '../admin/stores.ts'
import type { FilesFlag } from '../admin/types.ts'
import { DamagedDataError } from '../failures/damage.ts'
import { STDOUT } from '../options/options.ts'
import type { Environment } from '../process/environment.ts'
import { interruption } from '../process/interruption.ts'
import { progress } from '../process/progress.ts'
import { requireNew, writeArchive } from './archive-file.ts'
import { requireIntact } from './damaged-files.ts'
import type { DecryptFlags, Decryption } from './decrypt.ts'
import { pieceCounter } from './files-report.ts'
import { printLeftOut } from './left-out.ts'
import { type ReportFlags, report } from './report.ts'
import { webhooksLeftOut } from './webhooks-left-out.ts'

export interface WriteOptions extends ReportFlags, FilesFlag {
  readonly store: string
  readonly file: string
  readonly gzip: boolean
  readonly webhooks?: boolean
}

interface Selection {
  readonly content: 'documents' | 'everything'
  readonly scope: Scope
  /** Include the value of each document as JSON. */
  readonly values: boolean
}

export async function writeStore(
  { file, gzip, ...options }: WriteOptions & DecryptFlags,
  selection: Selection,
  environment: Environment,
): Promise<void> {
  const url = storeOrObject(options, environment)
  requireNew(file)
  const signal = interruption(environment, selection.content === 'documents' && file === STDOUT)
  const shown = progress(environment)
  // An archive written to stdout must not be mixed with messages, so those go to stderr.
  const said = report(file === STDOUT ? environment.stderr : environment.stdout, options)
  const { scope, content } = selection
  await withAdmin({ url, access: 'read', salvages: true, signal }, environment, async (admin, owned) => {
    const decryption = await decryptionFor(admin, { ...options, ...scope }, environment)
    const storage = options.files === false ? undefined : owned.add(await admin.openFiles(options.files))
    if (options.decryptFilesTo !== undefined) await decryption?.writeFilesTo(options.decryptFilesTo, storage)
    const files = new SourceFiles(storage, scope, pieceCounter('reading files', { shown, signal }))
    await files.compareWith(admin)
    if (content === 'everything') await files.nameOmitted(admin)
    if (options.files === false) environment.stderr.write('Files are skipped; joinery copy-files saves them.\n')
    // Read the webhooks before the documents, so that no event after the backup counts as delivered.
    const webhooks = options.webhooks ? webhooksPiece(await admin.webhooks()) : undefined
    if (content === 'everything' && !webhooks) environment.stderr.write(await webhooksLeftOut(admin))
    const records: DamagedRecord[] = []
    const total = await admin.countDocuments?.(scope)
    const stored = admin.read({ ...selection, onDamaged: (record) => records.push(record) })
    const chunks = decryption?.rewrite(stored) ?? stored
    const pieces = async function* () {
      if (webhooks) yield webhooks
      yield* files.read()
    }
    const all = webhooks || (await files.hasPieces()) ? archiveWithFiles(chunks, pieces()) : chunks
    let done = 0
    const onDocument: typeof said.onHash = (key, hash) => {
      done += 1
      shown.update('writing', done, total)
      said.onHash(key, hash)
    }
    const totals = await writeArchive(all, { path: file, gzip, signal, onDocument }, environment).finally(shown.end)
    said.end(totals, files.count)
    printLeftOut(environment.stderr, { records, ...admin.storeDamage })
    requireIntact(files.damaged, files.missing)
    if (records.length > 0 || admin.storeDamage !== undefined) {
      throw new DamagedDataError(
        'the store is damaged',
        'All undamaged data was written. Run joinery verify for recovery steps.',
      )
    }
    decryption?.requireComplete()
  })
}

/** Loads the cryptography only if it is asked for. */
export async function decryptionFor(
  admin: Admin,
  flags: DecryptFlags & Scope,
  environment: Environment,
): Promise<Decryption | undefined> {
  if ((flags.decryptAs ?? flags.recoveryCodeFile ?? flags.decryptFilesTo) === undefined) return undefined
  return (await import('./decrypt.ts')).openDecryption(admin, flags, environment)
}
