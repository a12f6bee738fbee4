/** Returns the number of a Word list marker such as `3.`, `c)` or `三、`, or undefined for a bullet. */
export function numberOfMarker(marker: string): number | undefined {
  const digits = marker.match(/\d+/g)?.at(-1)
  if (digits !== undefined) return Number(digits)
  const letters = /(\p{L}+)[.)、．）]/u.exec(marker.toLowerCase())?.[1]
  if (letters === undefined) return undefined
  return NUMERALS.map((numerals) => numerals.indexOf(letters) + 1).find(Boolean) ?? 1
}

/** Roman numerals are tried first, because the marker `i` is more likely to mean 1 than the ninth letter. */
const NUMERALS = [
  'i ii iii iv v vi vii viii ix x'.split(' '),
  [...'abcdefghijklmnopqrstuvwxyz'],
  [...'一二三四五六七八九十'],
]
