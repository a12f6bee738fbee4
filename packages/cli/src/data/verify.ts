/** `joinery verify`: checks a store and its files for damage, directly or through the server that has it open. */

import { type FileHandle, open } from 'node:fs/promises'
import { acceptLoss, type Finding, type Verified, type VerifyOptions, verifyStore } from '@joinery/server/internal'
import type { Scope } from '@joinery/storage/archive'
import type { StoreUrl } from '@joinery/storage/url'
import { type DamagedRecord, DamagedRecordError, DamagedStoreError, requireFinished } from '@joinery/sync'
import { isCompanionTenant } from '@joinery/sync/internal'
import type { ObjectUrl } from '../cloudflare/object-url.ts'
import { openUsedObject } from '../cloudflare/open-object.ts'
import type { Environment } from '../environment.ts'
import { UsageError } from '../failure.ts'
import { printLine } from '../output.ts'
import { printable } from '../printable.ts'
import { type Opened, reach } from '../running.ts'
import { requireNew } from './archive-file.ts'
import { adviseToStop, DamagedDataError, describeRecord, openDespiteDamage } from './damage.ts'
import { MISSING_ADVICE } from './damaged-files.ts'
import { DocumentFiles, type FilesFlag } from './document-files.ts'
import { filesKnownTo, type KnownFiles, MissingFilesError } from './files-source.ts'
import { interrupted, interruption } from './interruption.ts'
import { progress } from './progress.ts'
import { storeOrObject } from './stores.ts'

export interface VerifyFlags extends FilesFlag {
  readonly store: string
  readonly scope: Scope
  /** The path of a new file to which the readable content of damaged documents is written. */
  readonly extract?: string
  readonly repair: boolean
  readonly json: boolean
}

/** What each kind of damage means, and what to do about it. */
const KINDS = {
  nothing: [
    'its content is intact',
    'If the content is intact, a server repairs the document on detecting the damage. To repair it now, run joinery verify --repair.',
  ],
  grants: [
    'its content is intact, its grants are lost',
    'After the repair, a document that lost its grants is closed: reopen it with joinery access reopen, and grant its roles again.',
  ],
  name: [
    'its content is intact; its name and number are lost, and the repair names it "Recovered after damage"',
    'After the repair, find the version in the version list of its document, and rename or delete it.',
  ],
  changes: [
    'changes are lost',
    'If a running server has the document in memory, it is repairing it now: run joinery verify again. Otherwise, lost changes are recovered when an owner opens the document on a device that has them. If no device has them, save the readable parts with --extract FILE, then accept the loss with --repair.',
  ],
  refilled: [
    'some or all of the damaged content is covered by a copy that a device re-uploaded earlier',
    'A document whose content may be complete is repaired when an owner opens it on a device that has a copy. Alternatively, check its value with --extract FILE, then accept it with --repair.',
  ],
  place: [
    'the files written by this store are missing from it',
    'Check that the file location is correct and mounted, or specify it with --files. If the files are lost, run joinery claim-files.',
  ],
  version: [
    'its content is lost',
    'A kept version cannot be recovered from a device or by an import, and --repair deletes it. If the version is still in the document history, name it again after the repair. Otherwise, restore an earlier backup into a new store and read the version there.',
  ],
  everything: [
    'it is completely unreadable',
    'For an unreadable document, make a backup and restore it into a new store. Devices will then re-upload the document; you can also import it from an earlier backup.',
  ],
  unreadableVersion: [
    'it is completely unreadable',
    'To remove an unreadable kept version, make a backup and restore it into a new store. Only an earlier backup still has the version.',
  ],
  receipt: ['retries of its request will fail', 'A damaged receipt is removed when it expires.'],
  value: [
    'it cannot be read',
    'Servers deny any access that depends on a damaged setting. Replace it with --repair, then set it again. If it stays damaged, make a backup and restore it into a new store.',
  ],
  missing: [
    'it was uploaded, but is missing from the file storage',
    `If an import was interrupted, run it again with --existing skip. Otherwise, add each missing file again, or import it from a backup. ${MISSING_ADVICE}`,
  ],
  file: [
    'its content does not match its hash, or its record is damaged',
    'Add each damaged file to its document again, or import it from an earlier backup.',
  ],
  writes: [
    'it lacks acknowledged writes',
    'The store is an older copy, or the disk has lost its most recent writes. Devices will re-upload the changes they have. Redo any other recent operations, such as changes to rules, roles and keys, then accept the loss with --repair.',
  ],
  counters: [
    'change feed positions or document numbers would be reused',
    'While a counter is too low, writes fail or are missing from the change feed. Raise it with --repair.',
  ],
  store: [
    'other damage may be hidden',
    'Do not serve a store whose database files are damaged. Back up the readable data, or use an earlier backup, and restore it into a new store.',
  ],
} as const

