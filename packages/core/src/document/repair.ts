/** Makes the edits that merges have queued (`kernel/repairs.ts`), in a change that cannot be undone. */
import type { JsonValue } from '../codec/json.ts'
import * as $ from '../kernel/members.ts'
import type { VoidEdit } from '../kernel/repairs.ts'
import type { BareDoc } from './bare-doc.ts'
import type { FieldSpecs } from './schema.ts'

interface Repaired {
  readonly change: Uint8Array | undefined
  /** The edits that cannot be kept, because their value was deleted permanently. */
  readonly voided: readonly VoidEdit[]
}

/** @param corrects whether the correction of a counter that was restored twice counts. */
export function needsRepair<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>, corrects = true): boolean {
  const { rescues, corrections } = doc[$.replica].site.repairs
  return rescues.length > 0 || (corrects && corrections.length > 0)
}

/** Whether a repair could leave out content of types that the document cannot decode. */
export function hasUnknownTypes<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>): boolean {
  return doc[$.replica].opaque
}

/** Counts the edits of purged values that a document has merged. They do not show until their author repairs them. */
export function lateWritesIn<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>): number {
  return doc[$.replica].site.repairs.lateWrites
}

/** Writes content again that was purged while this device edited or restored it. */
export function repair<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>, corrects = true): Repaired {
  const { site } = doc[$.replica]
  const { repairs } = site
  const voided: VoidEdit[] = []
  const mutate = (): void => {
    site.inverses = undefined
    // Like a migration, a repair must not restore concurrently deleted content.
    site.migration = { deleted: new Set() }
    try {
      // The last copy is the most recent, and includes the values inside it.
      for (const rescue of repairs.rescues.splice(0).reverse()) voided.push(...repairs.rescuing(rescue))
      if (corrects) for (const correct of repairs.corrections.splice(0)) correct()
    } finally {
      site.migration = undefined
    }
  }
  return { change: doc[$.transact](mutate, { undo: false })?.bytes, voided }
}

/** Keeps `apply` from making repairs, for a host that has to store each change of its own. Returns the document. */
export function deferRepairs<D extends Pick<BareDoc, 'version'>>(doc: D): D {
  const { site } = (doc as unknown as BareDoc)[$.replica]
  site.repairs.isDeferred = true
  return doc
}
