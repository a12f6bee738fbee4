/** How the edits of a deleted element merge with those that were made in its copy, which has other ids and times. */
import { dotActor } from '../causality/dot.ts'
import { isMigrationActor } from '../causality/reserved-actors.ts'
import type { JsonValue } from '../codec/json.ts'
import { isArray, isObject } from '../codec/json-shapes.ts'
import { findElementId, formatElementId } from '../kernel/element-id.ts'
import * as $ from '../kernel/members.ts'
import type { Register } from '../kernel/register.ts'
import { after, RESTORED } from '../kernel/writes.ts'
import { pushTo } from '../lists.ts'
import { isSame, type Merging, type Target } from '../repeat/target.ts'
import { Rga } from '../types/rga.ts'

/** Returns the ranges that two texts have in common, ascending in both. */
export type MatchTexts = (
  one: string,
  other: string,
) => Iterable<{ readonly from: number; readonly to: number; readonly length: number }>

/** This field of a rich text names its units, so it always differs in a copy. */
const FORMATS = 'formats'

type Pairs = Iterable<readonly [original: string, copy: string]>

export function mergingBy(matchTexts: MatchTexts): Merging {
  const formerIds = new Map<Rga, Map<string, string[]>>()
  return {
    pairs: (was, to) =>
      was instanceof Rga && to instanceof Rga ? sameElements(was, to) : sameUnits(was, to, matchTexts),

    inserted(is, to, original, made) {
      if (!(is instanceof Rga && to instanceof Rga)) return
      const { site } = to[$.place]
      if (!formerIds.has(is)) formerIds.set(is, formerIdsOf(is))
      for (const id of [original, ...(formerIds.get(is)?.get(original) ?? [])]) {
        to[$.isCopy](findElementId(site, id), findElementId(site, made) as number, 1)
      }
    },

    isEdited(was, to) {
      const known = new Set(leavesOf(was?.toJSON()))
      return to?.[$.place].parent?.[$.place].step !== FORMATS && leavesOf(to?.toJSON()).some((leaf) => !known.has(leaf))
    },

    stamp(was, is, to) {
      // Under a key, the present time is needed to hide a value of another type.
      if (to !== undefined && to[$.tag] !== is[$.tag]) return {}
      const [written, present] = [timeOf(is), timeOf(to)]
      // Otherwise the time of the copy is only that of the undo.
      const isConflict = to?.value !== undefined && !isSame(was?.value, to.value) && timeOf(was) !== present
      if (isConflict && written <= present && !isMigrated(to)) return false
      return { replica: RESTORED, timeMicros: Math.max(written, after(present)) }
    },
  }
}

/** What a removal would lose. A copy may list the elements of a set in another order, and lack empty fields. */
function leavesOf(value: JsonValue | undefined, path = ''): string[] {
  if (isArray(value)) return value.flatMap((element) => leavesOf(element, path))
  if (!isObject(value)) return value ? [`${path}=${value}`] : []
  return Object.entries(value).flatMap(([name, member]) =>
    name === FORMATS ? [] : leavesOf(member, `${path}/${name}`),
  )
}

/** A migration loses to concurrent edits. */
function isMigrated(register: Target): boolean {
  const { dot } = (register as unknown as Register).state
  return isMigrationActor(register[$.place].site.actors.id(dotActor(dot)))
}

const timeOf = (register: Target | undefined): number => (register as unknown as Register | undefined)?.state.time ?? 0

/** By the id of each element of a copied list, the ids that it had before. */
function formerIdsOf(list: Rga): Map<string, string[]> {
  const { site } = list[$.place]
  const former = new Map<string, string[]>()
  for (const { first, count } of list[$.moves].aliases?.runs() ?? []) {
    for (let id = first; id < first + count; id += 1) {
      pushTo(former, formatElementId(site, list[$.named](id)), formatElementId(site, id))
    }
  }
  // The restore of an earlier version may have brought back the value before an assignment.
  for (const { first, count } of list[$.restored].copies.runs()) {
    for (let id = first; id < first + count; id += 1) {
      const at = list[$.shownNow](id)
      if (at !== undefined && list[$.find](at) === undefined) pushTo(former, list.idAt(at), formatElementId(site, id))
    }
  }
  return former
}

/** The copy of a list records the former ids. If both lists are copies, they have those in common. */
function* sameElements(was: Rga, to: Rga): Pairs {
  const former = formerIdsOf(was)
  for (const id of was.ids()) {
    const at = [id, ...(former.get(id) ?? [])].map((each) => to[$.namedAt](each)).find((each) => each !== undefined)
    if (at !== undefined) yield [id, to.idAt(at)]
  }
}

/** The copy of a text does not. */
function* sameUnits(was: Target, to: Target, matchTexts: MatchTexts): Pairs {
  const [originals, copies] = [was.ids(), to.ids()]
  for (const match of matchTexts(`${was.toJSON()}`, `${to.toJSON()}`)) {
    for (let i = 0; i < match.length; i += 1)
      yield [originals[match.from + i] as string, copies[match.to + i] as string]
  }
}