/** Describes how a damaged setting was repaired, keyed by setting name prefix. */
const REPLACED = [
  ['rules/', 'the rule list is now empty; set the rules again, including those for fields'],
  ['key/', 'the key was removed; create another one with joinery keys create'],
  ['identity/', 'the public keys of one person were removed; their devices must publish them again'],
  ['sign-out/', 'all tokens issued until now are revoked'],
  ['limits/', 'the tenant is blocked, or the limits for all tenants are removed; set them again with joinery limits'],
  ['own/webhooks/', 'the webhook was removed; add it again'],
  ['own/file-list/', 'the entry was removed; the loss of this file would go unnoticed until it is added again'],
  ['own/', 'the setting was removed; servers will recreate it'],
  ['future-token/', 'nothing is lost'],
  ['lost-grants/', 'nothing is lost'],
] as const

const UNKNOWN_SETTING =
  'its name is damaged; tokens may be revoked, and tenants without rules closed. Check rules and keys'

type Kind = keyof typeof KINDS

function kindOf({ record: { type, tenant = '' }, lost, mayBeComplete }: Finding): Kind {
  if (lost === undefined) return type === 'value' ? type : 'receipt'
  if (mayBeComplete) return 'refilled'
  if (!isCompanionTenant(tenant) || lost === 'nothing') return lost
  return lost === 'grants' ? 'name' : lost === 'changes' ? 'version' : 'unreadableVersion'
}

/** Prints each finding and tracks the kinds of damage that remain unrepaired. */
class Findings {
  readonly #print: (text: string, json: object) => void
  readonly #remaining: Kind[] = []

  constructor(print: (text: string, json: object) => void) {
    this.#print = print
  }

  add(kind: Kind, name: string, json: object, isRepaired = false): void {
    const done = kind === 'version' ? 'deleted' : 'repaired'
    this.#print(printable(`${isRepaired ? done : 'damaged'} ${name}: ${KINDS[kind][0]}`), json)
    if (!isRepaired) this.#remaining.push(kind)
  }

  addReplaced(record: DamagedRecord): void {
    const advice = REPLACED.find(([prefix]) => record.id.startsWith(prefix))?.[1] ?? UNKNOWN_SETTING
    const text = `repaired ${describeRecord(record)}: ${record.id.endsWith('-changed') ? 'nothing is lost' : advice}`
    this.#print(printable(text), { damaged: 'value', id: record.id, isRepaired: true })
  }

  addMissing({ steps, isAccepted }: NonNullable<Verified['missing']>): void {
    const json = { damaged: 'writes', missingSteps: steps, isRepaired: isAccepted }
    if (isAccepted) this.#print('accepted that the store lacks acknowledged writes', json)
    else this.add('writes', 'store', json)
  }

