/** Explicit purges. They also drop what no longer shows but does not expire, such as replaced geometry. */
import type { JsonValue } from '../codec/json.ts'
import type { BareDoc } from '../document/bare-doc.ts'
import type { FieldSpecs } from '../document/schema.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { containerOf } from './documents.ts'
import { isPresent } from './existence.ts'
import { childrenOf, type Found, hiddenBelow, hiddenIn, inBatches, purgeEach } from './expiry.ts'
import { holdsFeatures } from './features/entries.ts'
import { hiddenFeatures } from './features/purges.ts'
import { featureReader } from './features/reader.ts'
import type { Hidden } from './hidden.ts'

/**
 * Permanently removes the deleted content in a list, map, tree, text, record or GeoJSON field, at any depth. Call it
 * inside a change. Neither undo nor a concurrent edit brings that content back.
 * @param only the id of one deleted element or node, one removed key of this map, or the key or id of a feature.
 */
export function purge(value: object, only?: string): void {
  const container = containerOf(value)
  container[$.requireOpen]()
  const found = only === undefined ? [...hiddenBelow(container), ...deadBelow(container)] : oneIn(container, only)
  purgeEach(container, found, true)
}

/** Purges all deleted content. Unlike `purge`, this lets the authors of late edits write their records again. */
export function purgeAll<S extends FieldSpecs>(doc: BareDoc<S, JsonValue>): void {
  const { root } = doc[$.replica]
  const hasContent = ([, each]: Found<Hidden>): boolean => !each.isAwaited && each.bytes() > 0
  const found = [...[...hiddenBelow(root)].filter(hasContent), ...deadBelow(root)]
  for (const mutate of inBatches(root, found)) doc.change(mutate)
}

function oneIn(container: Container, only: string): Found[] {
  if (!holdsFeatures(container)) return hiddenIn(container, only)
  const keys = [only, ...(featureReader.deletedKeys?.(container, only) ?? [])]
  return hiddenFeatures(container).flatMap((each): Found[] => (keys.includes(each.key) ? [[container, each]] : []))
}

/** Lists the parts of rich text and of features that show nowhere. */
function* deadBelow(container: Container): Iterable<Found> {
  if (holdsFeatures(container)) for (const each of featureReader.overwritten?.(container) ?? []) yield [container, each]
  for (const [holder, purge] of container[$.place].site.anchoring?.deadParts?.(container) ?? [])
    yield [holder, { seconds: 0, purge }]
  for (const child of childrenOf(container, isPresent)) if (child !== undefined) yield* deadBelow(child)
}
