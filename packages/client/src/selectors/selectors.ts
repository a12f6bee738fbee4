/** Implements `doc.select`. */
import type { FieldSpecs } from '@joinery/core'
import { Readers } from '../binding/readers.ts'
import { selectPath, selectWith } from '../binding/select.ts'
import type { ClientFeature } from '../client/parts.ts'

export const selectors: ClientFeature = {
  handle(document) {
    let readers: Readers<FieldSpecs> | undefined
    return {
      select(what, listener) {
        readers ??= new Readers(document)
        if (typeof what === 'function') return selectWith(readers, what, listener)
        return selectPath(readers, () => document.replica.doc, what, listener)
      },
    }
  },
}
