/** Finds the unchanged text between the ranges that an edit modifies. */
import type { Block } from '@joinery/core'
import { type Cut, unitsOf } from '@joinery/core/internal'
import { diff } from '@joinery/core/internal/diff'
import { Mapping, type StepMap } from 'prosemirror-transform'
import type { Layout } from '../layout/layout.ts'
import type { Edit, Replacement } from '../write/edit.ts'
import type { Lineage } from '../write/match.ts'

type Offsets = readonly [present: number, wanted: number]

/** Pairs positions before and after an edit. `layout` is the old layout; `present` holds the replaced blocks. */
export function cutsOf(edit: Edit, layout: Layout, present: readonly Block[], edited: Replacement & Lineage): Cut[] {
  const beside = besideSteps(edit, layout, edited)
  const followed = new Set(beside.map((cut) => cut.present.block))
  const around = edited.kept.flatMap(({ former, wanted, isMoved }) => {
    if (isMoved) return []
    const at = (blocks: number, [before, after]: Offsets = [0, 0]): Cut => ({
      present: { block: former + blocks, offset: before },
      wanted: { block: wanted + blocks, offset: after },
    })
    const words = followed.has(former) ? [] : changedWords(present[former] as Block, edited.blocks[wanted] as Block)
    return [at(0), ...words.map((offsets) => at(0, offsets)), at(1)]
  })
  return [...beside, ...around]
}

/** Returns the boundaries between ranges that the steps replace and text that no step touches. */
function besideSteps({ steps }: Edit, layout: Layout, { first, layout: edited }: Replacement): Cut[] {
  const maps = steps.map((step) => step.getMap())
  const [forwards, backwards] = [new Mapping(maps), new Mapping(maps).invert()]
  return maps.flatMap((map, i) =>
    endsOf(map).flatMap(([position, side]) => {
      const [before, after] = [backwards.slice(maps.length - i), forwards.slice(i)].map((mapping) =>
        mapping.mapResult(position, side),
      )
      if (!before || !after || before.deleted || after.deleted) return []
      const [present, wanted] = [layout.placeAt(before.pos), edited.placeAt(after.pos)].map(
        (place) => place && { ...place, block: place.block - first },
      )
      return present && wanted && (side < 0 || present.offset > 0) ? { present, wanted } : []
    }),
  )
}

/** Returns the start (side -1) and end (side 1) of each range that a step map changes. */
function endsOf(map: StepMap): (readonly [position: number, side: -1 | 1])[] {
  const ends: (readonly [number, -1 | 1])[] = []
  map.forEach((from, to) => void ends.push([from, -1], [to, 1]))
  return ends
}

const wordsOf = (block: Block): string[] => unitsOf(block).match(/[\p{L}\p{M}\p{N}]+|./gsu) ?? []
const offsetOf = (words: readonly string[], index: number): number => words.slice(0, index).join('').length

/** Returns the offsets at which words start to differ, for a block replaced as a whole, as by `setContent`. */
function changedWords(present: Block, wanted: Block): Offsets[] {
  const [old, next] = [wordsOf(present), wordsOf(wanted)]
  return diff(old, next).map(({ from, nextFrom }) => [offsetOf(old, from), offsetOf(next, nextFrom)])
}
