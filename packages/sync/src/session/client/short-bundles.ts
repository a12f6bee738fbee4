/** The codec of short (delta-encoded) bundles. Documents take it as an argument, so that a page can omit it. */

import { type ApplyResult, applyRecords, type ChangeRecord, ShortBundleReader, ShortBundleWriter } from '@joinery/core'
import { BareDoc } from '@joinery/core/internal'
import type { LocalDocument } from './remote-types.ts'

export interface ShortBundles {
  readonly Reader: typeof ShortBundleReader
  readonly Writer: typeof ShortBundleWriter
  /** Applies expanded changes without parsing them again. Returns undefined if the document needs their bytes. */
  apply?(doc: LocalDocument | undefined, records: readonly ChangeRecord[]): ApplyResult | undefined
}

/** For documents with the option `copies`. The events of any other would be views of its log. */
export const shortBundles: ShortBundles = {
  Reader: ShortBundleReader,
  Writer: ShortBundleWriter,
  // An override of `apply` must see every update.
  apply: (doc, records) =>
    doc instanceof BareDoc && doc.apply === BareDoc.prototype.apply ? applyRecords(doc, records) : undefined,
}
