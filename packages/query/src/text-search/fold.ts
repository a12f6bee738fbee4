/** Folds text so that case, accents and the width of characters do not matter. */
import { firstWhere } from '@joinery/core/internal'

/** A character with its marks, or one outside ASCII. Half-width voicing marks and Hangul vowels count as marks. */
const CLUSTER = /\P{M}(?:\p{M}|[\u1160-\u11ff\uff9e\uff9f])+|[^\p{ASCII}]/gu
const BEYOND_ASCII = /[^\p{ASCII}]/u
/** Accents of Latin, Greek and Cyrillic, and the optional vowels of Hebrew and Arabic. Other marks change a letter. */
const ACCENTS = /[\u0300-\u036f]|[\u0591-\u05bd]|[\u064b-\u0652]|[\ufe00-\ufe0f]/gu
/** Letters that Unicode does not decompose. */
const LETTERS: Readonly<Record<string, string>> = {
  ß: 'ss',
  æ: 'ae',
  œ: 'oe',
  ø: 'o',
  ł: 'l',
  đ: 'd',
  ð: 'd',
  þ: 'th',
  ı: 'i',
  ς: 'σ',
  '\u00ad': '',
}
const CACHED_MAX = 20_000
const cache = new Map<string, string>()

export interface Folded {
  readonly text: string
  /** Pairs of positions in the folded and the original text, one after each character whose length has changed. */
  readonly shifts: readonly (readonly [folded: number, original: number])[]
}

export function fold(original: string): Folded {
  const shifts: [number, number][] = []
  if (!BEYOND_ASCII.test(original)) return { text: original.toLowerCase(), shifts }
  let growth = 0
  const text = original.replace(CLUSTER, (cluster: string, at: number) => {
    const folded = foldCluster(cluster)
    if (folded.length === cluster.length) return folded
    growth += folded.length - cluster.length
    shifts.push([at + cluster.length + growth, at + cluster.length])
    return folded
  })
  return { text: text.toLowerCase(), shifts }
}

function foldCluster(cluster: string): string {
  let folded = cache.get(cluster)
  if (folded === undefined) {
    const bare = cluster.normalize('NFKD').toLowerCase().replace(ACCENTS, '').normalize('NFC')
    folded = Array.from(bare, (letter) => LETTERS[letter] ?? letter).join('')
    if (cache.size === CACHED_MAX) cache.clear()
    cache.set(cluster, folded)
  }
  return folded
}

/** Converts a position in the folded text. One inside an expanded character moves to the end of that character. */
export function unfold({ shifts }: Folded, position: number): number {
  const next = firstWhere(shifts.length, (i) => (shifts[i]?.[0] as number) > position)
  const [folded, original] = shifts[next - 1] ?? [0, 0]
  return Math.min(original + position - folded, shifts[next]?.[1] ?? Infinity)
}
