/** Schedules background maintenance of a store's files, and logs the results. */

import { randomUUID } from 'node:crypto'
import { shownFailure } from '@joinery/http'
import { type DocumentKey, ownValuePrefix } from '@joinery/sync'
import { KeyedMutex } from '@joinery/sync/keyed-mutex'
import { unlessDamaged } from '../../documents/watched-store.ts'
import { type Findings, Sweep, type SweepOptions } from './collector.ts'
import { listServedFilesOnce, unlistEndedFiles } from './expected-files.ts'
import { advanceToken } from './history-token.ts'
import { filesOwner, followStore, type Standing, settleStanding, standingOf } from './ownership.ts'
import { folderOfTenant } from './pieces.ts'
import { ServicePeriod } from './service-period.ts'
import { SEARCHED } from './stored-files.ts'
import type { Collected } from './types.ts'

export interface MaintenanceOptions extends Omit<SweepOptions, 'signal' | 'period'> {
  readonly filesSearchMs: number
  readonly onWarning?: ((message: string, cause: unknown) => void) | undefined
}

const CLAIM = 'If no other store uses it, run joinery claim-files.'

const doubts: Readonly<Partial<Record<Standing, string>>> = {
  foreign: `the file storage belongs to another store, so no files are removed. Check --store and --files. ${CLAIM}`,
  shared: `another store has written to the file storage, so no files are removed. ${CLAIM}`,
  forked:
    'two copies of a store have used the file storage, so no files are removed. Stop the copy or give it its own file storage, then run joinery claim-files for the original.',
  unmarked: `the file storage has files from unknown documents, so none are removed. Check --store and --files. ${CLAIM}`,
  missing:
    'the files of this store are missing from the file storage. Mount or restore it, or run joinery claim-files to continue without them.',
}

/** The task key for work on the whole file store. It cannot collide, because tenant names are never empty. */
const WHOLE_PLACE = ''

/** The minimum time between attempts to free space for a tenant that stays full. */
const ROOM_SEARCH_MS = 60_000

/** The key of a marker that is updated on each deletion in a tenant, so that other servers retry freeing space. */
const deletionMark = (tenant: string): string => `${ownValuePrefix}last-deletion/${folderOfTenant(tenant)}`

export class FileMaintenance {
  readonly #options: MaintenanceOptions & SweepOptions
  readonly #stop = new AbortController()
  /** Serializes tasks per tenant, and tasks on the whole file store under `WHOLE_PLACE`. */
  readonly #tasks = new KeyedMutex()
  /** The last attempt to free space, by tenant. Cleared when one of the tenant's documents is deleted. */
  readonly #roomSearches = new Map<string, { readonly atMs: number; readonly mark: string | undefined }>()
  #searching: Promise<Collected> | undefined
  #doubtedMs = Number.NEGATIVE_INFINITY

  constructor(options: MaintenanceOptions) {
    this.#options = { ...options, signal: this.#stop.signal, period: new ServicePeriod(options) }
  }

