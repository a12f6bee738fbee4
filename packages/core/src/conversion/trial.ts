/** Runs migrations on copies of a document. */
import type { ReplicaId } from '../causality/actor.ts'
import { migrationReplica } from '../causality/reserved-actors.ts'
import type { JsonValue } from '../codec/json.ts'
import { BareDoc, readableSnapshot } from '../document/bare-doc.ts'
import { openChange } from '../document/change.ts'
import { unnamedActor } from '../document/content-actor.ts'
import { patchesOf } from '../document/history.ts'
import { storedMigration } from '../document/migration-change.ts'
import type { FieldSpecs, Schema } from '../document/schema.ts'
import { typeIn } from '../document/type-in.ts'
import type { TypeTable } from '../kernel/container.ts'
import type { Watch } from './migrated-fields.ts'
import { Sources } from './sources.ts'

export type Doc = BareDoc<FieldSpecs, JsonValue>

/** A migration, as a conversion uses it. */
export interface Convertible {
  readonly replica: ReplicaId
  readonly from: Schema
  readonly to: Schema
  /** Returns the change that the migration would make under another name. */
  runAs(author: ReplicaId, snapshot: Uint8Array, types: TypeTable, watch: Watch): Uint8Array
}

interface Observers {
  readonly watch?: Watch
  /** Must apply the change. */
  onMigration?(doc: Doc, change: Uint8Array): void
}

/** Names the author of a copy that never leaves the device. */
export const scratch = (name: string): ReplicaId => `joinery:conversion:${name}` as ReplicaId

export class Trial {
  readonly migrations: readonly Convertible[]
  readonly sources: Sources = new Sources()
  /** The names under which the migrations have run. */
  readonly authors: ReplicaId[] = []
  readonly #types: TypeTable
  readonly #incarnation: string

  constructor(migrations: readonly Convertible[], types: TypeTable, incarnation: string) {
    this.migrations = migrations
    this.#types = types
    this.#incarnation = incarnation
  }

  /** Leaves out what migrations and newer releases have written, which would keep a migration from doing its work. */
  loadOld(parts: readonly Uint8Array[], name = 'reader'): Doc {
    const { from } = this.migrations[0] as Convertible
    const types: TypeTable = (tag, place) => (typeIn(from, tag, place) ? this.#types(tag, place) : undefined)
    return loadParts(parts, this.#incarnation, types, scratch(name))
  }

  /** Returns a migrated copy. Rethrows the errors of the migrations. */
  migrate(old: Doc, { watch, onMigration = (doc, change) => doc.apply(change) }: Observers = {}): Doc {
    const first = readableSnapshot(old)
    const doc = loadParts([first], '', this.#types)
    for (const [i, { runAs }] of this.migrations.entries()) {
      const author = migrationReplica(`~trial${this.authors.length}`)
      this.authors.push(author)
      const change = runAs(author, i === 0 ? first : doc.snapshot(), this.#types, (...sites) => {
        this.sources.watch(author)(...sites)
        watch?.(...sites)
      })
      onMigration(doc, storedMigration(openChange(change)).bytes)
    }
    return doc
  }

  /** Whether the migrations delete some of the old content. */
  deletesFrom(old: Doc): boolean {
    let deletes = false
    this.migrate(old, {
      onMigration: (doc, change) => {
        deletes ||= patchesOf(doc, [change]).some(({ type }) => type === 'delete' || type === 'unset')
      },
    })
    return deletes
  }
}

/** Decodes everything at once, and leaves out the containers for which `types` has no class. */
export function loadParts(
  parts: readonly Uint8Array[],
  incarnation: string,
  types: TypeTable,
  author: ReplicaId = scratch('reader'),
): Doc {
  const actor = unnamedActor(author)
  const doc = new BareDoc<FieldSpecs, JsonValue>({ actor, incarnation, types, keepUnknownTypes: true })
  for (const part of parts) doc.apply(part)
  return doc
}
