/**
 * A merge of values drops what somebody else has done to a text already. That is written here as a concurrent edit
 * would have been, so that it stays if the other person undoes.
 */

import { dotActor, dotCounter, packDot } from '../causality/dot.ts'
import { isReservedActor } from '../causality/reserved-actors.ts'
import type { Text } from '../containers/text.ts'
import { textChanges } from '../diff/text.ts'
import * as $ from '../kernel/members.ts'
import { isReproducible } from '../kernel/reproducible.ts'
import { SELF } from '../kernel/site.ts'
import { hiddenRuns } from '../revocable/purging.ts'
import { kindOf, linkOf } from '../revocable/separators.ts'
import { hiddenAt, sideOf, unitAt } from '../rich/units.ts'

interface Unit {
  readonly id: number
  readonly position: number
  readonly isShown: boolean
}

interface SharedChanges {
  /** Units that others have deleted too. */
  readonly deleted: readonly number[]
  /** Words with which others have replaced the same units, with the first unit and the separator of theirs. */
  readonly replacements: readonly Replacement[]
}

interface Replacement {
  readonly word: string
  readonly first: number
  readonly opening: number
}

/** Finds the changes from `base` to `mine` that the stored text has already. Call it before the merge. */
export function sharedChanges(stored: Text, base: string, mine: string): SharedChanges | undefined {
  if (stored[$.place].site.format === 1 || isReproducible(stored)) return undefined
  const [own, migrated] = [textChanges(base, mine), migratedUnits(stored)]
  const [deleted, replacements] = [[] as number[], [] as Replacement[]]
  let shift = 0
  for (const { at, count, inserted } of textChanges(base, `${stored}`)) {
    const [from, end] = [at + shift, at + shift + inserted.length]
    shift += inserted.length - count
    const overlaps = own.filter((each) => each.at < at + count && at < each.at + each.count)
    if (overlaps.length === 0) continue
    const units = migrated.filter(({ position, isShown }) => position >= from && position + Number(isShown) <= end)
    if (units.length !== count) continue
    for (const [i, { id, isShown }] of units.entries())
      if (!isShown && overlaps.some((each) => each.at <= at + i && at + i < each.at + each.count)) deleted.push(id)
    const isEqual =
      inserted && overlaps.some((each) => each.at === at && each.count === count && each.inserted === inserted)
    const opening = isEqual ? openingAt(stored, from, (units[0] as Unit).id) : undefined
    if (opening !== undefined) replacements.push({ word: inserted, first: unitAt(stored, from), opening })
  }
  return deleted.length > 0 ? { deleted, replacements } : undefined
}

export function writeShared(stored: Text, { deleted, replacements }: SharedChanges): void {
  const { site } = stored[$.place]
  const { observes } = site
  try {
    site.observes = () => true
    stored[$.touch]()
    site.mark()
    for (const id of deleted) stored[$.deletions]?.delete(id, 1)
    for (const { word, first, opening } of replacements) {
      // A word that is typed beside an unseen replacement becomes its rival, and equal rivals show once.
      site.observes = (dot) => dot !== opening && dot !== first
      stored[$.insertTyped](sideOf(stored, first, false) as number, word)
    }
  } finally {
    site.observes = observes
  }
}

/** Returns the units that a migration or seed has written, if they show or others have deleted them revocably. */
function migratedUnits(text: Text): Unit[] {
  const { actors } = text[$.place].site
  const { sequence } = text.units
  const revocable = new Set<number>()
  for (const { first, count, mark } of hiddenRuns(text))
    if (!mark.counts.has(SELF)) for (let i = 0; i < count; i += 1) revocable.add(first + i)
  const units: Unit[] = []
  let position = 0
  sequence.forEachRun((actor, counter, count, isDeleted) => {
    const first = packDot(actor, counter)
    if (isReservedActor(actors.id(actor)))
      for (let i = 0; i < count; i += 1) {
        if (!isDeleted) units.push({ id: first + i, position: position + i, isShown: true })
        else if (revocable.has(first + i)) units.push({ id: first + i, position, isShown: false })
      }
    if (!isDeleted) position += count
  })
  return units
}

/** Returns the separator before the word at a position, if that is a whole replacement of the unit `replaced`. */
function openingAt(text: Text, position: number, replaced: number): number | undefined {
  const { sequence } = text.units
  const opens = (unit: number): boolean => {
    const link =
      sequence.has(dotActor(unit), dotCounter(unit) - 1) &&
      kindOf(sequence, unit - 1) === 'closing' &&
      linkOf(sequence, unit - 1)
    return !!link && link.replaced === replaced && !link.isInWord
  }
  return Array.from(hiddenAt(text, position), ([first]) => first).find(opens)
}
