/** Implements `doc.select`. */
import type { FieldSpecs } from '@joinery/core'
import { Readers } from '../binding/readers.ts'
import { selectPath, selectWith } from '../binding/select.ts'
import type { ClientFeature } from '../client/parts.ts'

/** @param narrowReads enables tracking by record, now or later. */
export function selectorsWith(narrowReads: () => unknown): ClientFeature {
  return {
    handle(document) {
      let readers: Readers<FieldSpecs> | undefined
      return {
        select(what, listener) {
          if (!readers) narrowReads()
          readers ??= new Readers(document)
          if (typeof what === 'function') return selectWith(readers, what, listener)
          return selectPath(readers, () => document.replica.doc, what, listener)
        },
      }
    },
  }
}
