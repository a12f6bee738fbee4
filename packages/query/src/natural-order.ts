/**
 * The natural order of ids: `snap2` before `snap10`. Runs of digits compare as numbers, everything else by its code
 * units. Ids that differ only in leading zeros compare by their code units, so that the order is total.
 */

export function compareIds(a: string, b: string): number {
  if (a === b) return 0
  const run = runStart(a, firstDifference(a, b))
  if (!isDigit(a, run) || !isDigit(b, run)) return compareUnits(a, b)
  // Leading zeros are rare and require comparing the full sort keys.
  if (a[run] === '0' || b[run] === '0') return compareUnits(sortKey(a), sortKey(b)) || compareUnits(a, b)
  return runEnd(a, run) - runEnd(b, run) || compareUnits(a, b)
}

/** Sorts in `compareIds` order, but faster for many ids: computes each key once and uses the native string sort. */
export function sortIds(ids: Iterable<string>): string[] {
  const idsOf = new Map<string, string | string[]>()
  for (const id of ids) {
    const key = sortKey(id)
    const same = idsOf.get(key)
    idsOf.set(key, same === undefined ? id : [same, id].flat())
  }
  return [...idsOf.keys()].sort().flatMap((key) => {
    const same = idsOf.get(key) as string | string[]
    return typeof same === 'string' ? same : same.sort()
  })
}

function compareUnits(a: string, b: string): number {
  return a === b ? 0 : a < b ? -1 : 1
}

/** Returns a string whose code unit order is the id's natural order: each number is prefixed with its length. */
function sortKey(id: string): string {
  return id.replace(/0*(\d+)/g, (_, digits: string) => lengthMark(digits.length) + digits)
}

/** Encodes a length as digits, so numbers keep their order relative to letters: 1 → "0", 9 → "8", 10 → "90". */
function lengthMark(length: number): string {
  return '9'.repeat(Math.floor((length - 1) / 9)) + ((length - 1) % 9)
}

function firstDifference(a: string, b: string): number {
  let at = 0
  while (a.charCodeAt(at) === b.charCodeAt(at)) at += 1
  return at
}

function runStart(id: string, at: number): number {
  let start = at
  while (start > 0 && isDigit(id, start - 1)) start -= 1
  return start
}

function runEnd(id: string, start: number): number {
  let end = start
  while (isDigit(id, end)) end += 1
  return end
}

function isDigit(id: string, at: number): boolean {
  const unit = id.charCodeAt(at)
  return unit >= 0x30 && unit <= 0x39
}
