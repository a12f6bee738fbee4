/** Converts outdated edits, by running the migrations on their author's document without and with them. */
import type { ReplicaId } from '../causality/actor.ts'
import { migrationReplica } from '../causality/reserved-actors.ts'
import type { JsonValue } from '../codec/json.ts'
import { BareDoc, readableSnapshot } from '../document/bare-doc.ts'
import { encodeBundle } from '../document/bundle.ts'
import { type Change, openChange } from '../document/change.ts'
import { unnamedActor } from '../document/content-actor.ts'
import { patchesOf } from '../document/history.ts'
import { storedMigration } from '../document/migration-change.ts'
import type { FieldSpecs, Schema } from '../document/schema.ts'
import { typeIn } from '../document/type-in.ts'
import type { TypeTable } from '../kernel/container.ts'
import type { Patch } from '../kernel/patch.ts'
import type { Target } from '../kernel/repetition.ts'
import { WritesSince } from '../repeat/writes.ts'
import { type Batch, convertingUpTo } from './batches.ts'
import { Counterparts } from './counterparts.ts'
import { Merge } from './merge.ts'

type Doc = BareDoc<FieldSpecs, JsonValue>

/** A migration, as a conversion uses it. */
export interface Convertible {
  readonly replica: ReplicaId
  readonly from: Schema
  readonly to: Schema
  /** Returns the change that the migration would make under another name. */
  runAs(author: ReplicaId, snapshot: Uint8Array, types: TypeTable): Uint8Array
}

/** Edits that stay in their old form, as `doc.refused` lists them. */
export interface Unconverted {
  readonly id: string
  readonly madeAtMs: number
  readonly patches: readonly Patch[]
  readonly code: 'unconverted'
  readonly message: string
  /** A bundle in base64. */
  readonly change: string
}

/** Each attempt costs several loads of the document. */
const SPLITS_MAX = 32

export class Conversion {
  readonly unconverted: Unconverted[] = []
  readonly #migrations: readonly Convertible[]
  readonly #types: TypeTable
  readonly #target: Doc
  #splits = 0

  constructor(migrations: readonly Convertible[], types: TypeTable, target: Doc) {
    this.#migrations = migrations
    this.#types = types
    this.#target = target
  }

  /** Makes one change of the target. If that fails, the halves of the batch are converted separately. */
  add(batch: Batch): void {
    const { edits } = batch
    try {
      this.#convert(batch)
    } catch (cause) {
      if (edits.length > 1 && this.#splits < SPLITS_MAX) this.#split(batch)
      else this.#giveUp(batch, cause)
    }
  }

  #split({ base, edits, level }: Batch): void {
    this.#splits += 1
    const first = edits.slice(0, edits.length >> 1)
    this.add({ base, edits: first, level })
    this.add({ base: [...base, ...bytesOf(first)], edits: edits.slice(first.length), level })
  }

  #convert({ base, edits, level }: Batch): void {
    const last = edits.at(-1) as Change
    const migrations = this.#migrations.slice(level)
    const { from } = migrations[0] as Convertible
    // What migrations and newer releases have written would keep a migration from doing its work again.
    const oldTypes: TypeTable = (tag, place) => (typeIn(from, tag, place) ? this.#types(tag, place) : undefined)
    const old = loadParts(base, last.header.incarnation, oldTypes)
    const seen = old.version()
    const without = readableSnapshot(old)
    for (const { bytes } of edits) old.apply(bytes)
    const edited = readableSnapshot(old)

    const authorsOf = (run: string) => migrations.map((_, i) => migrationReplica(`~${run}${i}`))
    const [early, late] = [authorsOf('before'), authorsOf('after')]
    // The real document has the edits too, beside the migration.
    const before = this.#migrated(without, migrations, early)
    before.apply(edited)
    const after = this.#migrated(edited, migrations, late)

    const ids = new Counterparts(
      [...early, ...late],
      migrations.map(({ replica }) => replica),
    )
    const authors = new Set(edits.map(({ header }) => header.actor))
    const written = new WritesSince({ known: (actor) => (authors.has(actor) ? seen.get(actor) : Infinity) })
    const merge = new Merge((migrations.at(-1) as Convertible).to, ids, written)
    const [was, is, to] = [before, after, this.#target].map((doc) => doc.find([])) as [Target, Target, Target]
    const root = { before: was, after: is, stored: to, timeMicros: last.header.timeMicros }
    this.#target.change(() => merge.write(root), { author: convertingUpTo(last), undo: false })
  }

  #migrated(snapshot: Uint8Array, migrations: readonly Convertible[], authors: readonly ReplicaId[]): Doc {
    const doc = loadParts([snapshot], '', this.#types)
    for (const [i, { runAs }] of migrations.entries())
      doc.apply(storedMigration(openChange(runAs(authors[i] as ReplicaId, doc.snapshot(), this.#types))).bytes)
    return doc
  }

  #giveUp({ base, edits }: Batch, cause: unknown): void {
    const last = edits.at(-1) as Change
    const { incarnation, timeMicros } = last.header
    const changes = bytesOf(edits)
    const patches = patchesOf(loadParts(base, incarnation, this.#types), changes)
    const madeAtMs = Math.floor(timeMicros / 1000)
    const [id, message] = [convertingUpTo(last), `a migration could not convert the edit: ${cause}`]
    this.unconverted.push({
      id,
      code: 'unconverted',
      message,
      madeAtMs,
      patches,
      change: encodeBundle(changes).toBase64(),
    })
  }
}

const bytesOf = (changes: readonly Change[]): Uint8Array[] => changes.map(({ bytes }) => bytes)

/** Decodes everything at once, and leaves out the containers for which `types` has no class. */
export function loadParts(parts: readonly Uint8Array[], incarnation: string, types: TypeTable): Doc {
  const actor = unnamedActor('joinery:conversion' as ReplicaId)
  const doc = new BareDoc<FieldSpecs, JsonValue>({ actor, incarnation, types, keepUnknownTypes: true })
  for (const part of parts) doc.apply(part)
  return doc
}
