/** Recovers changes that closed pages left in the write-ahead log, when the document is next loaded. */
import { CoreError, type FieldSpecs, type SchemaDoc } from '@joinery/core'
import { type LocalChange, localChange } from './pending-changes.ts'
import { forIncarnation } from './restamp.ts'

/** Returns the changes in `left` that the document does not contain. */
export function lackingIn<S extends FieldSpecs>(
  doc: SchemaDoc<S> | undefined,
  left: readonly Uint8Array[],
): LocalChange[] {
  const changes = left.map((bytes) => localChange(bytes, 0, 'made'))
  return changes.filter(({ actor, last }) => !doc || doc.known(actor) < last)
}

/**
 * Returns the document with the changes in `left` applied, or undefined if there are none or they do not apply.
 * @param load builds a document from the stored content plus the given changes.
 */
export function withLeft<S extends FieldSpecs>(
  there: SchemaDoc<S> | undefined,
  left: readonly LocalChange[],
  load: (changes: readonly Uint8Array[]) => SchemaDoc<S>,
): { readonly doc: SchemaDoc<S>; readonly changes: readonly LocalChange[] } | undefined {
  if (left.length === 0) return undefined
  // Also try the stored incarnation, since another tab may have created the same document independently.
  for (const stored of there ? [undefined, there] : [undefined]) {
    try {
      const changes = stored ? forIncarnation(left, stored.incarnation) : left
      const doc = load(changes.map(({ bytes }) => bytes))
      if (changes.every(({ actor, last }) => doc.known(actor) >= last)) return { doc, changes }
    } catch (error) {
      if (!(error instanceof CoreError)) throw error
    }
  }
  return undefined
}
