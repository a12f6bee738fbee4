/**
 * Migration internals used by the client SDK. They are attached to the migration object, so that bundlers can drop them
 * from applications without migrations.
 */
import type { JsonValue } from '../codec/json.ts'
import type { Unsent } from '../conversion/batches.ts'
import type { Unconverted } from '../conversion/convert.ts'
import type { Convertible, Doc } from '../conversion/trial.ts'
import type { TypeTable } from '../kernel/container.ts'
import type { BareDoc } from './bare-doc.ts'
import type { Versioned } from './migration-marks.ts'
import type { FieldSpecs } from './schema.ts'

/** What a step reads of a document. */
export type StepInput = Pick<BareDoc, 'incarnation' | 'version' | 'find' | 'snapshot'>

/** A migration, a late seed, or a marker: an empty change that skips a migration, or closes or retires fields. */
export interface Step {
  /** The name of the migration that waits for this step. */
  readonly name?: string | undefined
  isDone(doc: Versioned): boolean
  /** @param warn receives errors that a migration throws while converting deleted tree nodes. */
  change(doc: StepInput, types: TypeTable, warn: (cause: unknown) => void): Uint8Array
}

/**
 * Why a step was not stored: it is `invalid`, the document was `closed`, the user was `denied`, the server asks to try
 * `later`, it gave an `unreadable` answer, or it has `refused` for another reason.
 */
export type MigrationFailure = 'invalid' | 'closed' | 'denied' | 'later' | 'unreadable' | 'refused'

/** The client in which a document is migrated. @typeParam E the class of its errors. */
export interface MigrationHost<E> {
  readonly replica: {
    readonly doc: BareDoc<FieldSpecs, JsonValue>
    readonly isLive: boolean
    /** The number of the user's edits that the server has not stored. */
    readonly pending: number
    /** Also has the provisional changes of others. */
    readonly state?: { readonly pending: readonly unknown[] }
    /** Is replaced when the permissions change. */
    readonly access?: unknown
    saved(): Promise<void>
  }
  readonly types: TypeTable
  mayWrite(): boolean
  /** Resolves once this migration, or another one with the same name, has been applied. */
  submit(change: Uint8Array): Promise<void>
  /** Returns the error for a step that has thrown. */
  invalid(message: string, cause: unknown): E
  /** Returns undefined unless `cause` is an error of the client. */
  failureOf(cause: unknown): MigrationFailure | undefined
  warn(problem: string, cause: unknown): void
  /** Returns a function that cancels the timer. */
  retryLater(failures: number, run: () => void): () => void
  onStatus(): void
}

export interface StoredCopy {
  readonly doc: BareDoc<FieldSpecs, JsonValue>
  readonly state?: { readonly pending: readonly { readonly bytes: Uint8Array }[] } | undefined
  unsent(): Promise<Unsent>
}

export interface ConversionHost<E> extends MigrationHost<E> {
  /** Keeps other tabs from converting the same edits. Resolves to a function that releases the lock. */
  lock(): Promise<(() => void) | undefined> | undefined
  /** Includes what other tabs have stored, and resolves when this one has stored its own changes. */
  unsent(): Promise<Unsent>
  /** @param isHeld whether the migration was computed without the unsent edits. */
  submit(change: Uint8Array, isHeld?: true): Promise<void>
  /** Submits a bundle or snapshot whose edits have been converted to a level. */
  send(payload: Uint8Array, level: number): Promise<void>
  /** Returns the device's copy in the form that the server stores. */
  stored(): StoredCopy
  /** Returns a snapshot of the server's copy. */
  download(): Promise<Uint8Array>
  /** Returns the content of a snapshot in the stored form. */
  decrypt(snapshot: Uint8Array): Promise<Uint8Array>
  /** Returns the stored form of a migration that was computed without the unsent edits. */
  encrypt(migration: Uint8Array): Promise<Uint8Array>
  stash(edits: Unconverted): void
}

/** Translates between an encrypted document and what is stored of it. */
interface Cipher {
  migration(plain: Uint8Array, isHeld?: true): Promise<Uint8Array>
  snapshot(stored: Uint8Array, isCopy: true): Promise<Uint8Array>
  unsent(): Promise<Unsent>
  seal(edits: Unconverted): object
  stored(): { readonly replica: object }
}

