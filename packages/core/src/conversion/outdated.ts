/** Tells a host whether a change writes fields that are closed to its author. */
import type { ActorId } from '../causality/actor.ts'
import { isReservedActor } from '../causality/reserved-actors.ts'
import type { JsonValue } from '../codec/json.ts'
import type { BareDoc } from '../document/bare-doc.ts'
import type { Change } from '../document/change.ts'
import { writtenFields } from '../document/change-fields.ts'
import { countSuffixes } from '../document/migration-marks.ts'
import type { FieldSpecs } from '../document/schema.ts'
import * as $ from '../kernel/members.ts'
import { type Closure, closureBy } from './closed-fields.ts'
import { levelOf } from './levels.ts'

type Doc = BareDoc<FieldSpecs, JsonValue>

/** The markers among the first `count` actors of a document's table, which only rejected input can take out again. */
interface Scan {
  count: number
  last: ActorId | undefined
  readonly markers: (Closure & { readonly actor: ActorId })[]
  /** Applies until the first marker arrives, so that no edit slips in after the creation. */
  readonly initial: readonly Closure[]
}

const scans = new WeakMap<Doc, Scan>()

/** @param level the level to which the sender has converted the change. */
export function isOutdated(doc: Doc, change: Change, level = 0): boolean {
  const { markers, initial } = scanOf(doc)
  const { actor } = change.header
  if (markers.length + initial.length === 0 || isReservedActor(actor)) return false
  const own = Math.max(level, levelOf(actor))
  // The table also lists actors that other changes merely mention.
  const applied = markers.filter((marker) => doc.known(marker.actor) > 0)
  return (applied.length > 0 ? applied : initial).some(
    ({ level, fields }) => level > own && writtenFields(change).some(({ name }) => fields?.includes(name) ?? true),
  )
}

function scanOf(doc: Doc): Scan {
  const { ids } = doc[$.replica].site.actors
  let scan = scans.get(doc)
  if (!scan || ids[scan.count - 1] !== scan.last) {
    const level = countSuffixes(doc.incarnation)
    scan = { count: 0, last: undefined, markers: [], initial: level > 0 ? [{ level, fields: null }] : [] }
    scans.set(doc, scan)
  }
  for (; scan.count < ids.length; scan.count += 1) {
    const actor = ids[scan.count] as ActorId
    const closure = closureBy(actor)
    if (closure) scan.markers.push({ ...closure, actor })
    scan.last = actor
  }
  return scan
}