  /** Throws `DamagedDataError` if any damage remains unrepaired. */
  requireNone(): void {
    const { length } = this.#remaining
    if (length === 0) return
    const advice = [...new Set(this.#remaining)].map((kind) => KINDS[kind][1]).join('\n')
    throw new DamagedDataError(`found ${length} integrity ${length === 1 ? 'error' : 'errors'}`, advice)
  }
}

export async function verify(flags: VerifyFlags, environment: Environment): Promise<void> {
  const url = storeOrObject(flags, environment)
  if (url.kind === 'object' && flags.repair)
    throw new UsageError('--repair is not available on a Durable Object', 'Make a backup, and restore it elsewhere.')
  if (flags.extract !== undefined) requireNew(flags.extract)
  const print = (text: string, json: object) => printLine(environment.stdout, flags.json ? json : text)
  const findings = new Findings(print)
  // If the database files themselves are damaged, leave them untouched: servers would reject them even after a repair.
  let { repair } = flags
  const storeDamaged = ({ message }: DamagedStoreError) => {
    repair = false
    findings.add('store', `store (${message})`, { damaged: 'store', message })
  }
  try {
    const opened = await (url.kind === 'object'
      ? openUsedObject(url)
      : reach(url, () => openDespiteDamage(url, storeDamaged)))
    try {
      const verified = await verifyOpened({ url, opened, findings }, { ...flags, repair }, environment)
      const { documents, receipts, values, files, missing, lowCounters, unchecked } = verified
      if (lowCounters)
        findings.add('counters', 'counters', { damaged: 'counters', ...lowCounters }, lowCounters.isRepaired)
      if (unchecked !== undefined) environment.stderr.write(uncheckedWarning(unchecked))
      if (missing !== undefined) findings.addMissing(missing)
      const counts = `${documents} documents, ${receipts} receipts, ${values} values, ${files} files`
      print(`${counts} are intact`, { documents, receipts, values, files, unchecked })
    } catch (error) {
      throw adviseToStop(opened, error)
    } finally {
      if ('store' in opened) await opened.store.close()
    }
  } catch (error) {
    if (!(error instanceof DamagedStoreError)) throw error
    storeDamaged(error)
  }
  findings.requireNone()
}

function uncheckedWarning(count: number): string {
  const records = count === 1 ? '1 record has' : `${count} records have`
  return `Warning: ${records} no checksum, so damage to that data cannot be detected. Either an earlier release wrote the data, or checksums were removed. Run joinery migrate to create a copy with checksums.\n`
}

interface Subject {
  readonly url: StoreUrl | ObjectUrl
  readonly opened: Opened
  readonly findings: Findings
}

async function verifyOpened(
  { url, opened, findings }: Subject,
  flags: VerifyFlags,
  environment: Environment,
): Promise<Verified & { readonly files: number }> {
  const { scope, extract } = flags
  const signal = interruption(environment)
  const shown = progress(environment)
  const files = new DocumentFiles({ environment, shown, signal })
  let extracted: FileHandle | undefined
  const onFinding = async (finding: Finding): Promise<void> => {
    const { record, lost, mayBeComplete, value, kept, isRepaired = false } = finding
    const { type, tenant, id } = record
    if (value !== undefined) await extracted?.appendFile(`${JSON.stringify({ tenant, id, lost, value })}\n`)
    if (type === 'value' && isRepaired) return findings.addReplaced(record)
    const json = { damaged: type, tenant, id, lost, mayBeComplete, kept, isRepaired }
    findings.add(kindOf(finding), describeRecord(record, kept), json, isRepaired)
  }
  try {
    const known = await filesUnlessDamaged(opened, environment)
    const onMissing = (error: unknown): void => {
      if (!(error instanceof MissingFilesError)) throw error
      findings.add('place', 'place for files', { damaged: 'place', message: error.message })
      environment.stderr.write(`Warning: ${error.message}.\n`)
    }
    if (known !== undefined) await files.openFrom(url, { ...flags, ...known }, scope).catch(onMissing)
    if (extract !== undefined) extracted = await open(extract, 'ax', 0o600)
    const onProgress = (documents: number) => shown.update('verifying', documents)
    const options = { scope, extracts: extract !== undefined, onFinding, onProgress, signal }
    const verified = await verifyRecords(opened, { ...options, repairs: flags.repair }, environment)
    for await (const _ of files.read(scope));
    for (const { tenant, document: id, hash } of files.damaged) {
      const name = `file ${hash} of ${describeRecord({ type: 'head', tenant, id })}`
      findings.add('file', name, { damaged: 'file', tenant, id, hash })
    }
    for (const { tenant, document: id, hash } of files.missing) {
      const name = `file ${hash} of ${describeRecord({ type: 'head', tenant, id })}`
      findings.add('missing', name, { damaged: 'file', tenant, id, hash, isMissing: true })
    }
    return { ...verified, files: files.count }
  } catch (error) {
    throw signal.aborted ? interrupted() : error
  } finally {
    shown.end()
    await extracted?.close()
    await files.close()
  }
}

/** Reads the store's file metadata. If it is damaged, warns and returns undefined so that verification continues. */
async function filesUnlessDamaged(opened: Opened, { stderr }: Environment): Promise<KnownFiles | undefined> {
  try {
    return await filesKnownTo(opened)
  } catch (error) {
    if (!(error instanceof DamagedRecordError)) throw error
    stderr.write('Warning: files were not verified because the record of their location is damaged.\n')
    return undefined
  }
}

async function verifyRecords(
  opened: Opened,
  { repairs, ...options }: Omit<VerifyOptions, 'repair'> & { readonly repairs: boolean },
  { nowMs }: Environment,
): Promise<Verified> {
  if ('running' in opened) {
    const verified = await opened.running.verify?.({ ...options, repairs })
    if (verified !== undefined) return verified
    throw new UsageError(
      'the running server is an older release without checksums',
      'Upgrade or stop it, then try again.',
    )
  }
  const { store } = opened
  await requireFinished(store)
  return verifyStore(store, { ...options, repair: repairs ? (key) => acceptLoss(store, key, nowMs()) : undefined })
}
