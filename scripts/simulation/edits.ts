/** The steps that edit. Each tells the ledger what its author saw and wanted, and returns a line for the log. */
import { purgeExpired } from '@joinery/core'
import type { Operation } from '@joinery/http-client'
import { choose, type Feature, type Step } from './history.ts'
import { Violation } from './oracle/judge.ts'
import type { Edit } from './oracle/ledger.ts'
import { format, type Mark, nameOf, type Place } from './oracle/place.ts'
import { type BoardJson, httpPlacesOf } from './world/http-places.ts'
import type { Page } from './world/page.ts'
import { DOCUMENT } from './world/schema.ts'
import type { World } from './world/world.ts'

interface Wish {
  readonly marks: readonly Mark[]
  readonly moved?: Mark
  readonly removes?: true
  write(): void
}

/** Returns undefined if the place does not allow the edit. */
type Wisher = (place: Place, step: Step) => Wish | undefined

export const markOf = ({ id }: Step, variant = 0): Mark => `mark${1000 + 10 * id + variant}`

export const wishes = {
  insert({ insert, kind, marks }, step) {
    const [index, mark] = [step.choices[1] % (marks.length + 1), markOf(step)]
    const wanted = kind === 'register' ? [mark] : marks.toSpliced(index, 0, mark)
    return insert && { marks: wanted, write: () => insert(index, mark) }
  },
  remove({ remove, marks }, { choices }) {
    if (marks.length === 0) return undefined
    const index = choices[1] % marks.length
    return remove && { marks: marks.toSpliced(index, 1), removes: true, write: () => remove(index) }
  },
  move({ move, marks }, { choices }) {
    const [from, to] = [choices[1] % marks.length, choices[2] % marks.length]
    const moved = marks[from]
    if (moved === undefined || from === to) return undefined
    return move && { marks: marks.toSpliced(from, 1).toSpliced(to, 0, moved), moved, write: () => move(from, to) }
  },
  /** Adds words in two places by writing the whole value. */
  extend: (place, step) => rewriting(place, step, 0),
  /** Replaces two words by writing the whole value. */
  replace: (place, step) => rewriting(place, step, 1),
} satisfies Record<string, Wisher>

function rewriting({ rewrite, marks }: Place, step: Step, replaced: 0 | 1): Wish | undefined {
  const wanted = [...marks]
  for (const n of [1, 2] as const) wanted.splice(step.choices[n] % (wanted.length + 1), replaced, markOf(step, n))
  return rewrite && { marks: wanted, removes: true, write: () => rewrite(wanted) }
}

function chooseWish({ features }: World, places: readonly Place[], wisher: Wisher, step: Step) {
  const possible = places.flatMap((place) => {
    const wish = features.has(place.path[0] as Feature) ? wisher(place, step) : undefined
    return wish === undefined ? [] : { ...wish, place }
  })
  return choose(possible, step.choices[0])
}

/** Records a wish, and checks that its author sees it fulfilled at once. */
function record({ ledger }: World, edit: Edit, wish: Wish & { place: Place }, after: readonly Place[]): string {
  const { place, marks, moved } = wish
  ledger.intend(edit, place, marks)
  if (moved !== undefined) ledger.note(moved, 'move', edit)
  const wanted = format({ ...place, marks })
  const shown = after.filter((each) => nameOf(each) === nameOf(place)).map(format)
  if (!shown.includes(wanted)) throw new Violation('ignored', `${edit.author} wanted ${wanted}, but sees ${shown}`)
  return wanted
}

const mayRemove = ({ features }: World, page: Page) =>
  page.wasLive || !features.has('seed') || features.has('removalBeforeSync')

export const editInPage = (wisher: Wisher, when?: 'even if unknown') => (world: World, page: Page, step: Step) =>
  page.run((doc) => {
    const mayEdit = when ? doc.isReady && doc.access.mayWrite() : page.isEditable
    const wish = mayEdit && chooseWish(world, world.placesOf(doc.root), wisher, step)
    if (!wish || (wish.removes && !mayRemove(world, page))) return undefined
    if (world.features.has('undo')) doc.undo.stopGrouping()
    doc.change(() => void wish.write())
    return record(world, page.edited(), wish, world.placesOf(doc.root))
  })

export const editOverHttp = (wisher: Wisher) => async (world: World, _: Page, step: Step) => {
  const { backEnd, tally } = world
  const operations: Operation[] = []
  const places = () =>
    httpPlacesOf(backEnd.client.view(DOCUMENT)?.value as BoardJson, tally, (each) => operations.push(each))
  const wish = backEnd.client.view(DOCUMENT) && chooseWish(world, places(), wisher, step)
  if (wish === undefined) return undefined
  wish.write()
  return record(world, await backEnd.push(operations), wish, places())
}

/** Lets all deleted content expire. That must change no outcome. */
export const purge = ({ ledger }: World, page: Page) =>
  page.run((doc) => {
    const { connection, pending } = doc.status
    if (!page.isEditable || connection !== 'live' || pending > 0) return undefined
    if (purgeExpired(doc, { ageMsMax: 0 }).length === 0) return undefined
    page.edited()
    ledger.hasPurged = true
    return 'purged'
  })

export const revert = (direction: 'undo' | 'redo') => (world: World, page: Page) =>
  page.run((doc) => {
    const before = page.isEditable && mayRemove(world, page) && world.placesOf(doc.root)
    if (!before || !doc.undo[direction]()) return undefined
    const after = world.placesOf(doc.root)
    const foreign = world.ledger.undone(page.edited(), before, after)
    if (foreign.length > 0) throw new Violation('overreached', `${direction} of ${page.device.name} changed ${foreign}`)
    const unchanged = before.map(format)
    return after
      .map(format)
      .filter((line) => !unchanged.includes(line))
      .join('; ')
  })
