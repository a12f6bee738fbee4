/** Matches the children of two versions of a container, such as table rows or list items. */
import { commonPairs, gapsOf, type Pair, uniqueKeys, unmoved } from '@joinery/core/internal/diff'

export interface Sibling {
  readonly kind: string
  /** A key that represents the sibling's entire content. */
  readonly key: string
  /** An identifying label, such as a section's heading; undefined if blank. */
  readonly label: string | undefined
  /** Returns features that are likely to survive an edit, such as words. */
  readonly clues: () => readonly string[]
}

/** A strategy that matches the items of two lists and returns their index pairs. */
type Pairing<T> = (a: readonly T[], b: readonly T[]) => Pair[]

/** Returns the largest subset of pairs that have the same order on both sides. */
export function inOrder(pairs: readonly Pair[]): Pair[] {
  const sorted = pairs.toSorted((one, other) => one[1] - other[1])
  return unmoved(sorted.map(([from]) => ({ from }))).map((at) => sorted[at] as Pair)
}

/** Matches items whose name occurs exactly once on each side, regardless of position. */
export function byName<T>(nameOf: (item: T) => string | undefined): Pairing<T> {
  return (a, b) => {
    const [inA, inB] = [a, b].map((items) => uniqueKeys(items.map((item) => nameOf(item) ?? '')))
    return [...(inB ?? [])].flatMap(([name, k]): Pair[] => {
      const i = inA?.get(name)
      return name === '' || i === undefined ? [] : [[i, k]]
    })
  }
}

/** Accumulates the matches between two lists. */
export class Pairs<T extends Sibling> {
  readonly all: Pair[] = []
  readonly #a: readonly T[]
  readonly #b: readonly T[]
  readonly #takenA = new Set<number>()
  readonly #takenB = new Set<number>()

  constructor(a: readonly T[], b: readonly T[]) {
    this.#a = a
    this.#b = b
  }

  /** Adds pairs, skipping any whose items are already matched. */
  add(pairs: readonly Pair[]): this {
    for (const [i, k] of pairs) {
      if (this.#takenA.has(i) || this.#takenB.has(k)) continue
      this.#takenA.add(i)
      this.#takenB.add(k)
      this.all.push([i, k])
    }
    return this
  }

  /** Returns the unmatched indices between consecutive in-order pairs. */
  gaps(): { readonly a: number[]; readonly b: number[] }[] {
    return Array.from(gapsOf([...this.#a.keys()], [...this.#b.keys()], inOrder(this.all)), ({ a, b }) => ({
      a: a.filter((i) => !this.#takenA.has(i)),
      b: b.filter((k) => !this.#takenB.has(k)),
    })).filter(({ a, b }) => a.length > 0 && b.length > 0)
  }

  /** Runs a matching strategy on each range of unmatched items, and adds the pairs it finds. */
  inGaps(pairing: Pairing<T>): this {
    for (const { a, b } of this.gaps()) {
      const found = pairing(
        a.map((i) => this.#a[i] as T),
        b.map((k) => this.#b[k] as T),
      )
      this.add(found.map(([i, k]) => [a[i] as number, b[k] as number]))
    }
    return this
  }

  /**
   * Matches the remaining siblings, trying the most reliable strategy first. Only unique siblings are detected as
   * moved. Duplicates and edited siblings without a label are matched by their position between other matches.
   * @param canDiffer whether a sibling may be matched with one that has different content.
   */
  complete(canDiffer: (sibling: T) => boolean = () => true): this {
    const cluesOf = (sibling: T): ReadonlySet<string> | undefined =>
      canDiffer(sibling) ? new Set(sibling.clues().map((clue) => `${sibling.kind} ${clue}`)) : undefined
    const isMovable = (sibling: T): boolean => canDiffer(sibling) || sibling.label !== undefined
    return this.add(byName<T>((sibling) => (isMovable(sibling) ? sibling.key : undefined))(this.#a, this.#b))
      .add(byName<T>(({ label }) => label)(this.#a, this.#b))
      .inGaps(equalOnes)
      .inGaps((a, b) => byOwnClues(a.map(cluesOf), b.map(cluesOf)))
      .inGaps((a, b) => byPlace(a, b, (one, other) => one.kind === other.kind && mayBe(cluesOf(one), cluesOf(other))))
  }
}

/** Matches two lists index by index, if they have the same length. */
export function byPlace<T>(a: readonly T[], b: readonly T[], fits: (one: T, other: T) => boolean = () => true): Pair[] {
  return a.length === b.length ? a.flatMap((one, i): Pair[] => (fits(one, b[i] as T) ? [[i, i]] : [])) : []
}

/** Matches identical siblings, preferably by position, so that editing one duplicate does not shift the rest. */
function equalOnes(a: readonly Sibling[], b: readonly Sibling[]): Pair[] {
  const [keysA, keysB] = [a.map(({ key }) => key), b.map(({ key }) => key)]
  const [common, placed] = [commonPairs(keysA, keysB), byPlace(keysA, keysB, (one, other) => one === other)]
  return placed.length >= common.length ? placed : common
}

type Clues = ReadonlySet<string> | undefined

/** Whether two siblings have anything in common, or either is empty and so may have been filled in or cleared. */
function mayBe(one: Clues, other: Clues): boolean {
  if (one === undefined || other === undefined) return false
  return one.size === 0 || other.size === 0 || [...one].some((clue) => other.has(clue))
}

/** Matches the siblings that share the most unique clues, such as words found in no other sibling. */
function byOwnClues(a: readonly Clues[], b: readonly Clues[]): Pair[] {
  const owned = (all: readonly Clues[]) => all.flatMap((clues, at) => Array.from(clues ?? [], (clue) => ({ clue, at })))
  const [inA, inB] = [owned(a), owned(b)]
  const votes = new Map<number, number>()
  for (const [i, k] of byName<{ clue: string }>(({ clue }) => clue)(inA, inB)) {
    const pair = (inA[i]?.at as number) * b.length + (inB[k]?.at as number)
    votes.set(pair, (votes.get(pair) ?? 0) + 1)
  }
  const [takenA, takenB] = [new Set<number>(), new Set<number>()]
  const best = [...votes]
    .sort((one, other) => other[1] - one[1])
    .map(([pair]): Pair => [Math.floor(pair / b.length), pair % b.length])
    .filter(([i, k]) => !takenA.has(i) && !takenB.has(k) && takenA.add(i) && takenB.add(k))
  return inOrder(best)
}
