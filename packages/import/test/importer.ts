import { Doc, type FieldSpecs, type Schema } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { advance, type ImportState, type OpenSource } from '../src/internal.ts'

/** Returns a live document, and a function that imports a source into it and returns the number of new changes. */
export function importer<S extends FieldSpecs>(open: OpenSource, schema: Schema<S>) {
  const live = new Doc({ schema, actor: newActor('live'), incarnation: 'test' })
  let earlier: ImportState | undefined
  function run(...parts: Uint8Array[]): number {
    earlier = advance({ open, parts, roots: new Map(), incarnation: 'test', earlier })
    return earlier.changes.filter((change) => live.apply(change).changed).length
  }
  return { live, run }
}
