/** Lends explicit purges the code that reads GeoJSON, which only programs that call `features()` contain. */
import type { Expiring } from '../hidden.ts'
import type { EntryMap } from './entries.ts'

interface FeatureReader {
  /** Lists the features that still store a geometry or a value that has been replaced. */
  overwritten(map: EntryMap): Expiring[]
  /** Returns the keys of the deleted features with an id. */
  deletedKeys(map: EntryMap, id: string): string[]
}

export const featureReader: Partial<FeatureReader> = {}
