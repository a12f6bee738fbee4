/**
 * Keeps an entry whole if this node's update wins over its removal. The removal has dropped the other fields on every
 * node, so the updating node writes them again when the removal arrives.
 */
import { type Doc, replicaOf, type SchemaDoc } from '@joinery/core'
import type { Metadata } from './model/checks.ts'
import { type EntryKey, membershipKey } from './model/kinds.ts'
import { rowKey } from './model/rows.ts'
import { entriesOf } from './model/writes.ts'
import type { RowChange, Table } from './query/table.ts'

/** A restored value must lose to any write that is still on its way. */
const EARLIEST = { timeMicros: 1 }

/** An entry with the fields that it had before the removal. */
export interface Survivor extends EntryKey {
  readonly metadata: Metadata
}

/** Returns the entries that have lost fields, and still have a write of this node. Call before the table has `rows`. */
export function survivorsOf(doc: SchemaDoc, table: Table, rows: readonly RowChange[]): Survivor[] {
  const removed = rows.filter(({ field, value }) => field !== '' && value === undefined)
  const entries = new Map(removed.map((row) => [membershipKey(row), row]))
  return [...entries.values()].flatMap((row) => {
    const entry = table.get(row)
    return entry && hasOwnWrite(doc, entry) ? { ...entry, metadata: { ...entry.metadata } } : []
  })
}

function hasOwnWrite(doc: SchemaDoc, { kind, id, metadata }: Survivor): boolean {
  const [map, own] = [entriesOf(doc, kind), replicaOf(doc.actor.id)]
  return ['', ...Object.keys(metadata)].some((field) =>
    map.writes(rowKey(id, field)).some(({ replica }) => replica === own),
  )
}

function restoreFields(doc: SchemaDoc, survivor: Survivor): void {
  // The entry may have been removed again in the meantime.
  if (!hasOwnWrite(doc, survivor)) return
  const map = entriesOf(doc, survivor.kind)
  for (const [field, value] of Object.entries(survivor.metadata)) {
    const key = rowKey(survivor.id, field)
    if (!map.has(key)) map.setLww(key, value, EARLIEST)
  }
}

export class Rescues {
  readonly #edit: (entry: EntryKey, write: (doc: Doc) => void) => Promise<unknown>
  readonly #failed: Survivor[] = []
  readonly #running = new Set<Promise<void>>()

  constructor(edit: (entry: EntryKey, write: (doc: Doc) => void) => Promise<unknown>) {
    this.#edit = edit
  }

  /** Call for each remote change. */
  start(survivors: readonly Survivor[]): void {
    for (const survivor of [...this.#failed.splice(0), ...survivors]) {
      const rescue = this.#rescue(survivor).finally(() => this.#running.delete(rescue))
      this.#running.add(rescue)
    }
  }

  async #rescue(survivor: Survivor): Promise<void> {
    try {
      await this.#edit(survivor, (doc) => restoreFields(doc, survivor))
    } catch {
      // The node may be overloaded or have no space. The next remote change tries again.
      this.#failed.push(survivor)
    }
  }

  /** Resolves when the rescues that have started have ended. */
  async settled(): Promise<void> {
    await Promise.all(this.#running)
  }
}
