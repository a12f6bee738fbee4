/** Implements `doc.select`. */
import type { FieldSpecs, RootFields } from '@joinery/core'
import type { Readable } from '@joinery/core/internal'
import { selectPath, selectWith } from '../binding/select.ts'
import type { ClientFeature } from '../client/parts.ts'

export const selectors: ClientFeature = {
  handle: (document) => ({
    select: (what, listener) =>
      typeof what === 'function'
        ? selectWith(document as Readable<object> as Readable<RootFields<FieldSpecs>>, what, listener)
        : selectPath(document, () => document.replica.doc, what, listener),
  }),
}
