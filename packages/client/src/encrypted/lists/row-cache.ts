/** What a device knows about the encrypted documents of a collection. It is stored in the vault. */
import { Listeners } from '../../common/listeners.ts'
import type { Shown } from '../../lists/shown-fields.ts'
import type { Keyring } from '../identity/keyring.ts'
import type { EncryptionState } from '../types.ts'

export interface Row {
  readonly state: EncryptionState
  /** Defined in the state `ready`. */
  readonly fields?: Shown | undefined
  /** The revision on the server, once it has listed the document. */
  readonly listed?: number
  /** The revision that this row is known to include. */
  readonly read?: number | undefined
  readonly isUnsent?: boolean
  /** Whether this person has shared the document with somebody who had no keys. */
  readonly hasPendingShares?: boolean
  /** The people who wait for this person to confirm their grant, if any. */
  readonly waiting?: readonly string[] | undefined
}

export class RowCache {
  readonly rows: Map<string, Row> = new Map()
  readonly changed: Listeners<[id: string]> = new Listeners()
  readonly #keyring: Keyring
  readonly #record: string
  #cancelWrite: (() => void) | undefined

  constructor(keyring: Keyring, name: string) {
    this.#keyring = keyring
    this.#record = `list/${name}`
  }

  async load(): Promise<void> {
    const stored = await this.#keyring.device?.vault.read<[string, Row][]>(this.#record).catch(() => {
      // Ignore read errors: the rows are only a cache, which the next connection refills.
    })
    for (const [id, row] of stored ?? []) {
      this.rows.set(id, row)
      this.changed.emit(id)
    }
  }

  /** Changes some members of a row, or removes it. */
  update(id: string, changes: Partial<Row> | undefined): void {
    const { context, limits } = this.#keyring.options
    const before = this.rows.get(id)
    const row: Row | undefined = changes && { state: 'loading', ...before, ...changes }
    if (context.turn.isOver || this.#keyring.isClosed || JSON.stringify(row) === JSON.stringify(before)) return
    if (row) this.rows.set(id, row)
    else this.rows.delete(id)
    this.#cancelWrite ??= context.host.setTimer(limits.listRefreshMsMin, () => this.flush())
    this.changed.emit(id)
  }

  flush(): void {
    if (this.#cancelWrite === undefined) return
    this.#cancelWrite()
    this.#cancelWrite = undefined
    this.#keyring.device?.vault.write(this.#record, [...this.rows]).catch(() => {
      // Ignore write errors: the rows are only a cache, which the next connection refills.
    })
  }
}
