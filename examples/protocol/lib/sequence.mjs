/** The ids of a text as a tree, and their order: docs/protocol/format.md, section 3, "runs", "Order" and "sequence". */
import { linkedPairs, rivalsIn, settleRivals } from './rivals.mjs'
import { hasOddCount } from './rows.mjs'
import { childrenToAdd, separatorsIn, shownSeparators } from './separators.mjs'

const LEFT = 0
const RIGHT = 1

const utf8 = new TextEncoder()

/** Actors are ordered by the bytes of the replica id, then by the epoch. */
export function compareActors(a, b) {
  const [x, y] = [a, b].map((actor) => [utf8.encode(actor.slice(0, -17)), actor.slice(-16)])
  return Buffer.compare(x[0], y[0]) || (x[1] < y[1] ? -1 : Number(x[1] > y[1]))
}

const compareIds = (a, b) => compareActors(a.actor, b.actor) || a.counter - b.counter

/** A purged id has no unit. Separators have a rule of their own. */
const isLive = ({ unit, mark }) => unit !== undefined && !(mark && hasOddCount(mark))

export class Sequence {
  #root = { children: [[], []] }
  #ids = new Map()

  /** Adds runs of ids. Their parents have to be known already, or be part of the runs. */
  add(runs) {
    const added = runs.flatMap(({ actor, first, ids }) =>
      ids.map((unit, i) => ({ actor, counter: first + i, unit, children: [[], []] })),
    )
    for (const id of added) this.#ids.set(nameOf(id), id)
    for (const { actor, first, ids, parent, side } of runs) {
      this.#hang(this.#find({ actor, counter: first }), parent === undefined ? this.#root : this.#find(parent), side)
      for (let i = 1; i < ids.length; i += 1) {
        this.#hang(this.#find({ actor, counter: first + i }), this.#find({ actor, counter: first + i - 1 }), RIGHT)
      }
    }
  }

  #hang(id, parent, side) {
    id.parent = parent
    parent.children[side].push(id)
    parent.children[side].sort(compareIds)
  }

  #find(id) {
    const found = this.#ids.get(nameOf(id))
    if (found === undefined) throw new Error(`unknown id ${nameOf(id)}`)
    return found
  }

  purge(name) {
    Object.assign(this.#find(name), { unit: undefined, mark: undefined })
  }

  /** Merges a row of a change. */
  mark({ actor, first, count, mark, content }) {
    for (let i = 0; i < count; i += 1) {
      const id = this.#ids.get(nameOf({ actor, counter: first + i }))
      if (id?.unit === undefined) continue
      const counts = new Map(id.mark?.counts)
      for (const [by, number] of mark.counts) counts.set(by, Math.max(number, counts.get(by) ?? 0))
      Object.assign(id, { unit: content?.[i] ?? id.unit, mark: { counts } })
    }
  }

  /** Takes a row of a state. It may span ids that it does not mark, and lacks the content that is not kept. */
  load({ actor, first, count, mark, content }) {
    for (let i = 0; i < count; i += 1) {
      const id = this.#ids.get(nameOf({ actor, counter: first + i }))
      if (id === undefined) continue
      const isHidden = id.unit === undefined
      if (mark.counts.size > 0 && isHidden === hasOddCount(mark)) {
        Object.assign(id, { unit: content?.[i] ?? id.unit ?? '', mark })
      }
    }
  }

  /** All ids in the order of the document: left children, the id, right children. */
  inOrder() {
    const order = []
    const open = [...this.#root.children[RIGHT]].reverse().map((id) => ({ id, isEntered: false }))
    while (open.length > 0) {
      const { id, isEntered } = open.pop()
      if (isEntered) {
        order.push(id)
        continue
      }
      const later = (ids) => [...ids].reverse().map((each) => ({ id: each, isEntered: false }))
      open.push(...later(id.children[RIGHT]), { id, isEntered: true }, ...later(id.children[LEFT]))
    }
    return order
  }

  #view() {
    const order = this.inOrder()
    const separators = separatorsIn(order)
    const pairs = linkedPairs(order, (id) => this.#ids.get(nameOf(id))).sort((a, b) => compareIds(a.closing, b.closing))
    for (const { opening, closing, isInWord } of pairs)
      if (isInWord) for (const id of [opening, closing]) separators.delete(id)
    const rivals = rivalsIn(order, pairs, (id) => isLive(id) && !separators.has(id))
    const covered = new Set(rivals.flat().flatMap(({ isCovered, units }) => (isCovered ? units : [])))
    const isVisible = (id) => isLive(id) && !covered.has(id)
    const shown = shownSeparators(order, separators, isVisible)
    const visible = order.filter((id) => (separators.has(id) ? shown.has(id) : isVisible(id)))
    return { order, separators, shown, visible, rivals, isVisible }
  }

  /** Plans an edit that inserts `text` or deletes `count` units: returns its runs of new ids, and the ids to mark. */
  plan(author, { index, text = '', count = 0 }) {
    const { order, separators, shown, visible, rivals, isVisible } = this.#view()
    const deleted = new Set(visible.slice(index, index + count))
    const before = visible[index - 1]
    const at = order.indexOf(before) + 1
    const isRightFree = (before ?? this.#root).children[RIGHT].length === 0
    const place = isRightFree ? { parent: before, side: RIGHT } : { parent: order[at], side: LEFT }
    const edited = [...order.slice(0, at), ...text.split('').map((unit) => ({ unit })), ...order.slice(at)]
    const parents = childrenToAdd(
      { author, separators, shown, deleted },
      edited,
      (id) => isVisible(id) && !deleted.has(id),
    )
    // The inserted text may itself be a left child of a separator.
    const own = text !== '' && place.side === LEFT ? parents.indexOf(place.parent) : -1
    if (own >= 0) parents.splice(own, 1)
    const beside = [visible[index - 2] ?? order[0], visible[index + count + 1] ?? order.at(-1)]
    const { copies, pins } = settleRivals(order, rivals, beside)
    const runs = [...parents, ...pins].map((parent) => ({ size: 1, parent, side: LEFT }))
    if (text !== '') runs.unshift({ size: text.length, ...place })
    return { text, runs, marked: [...deleted, ...copies].filter((id) => !separators.has(id)) }
  }

  toString() {
    const { visible, separators } = this.#view()
    return visible
      .map((id) => (separators.has(id) ? ' ' : id.unit))
      .join('')
      .toWellFormed()
  }
}

const nameOf = ({ actor, counter }) => `${actor} ${counter}`
