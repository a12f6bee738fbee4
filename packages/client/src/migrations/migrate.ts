/**
 * Computes one migration from the synchronized state and submits it. The server accepts only the first migration with a
 * given name, and distributes it like any other change.
 */
import type { FieldSpecs, JsonValue, TypeTable } from '@joinery/core'
import type { BareDoc } from '@joinery/core/internal'
import { ClientError } from '@joinery/http-client/common'
import type { DocReplica } from '../local/storage-provider.ts'

/** Receives errors that a migration throws while converting deleted tree nodes. */
type Warn = (cause: unknown) => void

/** A migration, or a marker: a bookkeeping change that records a skipped migration or retired fields. */
export interface Step {
  /** The migration's name. Absent if the step is only a bookkeeping change. */
  readonly name?: string
  isDone(doc: Pick<BareDoc, 'version' | 'incarnation'>): boolean
  change<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>, types: TypeTable, warn: Warn): Uint8Array
}

export interface MigrateOptions<S extends FieldSpecs> {
  readonly types: TypeTable
  /** Resolves once this migration, or another one with the same name, has been applied. */
  readonly submit: (change: Uint8Array) => Promise<void>
  readonly replica: Pick<DocReplica<S>, 'doc' | 'pending' | 'saved' | 'state'>
}

/**
 * Rejects with `CLIENT_OFFLINE`, with `CLIENT_REFUSED` if the server refuses the migration, and with `CLIENT_ARGUMENT`
 * if the step throws.
 * @param changed resolves when the document or its status has changed.
 */
export async function migrate<S extends FieldSpecs>(
  step: Step,
  { submit, replica, types }: MigrateOptions<S>,
  changed: () => Promise<void>,
  warn: Warn,
): Promise<void> {
  const { incarnation } = replica.doc
  // The step is no longer needed once any client has applied it, or the document has been replaced.
  const isOpen = (): boolean => replica.doc.incarnation === incarnation && !step.isDone(replica.doc)
  // Wait for pending edits and provisional changes, since the migration would depend on them.
  const isPending = () => replica.pending || replica.state?.pending.length
  while (isPending()) {
    if (replica.pending) await replica.saved()
    // `saved()` waits neither for later edits nor for provisional changes.
    if (isPending()) await changed()
  }
  if (isOpen()) await submit(changeOf(step, replica.doc, types, warn))
  while (isOpen()) await changed()
}

function changeOf<S extends FieldSpecs>(
  step: Step,
  doc: BareDoc<S, JsonValue>,
  types: TypeTable,
  warn: Warn,
): Uint8Array {
  try {
    return step.change(doc, types, warn)
  } catch (cause) {
    throw new ClientError('CLIENT_ARGUMENT', `the migration "${step.name}" failed: ${cause}`, { cause })
  }
}
