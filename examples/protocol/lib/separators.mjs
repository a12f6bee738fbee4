/** The hidden spaces around a word that replaces another: docs/protocol/format-3.md, section 2, "Separators". */

const AUTOMATIC = 2
const PINNED = 3
const REMOVED = 4
const LETTER = /[A-Za-z0-9\u00c0-\u0dff\u10a0-\u177f\u1e00-\u1fff\uac00-\ud7a3]/

/** The number of an id's left children that an actor has written. */
const writtenBy = ({ children: [left] }, author) => left.filter(({ actor }) => actor === author).length

/** Returns a map from each separator among the ids to its `state` and, unless it is single, its `partner`. */
export function separatorsIn(order) {
  const separators = new Map()
  const add = (id, partner) => {
    const state = Math.max(AUTOMATIC, ...id.children[0].map(({ actor }) => writtenBy(id, actor)))
    separators.set(id, { state, partner })
  }
  for (const id of order) {
    const child = (n) => id.children[0].find(({ actor, counter }) => actor === id.actor && counter === id.counter + n)
    const opening = child(1)
    if (opening && child(2)) {
      add(id, opening)
      add(opening, id)
    } else if (opening && child(3)) add(id)
  }
  return separators
}

/** Returns the separators that are shown, given the ids in order and which of the others are visible. */
export function shownSeparators(order, separators, isVisible) {
  const shown = new Set(order.filter((id) => separators.get(id)?.state === PINNED))
  let [before, gap] = ['', []]
  for (const id of order) {
    if (separators.has(id)) gap.push(id)
    else if (isVisible(id)) {
      if (LETTER.test(before) && LETTER.test(id.unit) && !gap.some((each) => shown.has(each))) {
        const isAlone = (each) => !gap.includes(separators.get(each).partner)
        const first = gap.find((each) => separators.get(each).state === AUTOMATIC && isAlone(each))
        if (first) shown.add(first)
      }
      before = id.unit
      gap = []
    }
  }
  return shown
}

/**
 * Keeps an edit from changing spaces that it does not touch: pins the separators that it would hide, and removes those
 * that it deletes or would show. Returns a separator once for each left child that the author has to add to it.
 * @param edited the ids in order after the edit, with `isVisible` for them.
 */
export function childrenToAdd({ author, separators, shown, deleted }, edited, isVisible) {
  const raised = new Map(separators)
  const raise = (id, state) => raised.set(id, { ...separators.get(id), state })
  const wanted = shown.difference(deleted)
  for (const id of shown.intersection(deleted)) raise(id, REMOVED)
  for (;;) {
    const now = shownSeparators(edited, raised, isVisible)
    const [hidden, revealed] = [wanted.difference(now), now.difference(wanted)]
    if (hidden.size + revealed.size === 0) break
    for (const id of hidden) raise(id, PINNED)
    for (const id of revealed) raise(id, REMOVED)
  }
  return [...raised]
    .filter(([id, entry]) => entry !== separators.get(id))
    .flatMap(([id, { state }]) => Array(state - writtenBy(id, author)).fill(id))
}
