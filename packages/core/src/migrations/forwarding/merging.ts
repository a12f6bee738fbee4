/** Merges the edits to a deleted element with the edits to its copy, which has different ids and timestamps. */
import { dotActor } from '../../causality/dot.ts'
import { isMigrationActor } from '../../causality/reserved-actors.ts'
import type { JsonValue } from '../../codec/json.ts'
import { isArray, isObject } from '../../codec/json-shapes.ts'
import { commonRanges } from '../../diff/text.ts'
import { findElementId, formatElementId } from '../../kernel/lists/element-id.ts'
import * as $ from '../../kernel/members.ts'
import type { Register } from '../../kernel/registers/register.ts'
import { after, RESTORED } from '../../kernel/registers/writes.ts'
import { isSame, type Merging, type Target } from '../../kernel/repetition.ts'
import { pushTo } from '../../lists.ts'
import type { Rga } from '../../types/rga.ts'
import { isList } from './watch.ts'

/** This rich text field refers to characters by id, so it always differs between an original and its copy. */
const FORMATS = 'formats'

type Pairs = Iterable<readonly [original: string, copy: string]>

export function newMerging(): Merging {
  const formerIds = new Map<Rga, Map<string, string[]>>()
  return {
    pairs: (was, to) => (isList(was) && isList(to) ? sameElements(was, to) : sameUnits(was, to)),

    inserted(is, to, original, made) {
      if (!(isList(is) && isList(to))) return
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
      // In a map, the write needs the current time to win over a value of another type.
      if (to !== undefined && to[$.tag] !== is[$.tag]) return {}
      const [written, present] = [timeOf(is), timeOf(to)]
      // Only an edited copy can conflict: the timestamp of an unedited copy is just the time of the undo.
      const isConflict = to?.value !== undefined && !isSame(was?.value, to.value) && timeOf(was) !== present
      if (isConflict && written <= present && !isMigrated(to)) return false
      return { replica: RESTORED, timeMicros: Math.max(written, after(present)) }
    },
  }
}

/** Lists the non-empty leaf values by path, ignoring element order and empty fields, which can differ in a copy. */
function leavesOf(value: JsonValue | undefined, path = ''): string[] {
  if (isArray(value)) return value.flatMap((element) => leavesOf(element, path))
  if (!isObject(value)) return value ? [`${path}=${value}`] : []
  return Object.entries(value).flatMap(([name, member]) =>
    name === FORMATS ? [] : leavesOf(member, `${path}/${name}`),
  )
}

/** Whether a register's value was written by a migration, and so must lose to concurrent edits. */
function isMigrated(register: Target): boolean {
  const { dot } = (register as unknown as Register).state
  return isMigrationActor(register[$.place].site.actors.id(dotActor(dot)))
}

const timeOf = (register: Target | undefined): number => (register as unknown as Register | undefined)?.state.time ?? 0

/** Maps the id of each element in a copied list to its former ids. */
function formerIdsOf(list: Rga): Map<string, string[]> {
  const { site } = list[$.place]
  const former = new Map<string, string[]>()
  for (const { first, count } of list[$.moves].aliases?.runs() ?? []) {
    for (let id = first; id < first + count; id += 1) {
      pushTo(former, formatElementId(site, list[$.named](id)), formatElementId(site, id))
    }
  }
  // Include the ids of overwritten plain values, because restoring an earlier version may bring them back.
  for (const { first, count } of list[$.restored].copies.runs()) {
    for (let id = first; id < first + count; id += 1) {
      const at = list[$.shownNow](id)
      if (at !== undefined && list[$.find](at) === undefined) pushTo(former, list.idAt(at), formatElementId(site, id))
    }
  }
  return former
}

/** Pairs list elements by the former ids that a copy records. Two copies of one list share those ids. */
function* sameElements(was: Rga, to: Rga): Pairs {
  const former = formerIdsOf(was)
  for (const id of was.ids()) {
    const at = [id, ...(former.get(id) ?? [])].map((each) => to[$.namedAt](each)).find((each) => each !== undefined)
    if (at !== undefined) yield [id, to.idAt(at)]
  }
}

/** Pairs characters by diffing the texts, because a copied text does not record former ids. */
function* sameUnits(was: Target, to: Target): Pairs {
  const [originals, copies] = [was.ids(), to.ids()]
  for (const match of commonRanges(`${was.toJSON()}`, `${to.toJSON()}`)) {
    for (let i = 0; i < match.length; i += 1)
      yield [originals[match.from + i] as string, copies[match.to + i] as string]
  }
}