  /** Checks in the background that the file store is usable and owned by this store, and warns if not. */
  check(): void {
    this.#background(WHOLE_PLACE, 'the file storage cannot be used', async () => {
      const { files, store, nowMs, signal, period } = this.#options
      await followStore(files, store)
      if (await this.#isOwned()) await period.sinceMs()
      await listServedFilesOnce(store, files, { nowMs: nowMs(), signal })
    })
  }

  collect(): Promise<Collected> {
    this.#searching ??= this.#tasks
      .run(WHOLE_PLACE, () => this.#search())
      .finally(() => {
        this.#searching = undefined
      })
    return this.#searching
  }

  async collectWhenDue(): Promise<Collected | undefined> {
    const { files, nowMs, filesSearchMs, period } = this.#options
    const isDue = await this.#tasks.run(WHOLE_PLACE, async () => {
      if (this.#stop.signal.aborted || !(await this.#isOwnedAgain())) return false
      await period.tick()
      const lastMs = Number(Buffer.from((await files.read(SEARCHED)) ?? '0').toString())
      if (nowMs() - lastMs < filesSearchMs) return false
      await files.write(SEARCHED, Buffer.from(String(nowMs())))
      return true
    })
    return isDue ? await this.collect() : undefined
  }

  /** Sweeps the files of a document that was just deleted. After a failure, the next sweep handles the rest. */
  removed(key: DocumentKey): void {
    const { usage, files, store, logger } = this.#options
    this.#roomSearches.delete(key.tenant)
    if (store.identity.seat !== undefined) {
      const name = deletionMark(key.tenant)
      this.#background(name, 'could not notify other servers of a deletion', () => store.setValue(name, randomUUID()))
    }
    this.#background(key.tenant, 'the files of a deleted document could not be removed', async () => {
      const sweep = new Sweep(this.#options, { key, isUploading: (folder) => usage.isUploading(folder) })
      await sweep.run()
      await unlistEndedFiles(store, key)
      if (sweep.failed.count > 0) throw sweep.failure
      if (sweep.files === sweep.removed || (await standingOf(files, await filesOwner(store))) === 'owned') return
      const about = { tenant: key.tenant, document: key.id }
      logger?.warn(about, 'kept the files of a deleted document, because this store does not own the file storage')
    })
  }

  /** Frees space by removing the retained files of a tenant's deleted documents. */
  async makeRoom(tenant: string): Promise<void> {
    const { store, usage, nowMs } = this.#options
    const mark = await unlessDamaged(store.value(deletionMark(tenant)))
    for (const [name, { atMs }] of this.#roomSearches)
      if (nowMs() - atMs > ROOM_SEARCH_MS) this.#roomSearches.delete(name)
    const last = this.#roomSearches.get(tenant)
    if (last === undefined || last.mark !== mark) {
      this.#roomSearches.set(tenant, { atMs: nowMs(), mark })
      this.#background(tenant, 'the files of deleted documents could not be removed', async () => {
        const sweep = new Sweep(this.#options, { tenant })
        await sweep.run()
        usage.forget(tenant)
        if (sweep.failed.count > 0) throw sweep.failure
      })
    }
    await this.#tasks.settled((key) => key === tenant)
  }

  /** Stops any sweep before its next file, and waits for running tasks. */
  async close(): Promise<void> {
    this.#stop.abort()
    await this.#tasks.idle()
  }

  #background(key: string, failure: string, task: () => Promise<void>): void {
    this.#tasks.run(key, task).catch((error: unknown) => {
      if (error !== this.#stop.signal.reason) this.#options.onWarning?.(failure, error)
    })
  }

  /** Like `#isOwned`, but if ownership is in doubt, limits the full check and warning to once per `filesSearchMs`. */
  async #isOwnedAgain(): Promise<boolean> {
    const { files, store, nowMs, filesSearchMs } = this.#options
    const isRecent = nowMs() - this.#doubtedMs < filesSearchMs
    if (isRecent && (await standingOf(files, await filesOwner(store))) !== 'owned') return false
    return await this.#isOwned()
  }

  async #isOwned(): Promise<boolean> {
    const { files, store, signal, logger, observer, nowMs } = this.#options
    let standing = await settleStanding(files, store, signal)
    if (standing === 'owned') {
      await advanceToken(this.#options)
      standing = await standingOf(files, await filesOwner(store))
    }
    const doubt = doubts[standing]
    observer?.filesInDoubt?.(doubt !== undefined)
    if (doubt !== undefined) {
      this.#doubtedMs = nowMs()
      logger?.warn({ storeId: store.identity.storeId, standing }, doubt)
    }
    return standing === 'owned'
  }

  async #search(): Promise<Collected> {
    await this.#isOwned()
    const sweep = new Sweep(this.#options)
    await sweep.run()
    this.#report(sweep.foreign, 'ignoring unrecognized content in the file storage')
    this.#report(sweep.orphans, 'keeping files whose documents are missing from the store')
    const failure = sweep.failure === undefined ? {} : { failure: shownFailure(sweep.failure) }
    this.#report(sweep.failed, 'files are kept because they or their documents could not be read or changed', failure)
    return { files: sweep.files, removed: sweep.removed }
  }

  #report({ count, examples }: Findings, message: string, more: object = {}): void {
    if (count > 0) this.#options.logger?.warn({ count, examples, ...more }, message)
  }
}
