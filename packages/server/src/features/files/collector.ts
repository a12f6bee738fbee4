/**
 * Garbage-collects unused files. Each file is first evaluated from the listing. Before a file is updated or removed, it
 * is locked and evaluated again, with fresh reads of its pieces, its document and the file store's ownership marks.
 */
import type { DocumentKey, Store } from '@joinery/sync'
import type { KeptVersions } from '../../documents/kept-versions.ts'
import type { DocumentLoader } from '../../documents/loaded-document.ts'
import { boundTo } from './bindings.ts'
import { hasEnded } from './deletions.ts'
import { damagedFile } from './errors.ts'
import { isListed, isWithheld, listFile, unlistFile } from './expected-files.ts'
import type { FileLocks } from './file-locks.ts'
import { advanceToken } from './history-token.ts'
import { ownedSinceMs } from './ownership.ts'
import { folderOfDocument, folderOfTenant } from './pieces.ts'
import { forgetRecipient } from './recipient.ts'
import { type Binding, DAMAGED, readRecord, writeRecord } from './record.ts'
import { isInHistory, type KeptReferences, keptReferences, readReferrer } from './referrer.ts'
import { type RemovalContext, removeListed } from './removal.ts'
import type { ServicePeriod } from './service-period.ts'
import { type StoredFile, storedFile, storedFiles } from './stored-files.ts'
import { judgeComplete, judgeIncomplete, type Referrer, type Verdict } from './verdict.ts'

export interface SweepOptions extends RemovalContext {
  readonly store: Store
  readonly loader: Pick<DocumentLoader, 'load'>
  readonly keptVersions?: KeptVersions | undefined
  readonly locks: FileLocks
  readonly period: ServicePeriod
  readonly filesKeptMs: number
  readonly nowMs: () => number
  /** Aborting this signal stops the sweep before the next file. */
  readonly signal: AbortSignal
}

/** A document that was just deleted. */
export interface Deletion {
  readonly key: DocumentKey
  /** Whether this server is currently receiving an upload into the given folder. */
  readonly isUploading: (folder: string) => boolean
}

/** Identifies a tenant that needs space for an upload. Files of its deleted documents may be removed early. */
interface Shortage {
  readonly tenant: string
}

/**
 * The files of a deleted document are retained for 7 days, because this store may be an undetected copy that shares its
 * files with the original. The delay gives the original time to detect the copy.
 */
const HELD_MS = 604_800_000

/** Counts the items of one kind that a sweep has skipped, and keeps a few examples. */
export class Findings {
  count = 0
  readonly examples: string[] = []

  add(name: string): void {
    this.count += 1
    if (this.examples.length < EXAMPLES_MAX) this.examples.push(name)
  }
}

const EXAMPLES_MAX = 5

interface Judged {
  readonly verdict: Verdict
  readonly key: DocumentKey | undefined
  /** The file's current binding. Set only if the file is complete and its document refers to it. */
  readonly used?: Binding | undefined
}

const isWhole = (verdict: Verdict): boolean => verdict.action === 'remove' && verdict.reason !== 'leftover'

const isDeletion = (verdict: Verdict): boolean =>
  verdict.action === 'update'
    ? verdict.record.deletedMs !== undefined
    : verdict.action === 'remove' && verdict.reason === 'deleted'

/** One collection pass over all files, or over those of a deleted document or of a tenant that needs space. */
export class Sweep {
  files = 0
  removed = 0
  readonly foreign: Findings = new Findings()
  readonly orphans: Findings = new Findings()
  /** Files that could not be evaluated or changed. `failure` holds the first error. */
  readonly failed: Findings = new Findings()
  failure: unknown
  readonly #options: SweepOptions
  readonly #deletion: Deletion | undefined
  readonly #shortage: Shortage | undefined
  #hasAdvanced = false
  /** Caches the last document read, because the files of a document are listed consecutively. */
  #last: { readonly folder: string; readonly referrer: Promise<Referrer>; kept?: Promise<KeptReferences> } | undefined

  constructor(options: SweepOptions, cause?: Deletion | Shortage) {
    this.#options = options
    this.#deletion = cause && 'key' in cause ? cause : undefined
    this.#shortage = cause && 'tenant' in cause ? cause : undefined
  }

