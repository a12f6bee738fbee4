/** `joinery verify`: checks a store and its files for damage. */

import { type FileHandle, open } from 'node:fs/promises'
import { type Finding, kindOfSetting, type Resources, SourceFiles, type Verified } from '@joinery/server/internal'
import type { Scope } from '@joinery/storage/archive'
import { type DamagedRecord, DamagedRecordError, DamagedStoreError } from '@joinery/sync'
import { isCompanionTenant } from '@joinery/sync/internal'
import { withAdmin } from '../../admin/open-admin.ts'
import { storeOrObject } from '../../admin/stores.ts'
import type { FilesFlag, OpenedAdmin } from '../../admin/types.ts'
import { requireNew } from '../../data/archive-file.ts'
import { MISSING_ADVICE } from '../../data/damaged-files.ts'
import { pieceCounter } from '../../data/files-report.ts'
import { DamagedDataError, describeRecord } from '../../failures/damage.ts'
import type { Environment } from '../../process/environment.ts'
import { interrupted, interruption } from '../../process/interruption.ts'
import { printLine } from '../../process/output.ts'
import { printable } from '../../process/printable.ts'
import { progress } from '../../process/progress.ts'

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
    const text = `repaired ${describeRecord(record)}: ${kindOfSetting(record.id)?.repaired ?? UNKNOWN_SETTING}`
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
  if (flags.extract !== undefined) requireNew(flags.extract)
  const print = (text: string, json: object) => printLine(environment.stdout, flags.json ? json : text)
  const findings = new Findings(print)
  const storeDamaged = (message: string) => findings.add('store', `store (${message})`, { damaged: 'store', message })
  const access = flags.repair ? 'repair' : 'read'
  try {
    await withAdmin({ url, access, salvages: true, isQuiet: true }, environment, async (admin, owned) => {
      if (admin.storeDamage?.store !== undefined) storeDamaged(admin.storeDamage.store)
      const verified = await verifyOpened({ admin, owned, findings }, flags, environment)
      const { documents, receipts, values, files, missing, lowCounters, unchecked } = verified
      if (lowCounters)
        findings.add('counters', 'counters', { damaged: 'counters', ...lowCounters }, lowCounters.isRepaired)
      if (unchecked !== undefined) environment.stderr.write(uncheckedWarning(unchecked))
      if (missing !== undefined) findings.addMissing(missing)
      const counts = `${documents} documents, ${receipts} receipts, ${values} values, ${files} files`
      print(`${counts} are intact`, { documents, receipts, values, files, unchecked })
    })
  } catch (error) {
    if (!(error instanceof DamagedStoreError)) throw error
    storeDamaged(error.message)
  }
  findings.requireNone()
}

function uncheckedWarning(count: number): string {
  const records = count === 1 ? '1 record has' : `${count} records have`
  return `Warning: ${records} no checksum, so damage to that data cannot be detected. Either an earlier release wrote the data, or checksums were removed. Run joinery migrate to create a copy with checksums.\n`
}

interface Subject {
  readonly admin: OpenedAdmin
  readonly owned: Resources
  readonly findings: Findings
}

async function verifyOpened(
  subject: Subject,
  flags: VerifyFlags,
  environment: Environment,
): Promise<Verified & { readonly files: number }> {
  const { admin, owned, findings } = subject
  const { scope, extract } = flags
  const signal = interruption(environment)
  const shown = progress(environment)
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
    const onPiece = pieceCounter('reading files', { shown, signal })
    const files = await filesToVerify(subject, { ...flags, onPiece }, environment)
    if (extract !== undefined) extracted = owned.add(await open(extract, 'ax', 0o600))
    const onProgress = (documents: number) => shown.update('verifying', documents)
    const options = { scope, extracts: extract !== undefined, onFinding, onProgress, signal }
    // If the database files themselves are damaged, servers would reject them even after a repair.
    const verified = await admin.verify({ ...options, repairs: flags.repair && admin.storeDamage === undefined })
    for await (const _ of files.read());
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
  }
}

/** Reports missing files and a damaged record of their location instead of throwing, so that verification continues. */
async function filesToVerify(
  { admin, owned, findings }: Subject,
  { files: place, scope, onPiece }: VerifyFlags & { readonly onPiece: () => void },
  { stderr }: Environment,
): Promise<SourceFiles> {
  let isMissing = false
  const onMissing = ({ message }: Error): void => {
    isMissing = true
    findings.add('place', 'place for files', { damaged: 'place', message })
    stderr.write(`Warning: ${message}.\n`)
  }
  const warnIfDamaged = (error: unknown): undefined => {
    if (!(error instanceof DamagedRecordError)) throw error
    stderr.write('Warning: files were not verified because the record of their location is damaged.\n')
  }
  const storage = place === false ? undefined : await admin.openFiles(place, onMissing).catch(warnIfDamaged)
  const files = new SourceFiles(owned.add(storage), scope, onPiece)
  if (!isMissing) await files.compareWith(admin)
  return files
}
