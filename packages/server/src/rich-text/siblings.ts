/** Finds which children of one container became which of another: the rows of a table, say, or the items of a list. */
import { unmoved } from '@joinery/core/internal'
import { commonPairs, gapsOf, type Pair, uniqueKeys } from './common-pairs.ts'

export interface Sibling {
  readonly kind: string
  /** Its whole content. */
  readonly key: string
  /** What it goes by, such as the heading of a section; undefined if that is blank. */
  readonly label: string | undefined
  /** What it may still have after an edit, such as its words. */
  readonly clues: () => readonly string[]
}

/** Finds pairs in two lists. */
type Pairing<T> = (a: readonly T[], b: readonly T[]) => Pair[]

/** The pairs that stand in the same order on both sides. */
export function inOrder(pairs: readonly Pair[]): Pair[] {
  const sorted = pairs.toSorted((one, other) => one[1] - other[1])
  return unmoved(sorted.map(([from]) => ({ from }))).map((at) => sorted[at] as Pair)
}

/** Pairs what has a name that occurs once on each side, wherever it stands. */
export function byName<T>(nameOf: (item: T) => string | undefined): Pairing<T> {
  return (a, b) => {
    const [inA, inB] = [a, b].map((items) => uniqueKeys(items.map((item) => nameOf(item) ?? '')))
    return [...(inB ?? [])].flatMap(([name, k]): Pair[] => {
      const i = inA?.get(name)
      return name === '' || i === undefined ? [] : [[i, k]]
    })
  }
}

/** The pairs of two lists so far. */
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

  /** Leaves out pairs of which one side is taken. */
  add(pairs: readonly Pair[]): this {
    for (const [i, k] of pairs) {
      if (this.#takenA.has(i) || this.#takenB.has(k)) continue
      this.#takenA.add(i)
      this.#takenB.add(k)
      this.all.push([i, k])
    }
    return this
  }

  /** The indices that are left between each two pairs that stay in order. */
  gaps(): { readonly a: number[]; readonly b: number[] }[] {
    return Array.from(gapsOf([...this.#a.keys()], [...this.#b.keys()], inOrder(this.all)), ({ a, b }) => ({
      a: a.filter((i) => !this.#takenA.has(i)),
      b: b.filter((k) => !this.#takenB.has(k)),
    })).filter(({ a, b }) => a.length > 0 && b.length > 0)
  }

  /** Adds the pairs that are found within each gap. */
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
   * Pairs the rest, the strongest evidence first. Only what is unique can have moved: equal siblings, and edited ones
   * without a label, are known by their place between the others.
   * @param canDiffer whether a sibling may be paired with one that has other content.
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

/** Pairs lists of the same length place by place. */
export function byPlace<T>(a: readonly T[], b: readonly T[], fits: (one: T, other: T) => boolean = () => true): Pair[] {
  return a.length === b.length ? a.flatMap((one, i): Pair[] => (fits(one, b[i] as T) ? [[i, i]] : [])) : []
}

/** Filling in some of several equal siblings shifts none of them. */
function equalOnes(a: readonly Sibling[], b: readonly Sibling[]): Pair[] {
  const [keysA, keysB] = [a.map(({ key }) => key), b.map(({ key }) => key)]
  const [common, placed] = [commonPairs(keysA, keysB), byPlace(keysA, keysB, (one, other) => one === other)]
  return placed.length >= common.length ? placed : common
}

type Clues = ReadonlySet<string> | undefined

/** Whether two siblings have anything in common, or one was filled in or cleared. */
function mayBe(one: Clues, other: Clues): boolean {
  if (one === undefined || other === undefined) return false
  return one.size === 0 || other.size === 0 || [...one].some((clue) => other.has(clue))
}

/** Pairs those that share the most clues which no other has. */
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
