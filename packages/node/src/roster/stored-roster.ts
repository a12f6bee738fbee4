/** Keeps the entries of the roster in the store, one value each. */
import { createHash } from 'node:crypto'
import { CoreError } from '@joinery/core'
import { ownValuePrefix, type Store } from '@joinery/sync'
import { decodeRosterEntry, encodeRosterEntry, type RosterEntry } from '@joinery/sync/replication'
import { hasOnlyJoined, upgradeRoster } from '../migrations/unsynced-roster.ts'

/** Ends with the version of the format. */
const PREFIX = `${ownValuePrefix}node/roster/1/`

/** Tells a node that refuses requests until it has synced from one that 0.4.0 has left in that state. */
const REFUSING = `${ownValuePrefix}node/refusing`

type Values = Pick<Store, 'identity' | 'value' | 'values' | 'setValue'>

export class StoredRoster {
  /** The entries that were stored at the start. */
  loaded: RosterEntry[] = []
  readonly #store: Values
  readonly #values = new Map<string, string>()

  private constructor(store: Values) {
    this.#store = store
  }

  /** Reports damaged entries and leaves them out. Peers send them again. */
  static async open(store: Values, onDamaged: (error: unknown) => void): Promise<StoredRoster> {
    const roster = new StoredRoster(store)
    for (const { name, value } of await store.values(PREFIX, onDamaged)) {
      roster.#values.set(name, value)
      try {
        roster.loaded.push(decodeRosterEntry(Buffer.from(value, 'base64')))
      } catch (error) {
        if (!(error instanceof CoreError)) throw error
        onDamaged(error)
      }
    }
    if ((await store.value(REFUSING)) === undefined)
      roster.loaded = upgradeRoster(roster.loaded, store.identity.storeId)
    return roster
  }

  /** Replaces the stored entries. Calls must not overlap. */
  async save(entries: readonly RosterEntry[]): Promise<void> {
    const wanted = new Map(
      entries.map((entry) => [nameOf(entry), Buffer.from(encodeRosterEntry(entry)).toString('base64')]),
    )
    if (hasOnlyJoined(entries, this.#store.identity.storeId)) await this.#store.setValue(REFUSING, 'true')
    // Remove first: the entries of a copied store would become valid with this node's new one.
    for (const name of this.#values.keys()) {
      if (wanted.has(name)) continue
      await this.#store.setValue(name, undefined)
      this.#values.delete(name)
    }
    for (const [name, value] of wanted) {
      if (this.#values.get(name) === value) continue
      await this.#store.setValue(name, value)
      this.#values.set(name, value)
    }
  }
}

function nameOf({ node }: RosterEntry): string {
  return PREFIX + createHash('sha256').update(node).digest('hex').slice(0, 32)
}
