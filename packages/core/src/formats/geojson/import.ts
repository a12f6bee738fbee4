/** Plans the writes that bring a file into a map. Planning validates the whole file and changes nothing. */
import { isSameJson } from '../../codec/difference.ts'
import { nameFor } from '../../revocable/features/entries.ts'
import { checkCollection, checkFeature } from './check.ts'
import type { FeatureIndex } from './feature-index.ts'
import { checkTolerance } from './geometry/snap.ts'
import { expected } from './invalid.ts'
import { matchFeatures, withIdsRestored } from './match.ts'
import { MEMBER, membersOf, readMembers, writeMembers } from './members.ts'
import { ranksFor } from './ranks.ts'
import type { Row } from './row.ts'
import { requireRelated } from './row-numbers.ts'
import { contentOf, createFeature, deleteFeature, restoreFeature } from './stored-feature.ts'
import { realColumns, realMarkers } from './text/reals.ts'
import type { Feature, FeatureCollection, ImportOptions, Properties } from './types.ts'

export interface Write {
  /** Estimates how much the write adds to a change. */
  readonly bytes: number
  run(index: FeatureIndex): void
}

const ENTRY_BYTES = 40
/** The size at which a batch is closed. It leaves ample room below `limits.changeBytesMax`. */
const BATCH_BYTES = 1_000_000

/** @param isComplete whether features that the file lacks are deleted. */
export function planImport(index: FeatureIndex, value: unknown, options: ImportOptions, isComplete: boolean): Write[] {
  const { layer, matchBy } = options
  if (layer !== undefined && typeof layer !== 'string') expected('layer', 'a string', layer)
  const tolerance = checkTolerance(options.tolerance)
  const collection = checkCollection(value)
  const filed =
    layer === undefined ? collection.features : collection.features.map((each) => checkFeature({ ...each, layer }))
  const rows = index.visible.filter(({ feature }) => layer === undefined || feature.layer === layer)
  const wanted = withIdsRestored(rows, filed)
  const isIdColumn = matchBy === 'id' && wanted.some((feature, i) => feature !== filed[i])
  const { origins, removed } = matchFeatures(rows, wanted, isIdColumn ? undefined : matchBy, isComplete)
  const matches = origins.map((origin) => origin && rows[origin.from])
  if (!isComplete && matchBy === undefined)
    requireRelated(
      wanted,
      matches.map((row) => row?.feature),
    )
  const keepsOrder = !isComplete || origins.every((origin, i) => origin && origin.from > (origins[i - 1]?.from ?? -1))
  const ranks = ranksFor(
    matches.map((row) => (keepsOrder ? undefined : row?.rank)),
    index.lastRank,
  )
  const create = creator(index)
  return [
    ...(layer === undefined ? rewriteMembers(index, membersOf(collection), isComplete) : markReals(index, collection)),
    ...wanted.flatMap((feature, i) => {
      const [row, rank] = [matches[i], ranks[i] as number]
      if (row === undefined) return create(feature, rank)
      const kept = isComplete || row.feature.layer === undefined ? feature : { layer: row.feature.layer, ...feature }
      return [...rewrite(row, kept, tolerance), ...(keepsOrder ? [] : reorder(row, rank))]
    }),
    ...(isComplete ? removed : []).map((from) => remove(rows[from] as Row)),
  ]
}

function markReals(index: FeatureIndex, collection: FeatureCollection): Write[] {
  const columns = realColumns(collection)
  return columns.length > 0 ? rewriteMembers(index, realMarkers(columns), false) : []
}

export function rewriteMembers(index: FeatureIndex, members: Properties, isComplete: boolean): Write[] {
  const present = readMembers(index.entries(''), MEMBER, {})
  const wanted = isComplete ? members : { ...members, ...present }
  const isStored = index.entries('').has('=') || index.lastRank > 0
  if (isStored && isSameJson(present, wanted)) return []
  const run = (to: FeatureIndex): void => {
    // Lets hosts recognise the map even if it has no features.
    if (!isStored) to.entries('').set('=', true)
    writeMembers(to.entries(''), MEMBER, present, wanted)
  }
  return [{ bytes: JSON.stringify(wanted).length, run }]
}

/** Keys come from the content, so that replicas which import the same file concurrently create the same features. */
export function creator(index: FeatureIndex): (feature: Feature, rank: number) => Write {
  const lastKeys = new Map<string, string>()
  return (feature, rank) => {
    const text = JSON.stringify(contentOf(feature))
    const isRestorable = (row: Row | undefined): boolean =>
      row?.isDeleted === true && isSameJson(contentOf(row.feature), contentOf(feature))
    const key = nameFor(lastKeys.get(text) ?? text, (name) => index.isUnused(name) || isRestorable(index.row(name)))
    lastKeys.set(text, key)
    const run = (to: FeatureIndex): void => {
      const entries = to.entries(key)
      if (entries.has('')) {
        restoreFeature(entries)
        entries.set('^', rank)
      } else createFeature(entries, text, rank)
    }
    return { bytes: text.length + ENTRY_BYTES, run }
  }
}

export function rewrite({ key, feature }: Row, wanted: Feature, tolerance: number): Write[] {
  if (isSameJson(contentOf(feature), contentOf(wanted))) return []
  const run = (to: FeatureIndex): void => {
    const row = to.row(key)
    if (row) to.stored(row).write(row.feature, wanted, tolerance)
  }
  return [{ bytes: JSON.stringify([feature, wanted]).length, run }]
}

export function reorder({ key, rank }: Row, wanted: number): Write[] {
  return rank === wanted ? [] : [{ bytes: ENTRY_BYTES, run: (to) => to.entries(key).set('^', wanted) }]
}

export const remove = ({ key }: Row): Write => ({ bytes: ENTRY_BYTES, run: (to) => deleteFeature(to.entries(key)) })

export function inBatches(writes: readonly Write[]): Write[][] {
  const batches: Write[][] = []
  let room = 0
  for (const write of writes) {
    if (write.bytes > room) {
      batches.push([])
      room = BATCH_BYTES
    }
    batches.at(-1)?.push(write)
    room -= write.bytes
  }
  return batches
}
