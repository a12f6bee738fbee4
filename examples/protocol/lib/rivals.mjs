/** Equal replacements of one word show once: docs/protocol/format-3.md, section 2, "Equal replacements". */

const SIZE_MAX = 256

const follows = (id, n) => (other) => other.actor === id.actor && other.counter === id.counter + n

/** The number of ids in the run that begins with an id. */
function runLength(id) {
  const next = id.children[1].find(follows(id, 1))
  return next ? 1 + runLength(next) : 1
}

/**
 * Returns the pairs that have a link.
 * @param find returns the id with an actor and a counter, if there is one.
 */
export function linkedPairs(order, find) {
  return order.flatMap((closing) => {
    const [opening, third] = [1, 2].map((n) => closing.children[0].find(follows(closing, n)))
    if (!opening || !third) return []
    const pair = { closing, opening, third }
    const near = runLength(third) - 2
    if (near >= 0) {
      const { actor, counter } = closing.parent
      return { ...pair, linked: find({ actor, counter: counter - (near >> 1) }), isInWord: near % 2 === 1 }
    }
    const far = find({ actor: closing.actor, counter: closing.counter + 3 })
    if (!far?.parent.children[0].includes(far) || Object.values(pair).includes(far.parent)) return []
    return { ...pair, linked: far.parent, isInWord: runLength(far) > 1 }
  })
}

function wordOf(pair, { order, pairs, isUnit }) {
  const markers = pair.third.children[0]
  const idsOf = ({ opening, third }) =>
    order.slice(order.indexOf(opening) + 1, order.indexOf(third.children[0][0] ?? third))
  const ids = idsOf(pair)
  const inner = new Set(pairs.filter(({ opening }) => ids.includes(opening)).flatMap(idsOf))
  const all = ids.slice(0, SIZE_MAX + 1).filter(isUnit)
  const end = all.findIndex((id) => inner.has(id))
  const units = end < 0 ? all : all.slice(0, end)
  const text = units.map(({ unit }) => unit).join('')
  const isPlain = ids.length <= SIZE_MAX && end < 0 && !/[\n\ufffc]/.test(text)
  const lengths = markers.map(runLength)
  const isDismissed = isPlain && lengths.includes(ids.length + 1)
  return { ...pair, units, text, isPlain, isPinned: lengths.includes(1), isDismissed }
}

/**
 * Returns the words of each group of rivals. Each tells whether it `isCovered`.
 * @param pairs the linked pairs in the order of their ids.
 * @param isUnit whether an id is neither deleted nor a separator.
 */
export function rivalsIn(order, pairs, isUnit) {
  const groups = [...Map.groupBy(pairs, ({ linked }) => linked).values()].filter(({ length }) => length > 1)
  return groups.map((group) => {
    const words = group.map((pair) => wordOf(pair, { order, pairs, isUnit }))
    const shown = []
    for (const word of words.toSorted((a, b) => a.isDismissed - b.isDismissed)) {
      const covers = (other) =>
        (other.isPlain && other.text === word.text) ||
        (word.isDismissed && other.units.some(({ actor }) => actor === other.closing.actor))
      word.isCovered = word.isPlain && !word.isPinned && shown.some(covers)
      if (!word.isCovered && word.units.length > 0) shown.push(word)
    }
    return words
  })
}

/**
 * Keeps an edit from covering or exposing a word, in the simplest way: among the rivals beside it, deletes the covered
 * words and pins the others.
 * @param beside the ids around the edit.
 */
export function settleRivals(order, rivals, beside) {
  const [first, last] = [beside[0], beside.at(-1)].map((id) => order.indexOf(id))
  const isBeside = ({ opening, closing }) => order.indexOf(opening) <= last && order.indexOf(closing) >= first
  const words = rivals.filter((group) => group.some(isBeside)).flat()
  return {
    copies: words.flatMap(({ isCovered, units }) => (isCovered ? units : [])),
    pins: words.flatMap(({ isCovered, isPinned, third }) => (isCovered || isPinned ? [] : third)),
  }
}
