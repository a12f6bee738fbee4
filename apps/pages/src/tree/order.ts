/** Where pages stand among their siblings: texts, so that there is always one between two others. */

const DIGITS = '0123456789abcdefghijklmnopqrstuvwxyz'
/** Random digits at the end keep apart what people add to the same place at the same time. */
const APART = 3

/**
 * A text that sorts behind `low` and before `high`. Without `high`, or where there is no room, it is only behind `low`.
 */
export function orderBetween(low = '', high?: string, random: () => number = Math.random): string {
  const isBounded = high !== undefined && low < high
  let order = ''
  for (let at = 0; ; at += 1) {
    const from = digitAt(low, at)
    // Once it sorts before `high`, any digit may follow.
    const isFree = !isBounded || order < high.slice(0, at)
    const to = isFree ? DIGITS.length : digitAt(high, at)
    if (to - from > 1) return order + DIGITS[isBounded ? (from + to) >> 1 : from + 1] + apart(random)
    order += DIGITS[from]
  }
}

const digitAt = (order: string, at: number): number => Math.max(0, DIGITS.indexOf(order[at] ?? '0'))

function apart(random: () => number): string {
  // Nothing fits before a zero at the end.
  return Array.from({ length: APART }, () => DIGITS[1 + Math.floor(random() * (DIGITS.length - 1))]).join('')
}
