/** The part of an explicit purge that has to read features. */
import { entriesByFeature } from '../../revocable/features/entries.ts'
import { featureReader } from '../../revocable/features/reader.ts'
import type { OrMap } from '../../types/or-map.ts'
import { FeatureIndex } from './feature-index.ts'
import { StoredFeature } from './stored-feature.ts'

export function enableFeaturePurges(): void {
  featureReader.overwritten = (map) =>
    entriesByFeature(map, () => true).flatMap((entries) => {
      return entries.isDeleted ? [] : (StoredFeature.read(entries)?.overwritten() ?? [])
    })
  featureReader.deletedKeys = (map, id) =>
    FeatureIndex.of(map as OrMap)
      .find(id, true)
      .map(({ key }) => key)
}
