/** Tells whether fields of a document are closed to a change, or to a schema. */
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
  readonly incarnation: string
  count: number
  last: ActorId | undefined
  readonly markers: (Closure & { readonly actor: ActorId })[]
  /** Applies until the first marker arrives, so that no edit slips in after the creation. */
  readonly initial: readonly Closure[]
}

const scans = new WeakMap<Doc, Scan>()

/** @param level the level to which the sender has converted the change. */
export function isOutdated(doc: Doc, change: Change, level = 0): boolean {
  const { actor } = change.header
  const closures = closuresOf(doc)
  if (closures.length === 0 || isReservedActor(actor)) return false
  return closes(
    closures,
    Math.max(level, levelOf(actor)),
    writtenFields(change).map(({ name }) => name),
  )
}

/** Whether any of some root fields is closed to a level. */
export const isClosed = (doc: Doc, level: number, names: readonly string[]): boolean =>
  closes(closuresOf(doc), level, names)

const closes = (closures: readonly Closure[], own: number, names: readonly string[]): boolean =>
  closures.some(({ level, fields }) => level > own && names.some((name) => fields?.includes(name) ?? true))

function closuresOf(doc: Doc): readonly Closure[] {
  const { markers, initial } = scanOf(doc)
  // The table also lists actors that other changes merely mention.
  const applied = markers.filter((marker) => doc.known(marker.actor) > 0)
  return applied.length > 0 ? applied : initial
}

function scanOf(doc: Doc): Scan {
  const { ids } = doc[$.replica].site.actors
  let scan = scans.get(doc)
  if (!scan || ids[scan.count - 1] !== scan.last || scan.incarnation !== doc.incarnation) {
    const level = countSuffixes(doc.incarnation)
    scan = {
      incarnation: doc.incarnation,
      count: 0,
      last: undefined,
      markers: [],
      initial: level > 0 ? [{ level, fields: null }] : [],
    }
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
