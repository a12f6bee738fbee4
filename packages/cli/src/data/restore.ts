/** `joinery restore` and `joinery import`: write the content of an archive into a store. */
import {
  documentsAmong,
  ImportGuard,
  isUnnamedMark,
  type LeftOut,
  leftOutValue,
  markUnnamed,
  restoredInvitations,
  unnamedMarksOf,
} from '@joinery/server/internal'
import { importArchive, type PieceListener, type Scope } from '@joinery/storage/archive'
import { requireImportable, restoreBackup } from '@joinery/storage/internal'
import { formatStoreUrl, openStore } from '@joinery/storage/url'
import { type DocumentKey, requireFinished, type Store } from '@joinery/sync'
import { objectTarget } from '../cloudflare/restore-target.ts'
import type { Environment } from '../environment.ts'
import { isMissing, openIfPresent, withStore } from '../existing-store.ts'
import { nodeRestoreAdvice } from '../node/restore-advice.ts'
import { defined } from '../options.ts'
import { printLine } from '../output.ts'
import { printable } from '../printable.ts'
import { warnIfIncomplete } from '../running.ts'
import { fileBytes } from './archive-file.ts'
import { RestoredWebhooks } from './carried-webhooks.ts'
import { DamagedDataError } from './damage.ts'
import { DocumentFiles, type FilesFlag } from './document-files.ts'
import { interruption } from './interruption.ts'
import { joinBackups } from './join-backups.ts'
import { leftOutAdvice, printGuarded, printLeftOut } from './left-out.ts'
import { progress } from './progress.ts'
import { type ReportFlags, report } from './report.ts'
import { restoreWarning } from './restore-warning.ts'
import { lastingStore, storeOrObject } from './stores.ts'

export interface RestoreOptions extends ReportFlags, FilesFlag {
  readonly store: string
  readonly file: string
}

export interface RestoreFlags {
  readonly tenant?: string
  readonly allowOversized?: boolean
  readonly webhooks?: boolean
  readonly withdrawInvitations?: boolean
}

export async function restoreStore(
  options: RestoreOptions & RestoreFlags & { readonly more: readonly string[] },
  environment: Environment,
): Promise<void> {
  const url = storeOrObject(options, environment)
  const target = url.kind === 'object' ? objectTarget(url, options, environment) : url
  const { tenant } = target.kind === 'object' ? target : options
  const open = joinBackups(await Promise.all([options.file, ...options.more].map(fileBytes)), tenant)
  const webhooks = new RestoredWebhooks(options.webhooks === true, tenant)
  const signal = interruption(environment)
  const shown = progress(environment)
  const said = report(environment.stdout, options)
  const files = new DocumentFiles({ environment, shown, signal })
  let to: Store | undefined
  let backupMs: number | undefined
  const openTarget = async ({ madeAt }: { readonly madeAt: string }): Promise<Store> => {
    backupMs = Date.parse(madeAt)
    if (target.kind === 'object') {
      const object = await target.open(signal)
      files.openForObject(object, options)
      to = object.store
      return to
    }
    to = await openStore(target)
    await warnIfIncomplete({ store: to }, environment.stderr)
    await files.openFor(to, target, options)
    return to
  }
  const withdraw = options.withdrawInvitations === true
  let invitations = 0
  let leftOut: LeftOut | undefined
  const onFilled = async (): Promise<void> => {
    invitations = await restoredInvitations(to!, { nowMs: Date.now(), withdraw })
    await files.list({}, backupMs)
    await webhooks.addTo(to!)
    leftOut = await takeLeftOut(to!)
  }
  const onPiece: PieceListener = (piece) => {
    webhooks.note(piece)
    return files.write(piece, defined({ tenant }))
  }
  if (target.kind !== 'object') await files.checkTarget(target, options)
  try {
    const restoring = restoreBackup(open, {
      inspect: target.kind === 'object' ? target : {},
      to: openTarget,
      signal,
      onPiece,
      onFilled,
      onHash: said.onHash,
      onProgress: ({ phase, done, total }) => shown.update(phase, done, total),
    })
    const restored = await restoring.finally(shown.end)
    if (restored.isResumed) environment.stderr.write('Continued an interrupted restore.\n')
    const nodeAdvice = target.kind === 'object' ? undefined : await nodeRestoreAdvice(to!)
    environment.stderr.write(nodeAdvice ?? restoreWarning(invitations, withdraw, target.kind !== 'object'))
    said.end(restored, files.count)
    if (nodeAdvice === undefined) environment.stderr.write(webhooks.notice)
    files.reportLeftOut(options.file)
    files.reportLost()
    requireWhole(leftOut, environment)
  } finally {
    await (to?.close() ?? Promise.resolve()).finally(() => files.close())
  }
}

