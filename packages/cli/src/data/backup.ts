/** `joinery backup` and `joinery export`: archive a store, directly or through the server that has it open. */

import { documentShown } from '@joinery/server'
import { missingWritesNote, withLeftOut, withMissingSettings } from '@joinery/server/internal'
import { archiveWithFiles, countDocuments, encodeArchive, readStore, type Scope } from '@joinery/storage/archive'
import type { StoreUrl } from '@joinery/storage/url'
import { type DamagedRecord, requireFinished, type Store } from '@joinery/sync'
import { openUsedObject } from '../cloudflare/open-object.ts'
import type { Environment } from '../environment.ts'
import { lockingNode } from '../node/backup-socket.ts'
import { STDOUT } from '../options.ts'
import { type Opened, openOrRunning } from '../running.ts'
import { requireNew, writeArchive } from './archive-file.ts'
import { requiringCredentials } from './backup-settings.ts'
import { webhooksPiece } from './carried-webhooks.ts'
import { adviseToStop, DamagedDataError, openDespiteDamage } from './damage.ts'
import type { DecryptFlags, Decryption } from './decrypt.ts'
import { DocumentFiles, type FilesFlag } from './document-files.ts'
import { filesKnownTo } from './files-source.ts'
import { interruption } from './interruption.ts'
import { printLeftOut } from './left-out.ts'
import { progress } from './progress.ts'
import { type ReportFlags, report } from './report.ts'
import { storeOrObject } from './stores.ts'
import { webhooksLeftOut } from './webhooks-left-out.ts'

export interface BackupOptions extends ReportFlags, FilesFlag {
  readonly store: string
  readonly file: string
  readonly gzip: boolean
  readonly webhooks?: boolean
}

export interface ExportOptions extends BackupOptions, DecryptFlags {
  readonly scope: Scope
}

interface Selection {
  readonly content: 'documents' | 'everything'
  readonly scope: Scope
  /** Include the value of each document as JSON. */
  readonly values: boolean
}

export function backupStore(options: BackupOptions, environment: Environment): Promise<void> {
  return write(options, { content: 'everything', scope: {}, values: false }, environment)
}

export function exportDocuments({ scope, ...options }: ExportOptions, environment: Environment): Promise<void> {
  return write(options, { content: 'documents', scope, values: options.decryptAs === undefined }, environment)
}

async function write(
  { file, gzip, ...options }: BackupOptions & DecryptFlags,
  selection: Selection,
  environment: Environment,
): Promise<void> {
  const url = storeOrObject(options, environment)
  requireNew(file)
  const signal = interruption(environment, selection.content === 'documents' && file === STDOUT)
  const shown = progress(environment)
  // An archive written to stdout must not be mixed with messages, so those go to stderr.
  const said = report(file === STDOUT ? environment.stderr : environment.stdout, options)
  const damage: Damage = { records: [] }
  const open = (store: StoreUrl) =>
    openDespiteDamage(store, ({ message }, isCurrent) => {
      damage.store = message
      damage.isCurrent = isCurrent
    })
  const isObject = url.kind === 'object'
  const opened = await (isObject
    ? openUsedObject(url, { signal })
    : openOrRunning(url, environment.stderr, open).catch((error: unknown) => lockingNode(url, error, environment)))
  const files = new DocumentFiles({ environment, shown, signal })
  try {
    const decryption = await decryptionFor(opened, { ...options, ...selection.scope }, environment)
    const known = await filesKnownTo(opened)
    await files.openFrom(url, { ...options, ...known }, selection.scope)
    if (selection.content === 'everything') await files.nameOmitted(known)
    if (options.files === false) environment.stderr.write('Files are skipped; joinery copy-files saves them.\n')
    const webhooks = options.webhooks ? await webhooksPiece(opened) : undefined
    if (selection.content === 'everything' && !webhooks) environment.stderr.write(await webhooksLeftOut(opened))
    const { total, chunks: stored } = await archiveOf(opened, { ...selection, damage, isObject }, environment)
    const chunks = decryption?.rewrite(stored) ?? stored
    const pieces = async function* () {
      if (webhooks) yield webhooks
      yield* files.read(selection.scope)
    }
    const all = webhooks || (await files.areThere(selection.scope)) ? archiveWithFiles(chunks, pieces()) : chunks
    let done = 0
    const onDocument: typeof said.onHash = (key, hash) => {
      done += 1
      shown.update('writing', done, total)
      said.onHash(key, hash)
    }
    const totals = await writeArchive(all, { path: file, gzip, signal, onDocument }, environment).finally(shown.end)
    said.end(totals, files.count)
    printLeftOut(environment.stderr, damage)
    files.requireIntact()
    if (damage.records.length > 0 || damage.store !== undefined) {
      throw new DamagedDataError(
        'the store is damaged',
        'All undamaged data was written. Run joinery verify for recovery steps.',
      )
    }
    decryption?.requireComplete()
  } catch (error) {
    throw adviseToStop(opened, error)
  } finally {
    await files.close()
    if ('store' in opened) await opened.store.close()
  }
}

/** Loads the cryptography only if it is asked for. */
export async function decryptionFor(
  opened: Opened,
  flags: DecryptFlags & Scope,
  environment: Environment,
): Promise<Decryption | undefined> {
  if (flags.decryptAs === undefined && flags.recoveryCodeFile === undefined) return undefined
  return (await import('./decrypt.ts')).openDecryption(opened, flags, environment)
}

interface Source {
  readonly chunks: AsyncIterable<Uint8Array>
  /** The number of documents, if it is known in advance. */
  readonly total: number | undefined
}

/** Damage found while opening and reading the store. */
interface Damage {
  readonly records: DamagedRecord[]
  store?: string
  isCurrent?: boolean
}

type Reading = Selection & { readonly damage: Damage; readonly isObject: boolean }

async function archiveOf(opened: Opened, selection: Reading, { nowMs }: Environment): Promise<Source> {
  const onDamaged = (record: DamagedRecord): void => void selection.damage.records.push(record)
  if ('running' in opened) return { chunks: opened.running.read({ ...selection, onDamaged }), total: undefined }
  const { store } = opened
  await requireFinished(store)
  const { damage, scope } = selection
  // If the store has lost writes, note that in the archive, but do not fail the backup.
  const note = damage.store ?? (await missingWritesNote(store))
  const noted = note === undefined ? damage : { ...damage, store: note }
  return { chunks: encoded(store, { ...selection, damage: noted }, nowMs()), total: await countDocuments(store, scope) }
}

function encoded(
  store: Store,
  { content, scope, values, damage, isObject }: Reading,
  nowMs: number,
): AsyncIterable<Uint8Array> {
  const header = { content, scope, storeId: store.identity.storeId, madeAt: new Date(nowMs).toISOString() }
  const items = readStore(
    withMissingSettings(store, () => nowMs),
    {
      content,
      scope,
      expiredMs: nowMs,
      onDamaged: ({ record }) => damage.records.push(record),
    },
  )
  const noted = content === 'everything' ? withLeftOut(items, damage, nowMs) : items
  const all = isObject && content === 'everything' ? requiringCredentials(noted) : noted
  return encodeArchive(header, all, values ? { show: documentShown } : {})
}