/** What a client provides. `hostOf` makes the rest of a host from it. */
export interface MigrationClient<E>
  extends Pick<
    ConversionHost<E>,
    'mayWrite' | 'invalid' | 'failureOf' | 'warn' | 'retryLater' | 'onStatus' | 'lock' | 'download'
  > {
  readonly replica: MigrationHost<E>['replica'] & {
    unsent?(): Promise<Unsent>
    stash?(edits: readonly object[]): unknown
  }
  /** By default, the types of the migrations. */
  readonly types: TypeTable | undefined
  /** Submits a migration or, with a level, converted edits. */
  send(payload: Uint8Array, level?: number): Promise<void>
  /** Returns undefined for a plain document. */
  cipher(): Cipher | undefined
}

/** What migrations require of a replica. */
export interface Migrating {
  readonly types: TypeTable
  /** Marks a new document as one that needs none of the migrations. */
  readonly incarnationSuffix: string
}

/**
 * Makes one attempt. Resolves to true if the client should subscribe again, and to false if the page has to reload.
 * @param obstacle why the device's whole copy cannot merge with the server's: that one, if it has another seed, or
 * `diverged` if the server has lost changes.
 */
export type Converter = (obstacle?: Doc | 'diverged') => Promise<boolean | 'unmergeable'>

export interface MigrationRun<E> {
  /** Whether the document still needs a migration. */
  readonly isBehind: boolean
  /** Whether `loaded` must wait for migrations while the client is online. */
  readonly isWaiting: boolean
  /** Set if a migration step has thrown. `loaded` then rejects. */
  readonly error: E | undefined
  /** An error despite which the document is usable. */
  readonly failure: E | undefined
  /** Starts the next step if possible. Called when the connection or the document may have changed. */
  touch(): void
  close(): void
}

/** A document that was begun on this device under an older schema, migrated to the current one. */
export interface Upgraded {
  /** The seed and its migrations. */
  readonly beginning: readonly Uint8Array[]
  /** The edits, followed by their conversions. */
  readonly edits: readonly Uint8Array[]
  readonly unconverted: readonly Unconverted[]
  /** Leaves out the fields that the last schema lacks. */
  load(parts: readonly Uint8Array[]): Doc
}

export interface MigrationPlan {
  /** The suffix that a new document adds to its incarnation to show that it does not need this migration. */
  readonly suffix?: string
  /** The types of the old and the new schema. */
  readonly types?: TypeTable
  readonly step: Step
  /** Marks a document as migrated without running the migration function. */
  readonly skip: Step
  /**
   * Returns one marker for each field whose type changes.
   * @param position the index of the migration in the application's list.
   */
  retirements(position: number): readonly Step[]
  /** Returns the root fields that a migration concerns in a document, by default an empty one. */
  readonly fields?: (snapshot?: Uint8Array, types?: TypeTable) => readonly string[]
  readonly convertible?: Convertible
  /**
   * Returns undefined if the edits have the form of the stored document, and `waits` if that has to be migrated first.
   * @param history a seed, followed by the edits that were made on it.
   */
  upgradeSeeded?(
    plans: readonly MigrationPlan[],
    types: TypeTable,
    history: readonly Uint8Array[],
    stored: Doc,
  ): Upgraded | 'waits' | undefined
  /**
   * Removes the document's undo steps in fields that a later migration concerns. Returns its number of migrations.
   * @param earlier what the last call for these steps has returned.
   */
  pruneUndo?(plans: readonly MigrationPlan[], doc: Doc, earlier: number | undefined): number
  migrating?(plans: readonly MigrationPlan[]): Migrating
  converter?<E>(plans: readonly MigrationPlan[], client: MigrationClient<E>): Converter
  /** Runs an open document's outstanding migrations whenever it is online and writable. */
  start<E>(plans: readonly MigrationPlan[], client: MigrationClient<E>): MigrationRun<E>
}

export const PLAN: unique symbol = Symbol.for('joinery.plan')

export const planOf = (migration: object): MigrationPlan => (migration as { readonly [PLAN]: MigrationPlan })[PLAN]

/** Returns a type table for all types used before, between and after some migrations. */
export function typesOfMigrations(migrations: readonly { readonly types?: TypeTable }[]): TypeTable {
  return (tag, place) =>
    migrations.reduce<ReturnType<TypeTable>>((made, { types }) => made ?? types?.(tag, place), undefined)
}