/** Reads the backup's list of omitted records and deletes it, so that later backups do not inherit it. */
async function takeLeftOut(restored: Store): Promise<LeftOut | undefined> {
  const text = await restored.value(leftOutValue)
  if (text === undefined) return undefined
  const leftOut = JSON.parse(text) as LeftOut
  // Add the markers for omitted documents with unknown ids, since backups from earlier releases lack them.
  await markUnnamed(restored, unnamedMarksOf(leftOut))
  await restored.setValue(leftOutValue, undefined)
  return leftOut
}

/** Throws `DamagedDataError` if the backup was taken from a damaged store. */
function requireWhole(leftOut: LeftOut | undefined, { stderr }: Environment): void {
  if (leftOut === undefined) return
  printLeftOut(stderr, leftOut)
  throw new DamagedDataError('the backup was taken from a damaged store and is incomplete', leftOutAdvice(leftOut))
}

const RULES = 'rules/'

/** Warns about tenants without access rules. Imports skip rules, so anyone can open a document with no grants. */
async function warnOfMissingRules(store: Store, tenants: readonly string[], { stderr }: Environment): Promise<void> {
  const present = new Set<string>()
  for (const { name } of await store.values(RULES, ({ record }) => void present.add(record.id))) present.add(name)
  for (const tenant of tenants.filter((each) => !present.has(RULES + each))) {
    const text = `Warning: the rules of tenant ${JSON.stringify(tenant)} were not imported. Until you set them, documents without grants are open to everyone in that tenant.`
    stderr.write(`${printable(text)}\n`)
  }
}

export interface ImportOptions extends RestoreOptions {
  readonly scope: Scope
  readonly existing: 'refuse' | 'skip'
}

export async function importDocuments(options: ImportOptions, environment: Environment): Promise<void> {
  const { scope, existing, json } = options
  const url = lastingStore(options.store)
  const open = await fileBytes(options.file)
  const signal = interruption(environment)
  const shown = progress(environment)
  const said = report(environment.stdout, options)
  const isNew = isMissing(url)
  const files = new DocumentFiles({ environment, shown, signal })
  await files.checkTarget(url, options)
  const openTarget = async (): Promise<Store> => {
    const existing = await openIfPresent(url)
    if (existing === undefined) await requireImportable(open, { scope, signal })
    return existing ?? (await openStore(url))
  }
  await withStore(openTarget(), async (to) => {
    await requireFinished(to)
    await warnIfIncomplete({ store: to }, environment.stderr)
    await files.openFor(to, url, options)
    if (isNew) environment.stderr.write(`Created the store ${formatStoreUrl(url)}.\n`)
    let leftOut: LeftOut | undefined
    const unnamed: string[] = []
    const ruled: string[] = []
    const guard = new ImportGuard(to)
    const isInScope = ({ tenant, id }: DocumentKey) => tenant === (scope.tenant ?? tenant) && id === (scope.id ?? id)
    const importing = importArchive({
      open,
      to,
      scope,
      existing,
      guard,
      signal,
      onValue(name, value) {
        if (isUnnamedMark(name)) unnamed.push(name)
        if (name.startsWith(RULES)) ruled.push(name.slice(RULES.length))
        if (name !== leftOutValue) return
        environment.stderr.write('Warning: the backup was taken from a damaged store.\n')
        leftOut = JSON.parse(value) as LeftOut
        unnamed.push(...unnamedMarksOf(leftOut))
        printLeftOut(environment.stderr, leftOut)
      },
      onUnrelated: (key) => files.skip(key),
      onPieceFound: (piece) => files.note(piece, scope, guard),
      async onAccepted() {
        await guard.markLeftOut([...documentsAmong(leftOut?.records ?? []).filter(isInScope), ...files.documents])
        if (scope.id === undefined) await markUnnamed(to, unnamed, scope.tenant)
        await files.announce()
      },
      onPiece: (piece) => files.write(piece, scope, guard),
      onHash: said.onHash,
      onProgress: ({ phase, done }) => shown.update(phase, done),
    })
    const { imported, skipped } = await importing
      .finally(shown.end)
      .finally(() => printGuarded(environment.stderr, guard))
    await files.list(scope)
    await warnOfMissingRules(
      to,
      ruled.filter((tenant) => tenant === (scope.tenant ?? tenant)),
      environment,
    )
    const text = `${imported} documents imported, ${skipped} skipped${files.count > 0 ? `, ${files.count} files` : ''}`
    printLine(environment.stdout, json ? { imported, skipped, ...(files.count > 0 && { files: files.count }) } : text)
    files.reportLeftOut(options.file)
    files.reportLost()
  }).finally(() => files.close())
}
