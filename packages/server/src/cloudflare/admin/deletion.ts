/** Deletes a tenant in steps. A mark outside its store keeps it closed, so that clients cannot create it again. */
import type { ObjectStorage } from '@joinery/storage/durable-object'
import { dropStoreStep } from '@joinery/storage/internal'
import type { FileStore } from '@joinery/sync'
import { ServerError } from '../../errors.ts'
import { adminLimits } from './limits.ts'

type State = 'deleting' | 'deleted'

const REASONS: Readonly<Record<State, string>> = {
  deleting: 'the deletion of this tenant has not finished: run joinery delete-tenant again',
  deleted: 'this tenant was deleted: restore a backup, or run joinery delete-tenant with --reopen',
}
const WORDS = { title: 'The tenant is closed', advice: 'Ask the operator of the server.' }

export class Deletion {
  readonly #storage: ObjectStorage
  readonly #files: FileStore | undefined
  #state: State | undefined

  constructor(storage: ObjectStorage, files: FileStore | undefined) {
    this.#storage = storage
    this.#files = files
    const isMarked = [...storage.sql.exec("SELECT 1 FROM sqlite_schema WHERE name = 'joinery_deletion'")].length > 0
    if (isMarked) this.#state = [...storage.sql.exec('SELECT state FROM joinery_deletion')][0]!.state as State
  }

  get isClosed(): boolean {
    return this.#state !== undefined
  }

  /** The refusal can be retried, so that clients keep their edits and return after a restore. */
  requireOpen(): void {
    if (this.#state !== undefined) throw new ServerError('STORE_UNAVAILABLE', REASONS[this.#state], { words: WORDS })
  }

  requireFinished(): void {
    if (this.#state === 'deleting') this.requireOpen()
  }

  /** Refuses writes while the tenant is closed, because a slow upload can outlast the server. */
  guard(files: FileStore): FileStore {
    const write: FileStore['write'] = async (name, bytes) => {
      this.requireOpen()
      await files.write(name, bytes)
    }
    return { ...files, write }
  }

  /** Returns whether everything is deleted. The store must be closed. */
  async step(): Promise<boolean> {
    this.#mark('deleting')
    await this.#storage.sync()
    const isDone = dropStoreStep(this.#storage) && (await this.#removeSomeFiles())
    if (isDone) this.#mark('deleted')
    return isDone
  }

  reopen(): void {
    if (this.#state !== 'deleted') return
    this.#storage.sql.exec('DROP TABLE joinery_deletion')
    this.#state = undefined
  }

  #mark(state: State): void {
    if (state === this.#state) return
    const { sql } = this.#storage
    this.#storage.transactionSync(() => {
      sql.exec('CREATE TABLE IF NOT EXISTS joinery_deletion (one INTEGER PRIMARY KEY, state TEXT NOT NULL) STRICT')
      sql.exec('INSERT OR REPLACE INTO joinery_deletion VALUES (1, ?)', state)
    })
    this.#state = state
  }

  /** Returns true if none were left. */
  async #removeSomeFiles(): Promise<boolean> {
    const names: string[] = []
    for await (const { name } of this.#files?.list('') ?? []) {
      if (names.push(name) === adminLimits.deletedPiecesMax) break
    }
    await this.#files?.remove(names)
    return names.length === 0
  }
}
