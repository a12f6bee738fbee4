/** The codec of short (delta-encoded) bundles. Documents take it as an argument, so that a page can omit it. */
import { ShortBundleReader, ShortBundleWriter } from '@joinery/core'

export interface ShortBundles {
  readonly Reader: typeof ShortBundleReader
  readonly Writer: typeof ShortBundleWriter
}

export const shortBundles: ShortBundles = { Reader: ShortBundleReader, Writer: ShortBundleWriter }