  async run(): Promise<void> {
    const { files, store, signal } = this.#options
    const tenant = this.#shortage === undefined ? '' : folderOfTenant(this.#shortage.tenant)
    const within = this.#deletion === undefined ? tenant : folderOfDocument(this.#deletion.key)
    const sinceMs = await this.#countsSinceMs()
    for await (const file of storedFiles(files, within, (name) => this.foreign.add(name))) {
      if (signal.aborted) return
      this.files += 1
      if (sinceMs === undefined) continue
      // Clear the cache, so that a failed read of one document does not affect the files of the next.
      if (!file.folder.startsWith(this.#last?.folder ?? '')) this.#last = undefined
      try {
        const { verdict, key, used } = await this.#judge(file, sinceMs)
        if (key && used) await listFile(store, { tenant: key.tenant, document: key.id, hash: file.hash }, used)
        if ('isOrphan' in verdict) this.orphans.add(file.folder)
        if (verdict.action === 'remove') await this.#advanceOnce()
        if (verdict.action !== 'keep') await this.#change(file.folder)
      } catch (error) {
        this.failed.add(file.folder)
        this.failure ??= error
      }
    }
  }

  /** Returns the earliest time from which retention periods count, or undefined if no file may be removed. */
  async #countsSinceMs(): Promise<number | undefined> {
    const { files, store, period } = this.#options
    const ownedMs = await ownedSinceMs(files, store.identity.storeId)
    return ownedMs === undefined ? undefined : Math.max(ownedMs, await period.sinceMs())
  }

  /** Once per sweep, rotates the token that detects copies of the store. If a copy is detected, removals stop. */
  async #advanceOnce(): Promise<void> {
    if (!this.#hasAdvanced) await advanceToken(this.#options)
    this.#hasAdvanced = true
  }

  #change(folder: string): Promise<void> {
    const { files, store, locks } = this.#options
    return locks.run(folder, async (renew) => {
      const file = await storedFile(files, folder)
      const sinceMs = await this.#countsSinceMs()
      if (file === undefined || sinceMs === undefined) return
      await this.#forgetIfChanged()
      const { verdict, key } = await this.#judge(file, sinceMs)
      // Someone may have named a version during the slow scan of saved versions. If so, wait for the next sweep.
      if (await this.#haveVersionsChanged()) return
      await renew()
      if (isDeletion(verdict)) await unlistFile(store, folder)
      if (verdict.action === 'update') await writeRecord(files, folder, verdict.record)
      if (verdict.action !== 'remove') return
      await removeListed(this.#options, verdict.listed, { reason: verdict.reason, key, renew })
      if (!isWhole(verdict)) return
      this.removed += 1
      await forgetRecipient(store, folder)
    })
  }

  async #judge(file: StoredFile, sinceMs: number): Promise<Judged> {
    const { files, store, nowMs, filesKeptMs } = this.#options
    const heldMs = this.#shortage === undefined ? Math.min(HELD_MS, filesKeptMs) : 0
    const times = { nowMs: nowMs(), filesKeptMs, heldMs, countsSinceMs: sinceMs }
    const record = await readRecord(files, file.folder)
    if (record === DAMAGED) throw damagedFile(file.folder, 'its record is invalid')
    if (record !== undefined) {
      const key = { tenant: record.tenant, id: record.document }
      const referrer = await this.#referrerOf(key, file.hash)
      if (!hasEnded(record, referrer) && (await isWithheld(store, file.folder, record, referrer))) {
        return { key, verdict: { action: 'keep', isOrphan: true } }
      }
      const { head, text } = referrer
      const isReferred = text.includes(file.hash)
      const since = record.unusedVersion
      const wasUsed =
        !isReferred && head !== undefined && since !== undefined && (await isInHistory(store, head, since, file.hash))
      const facts = { ...referrer, wasUsed, isListed: await isListed(store, file.folder, referrer) }
      const used = isReferred && !hasEnded(record, referrer) ? boundTo(referrer, times.nowMs) : undefined
      return { key, verdict: judgeComplete(file, record, facts, times), used }
    }
    const key = this.#deletion?.key
    const isEnded = key && !this.#deletion?.isUploading(file.folder) && (await this.#referrer(key)).head?.deleted
    return {
      key,
      verdict: isEnded ? { action: 'remove', reason: 'deleted', listed: file } : judgeIncomplete(file, times),
    }
  }

  #referrer(key: DocumentKey): Promise<Referrer> {
    const folder = folderOfDocument(key)
    if (this.#last?.folder !== folder) this.#last = { folder, referrer: readReferrer(this.#options, key) }
    return this.#last.referrer
  }

  /** Reads a document's file references. Falls back to its saved versions if it no longer refers to `hash`. */
  async #referrerOf(key: DocumentKey, hash: string): Promise<Referrer> {
    const referrer = await this.#referrer(key)
    const { head, text } = referrer
    if (head?.deleted !== false || text.includes(hash) || this.#last === undefined) return referrer
    this.#last.kept ??= keptReferences(this.#options.keptVersions, head)
    return { ...referrer, text: (await this.#last.kept).text }
  }

  async #forgetIfChanged(): Promise<void> {
    const { head } = (await this.#last?.referrer) ?? {}
    const now = head && (await this.#options.store.head(head.key))
    const isSame = now !== undefined && now.version === head?.version && now.incarnation === head.incarnation
    if (!isSame || (await this.#haveVersionsChanged())) this.#last = undefined
  }

  async #haveVersionsChanged(): Promise<boolean> {
    return (await (await this.#last?.kept)?.isCurrent()) === false
  }
}
