import type { SeededRandom } from '../../packages/testing/src/random.ts'
import { areCompatible } from './compatible.ts'
import { effective, type Feature, FIELDS, SHARES } from './history.ts'

/** Few fields make conflicts likely. */
const FIELDS_MAX = 3

export function pickFeatures(random: SeededRandom, including: readonly Feature[] = []): Feature[] {
  const fields = random.shuffle(FIELDS).slice(0, 1 + random.below(FIELDS_MAX))
  const others = Object.entries(SHARES).flatMap(([name, share]) => (random.below(100) < share ? (name as Feature) : []))
  const features: Feature[] = []
  for (const feature of new Set(effective([...including, ...fields, ...random.shuffle(others)]))) {
    if (areCompatible([...features, feature])) features.push(feature)
  }
  return effective(features).sort()
}
