/**
 * Aligns two rich texts from the top down: first containers and sections, then the lines within each matched pair. An
 * empty or duplicate line is thus identified by its container, never by its position in the whole text.
 */
import { unmoved } from '@joinery/core/internal/diff'
import { Aligner, type Alignment, type AlignOptions } from './align.ts'
import { LIST, TABLE } from './block-kinds.ts'
import { type FlatText, type Line, NONE, range } from './flat-text.ts'
import { LINE, outlineOf, type Part, shortNames } from './outline.ts'
import { byName, Pairs } from './siblings.ts'
import { pairCells, pairTables } from './tables.ts'

/** The unmatched lines at corresponding positions in both texts. */
type Gap = readonly [from: readonly Line[], to: readonly Line[]]

/** Like `align`, but matches containers and sections before lines. */
export function alignStructure(before: FlatText, after: FlatText, options: AlignOptions): Alignment {
  const aligner = new Aligner(before, after, options)
  const nameOf = shortNames()
  new Matcher(before, after, aligner).match(outlineOf(before, nameOf), outlineOf(after, nameOf))
  return { origins: aligner.origins, moved: movedLines(before, after, aligner.origins) }
}

const isContainer = ({ kind }: Part): boolean => kind !== LINE
const linesOf = (parts: readonly Part[]): Line[] => parts.flatMap(({ lines }) => lines)

/** Returns an outline node and its descendants, except table contents: moves to or from cells are not matched. */
const openParts = (part: Part): Part[] => [part, ...(part.kind === TABLE ? [] : part.children.flatMap(openParts))]

class Matcher {
  readonly #before: FlatText
  readonly #after: FlatText
  readonly #aligner: Aligner
  /** Maps each matched outline node to its counterpart in the other text. */
  readonly #partners = new Map<Part, Part>()
  /** Lines of both texts that need no further comparison. */
  readonly #done = new Set<Line>()
  /** The unmatched lines between the matched children of each container, outermost container first. */
  readonly #gaps: Gap[] = []

  constructor(before: FlatText, after: FlatText, aligner: Aligner) {
    this.#before = before
    this.#after = after
    this.#aligner = aligner
  }

  match(from: Part, to: Part): void {
    const [a, b] = [openParts(from), openParts(to)]
    this.#pair(from, to)
    // Match unique containers anywhere: indenting an item or adding a heading above it changes its parent.
    const [containersA, containersB] = [a.filter(isContainer), b.filter(isContainer)]
    this.#pairUnique(containersA, containersB, ({ key, label }) => label && key)
    this.#pairUnique(containersA, containersB, ({ kind, label }) => (kind === LIST ? undefined : label))
    for (const part of containersB) if (part.kind !== TABLE) this.#matchChildren(part)
    this.#pairUnique(a, b, (part) => (isContainer(part) ? undefined : part.label))
    this.#matchTables(a, b)
    for (const gap of [...this.#gapsInText(), ...this.#gaps.reverse()]) this.#alignLines(gap)
  }

  #pair(from: Part, to: Part): void {
    if (this.#partners.has(from) || this.#partners.has(to)) return
    this.#partners.set(from, to).set(to, from)
    if (isContainer(to)) return
    const [old, line] = [from.lines[0] as Line, to.lines[0] as Line]
    this.#aligner.pairEqual(old, line)
    this.#done.add(old).add(line)
  }

  #pairUnique(a: readonly Part[], b: readonly Part[], nameOf: (part: Part) => string | undefined): void {
    for (const [i, k] of byName(nameOf)(a, b)) this.#pair(a[i] as Part, b[k] as Part)
  }

  #matchChildren(to: Part): void {
    const from = this.#partners.get(to)
    if (from === undefined) return
    const [children, others] = [new Set(from.children), new Set(to.children)]
    const isHere = (part: Part): boolean => {
      const partner = this.#partners.get(part)
      return partner === undefined || children.has(partner) || others.has(partner)
    }
    const [a, b] = [from.children.filter(isHere), to.children.filter(isHere)]
    const places = new Map<Part | undefined, number>(a.map((part, i) => [part, i]))
    const known = b.flatMap((part, k) => {
      const i = places.get(this.#partners.get(part))
      return i === undefined ? [] : [[i, k] as const]
    })
    const pairs = new Pairs(a, b).add(known).complete(isContainer)
    for (const [i, k] of pairs.all) this.#pair(a[i] as Part, b[k] as Part)
    for (const gap of pairs.gaps()) {
      this.#gaps.push([linesOf(gap.a.map((i) => a[i] as Part)), linesOf(gap.b.map((k) => b[k] as Part))])
    }
  }

  /** Matches the remaining tables regardless of their containers, then aligns the cells of all matched tables. */
  #matchTables(partsA: readonly Part[], partsB: readonly Part[]): void {
    const [a, b] = [partsA.filter(({ kind }) => kind === TABLE), partsB.filter(({ kind }) => kind === TABLE)]
    const [leftA, leftB] = [a, b].map((tables) => tables.filter((table) => !this.#partners.has(table))) as [
      Part[],
      Part[],
    ]
    for (const [i, k] of pairTables(leftA, leftB)) this.#pair(leftA[i] as Part, leftB[k] as Part)
    for (const table of b) {
      const old = this.#partners.get(table)
      if (old !== undefined) for (const [from, to] of pairCells(old, table)) this.#alignLines([from.lines, to.lines])
    }
    for (const line of linesOf([...a, ...b])) this.#done.add(line)
  }

  /** Returns the gaps between matched lines that are consecutive in both texts, ignoring containers. */
  #gapsInText(): Gap[] {
    const [{ lines: old }, { lines }] = [this.#before, this.#after]
    const gaps: Gap[] = []
    let start = 0
    for (let end = 0; end <= lines.length; end += 1) {
      if (end < lines.length && !this.#done.has(lines[end] as Line)) continue
      const first = start === 0 ? NONE : this.#placeBefore(lines[start - 1] as Line)
      const last = end === lines.length ? old.length : this.#placeBefore(lines[end] as Line)
      if (start < end && first !== undefined && this.#nextDone(first) === last) {
        gaps.push([old.slice(first + 1, last), lines.slice(start, end)])
      }
      start = end + 1
    }
    return gaps
  }

  #placeBefore({ start }: Line): number | undefined {
    const origin = this.#aligner.origins[start] as number
    return origin === NONE ? undefined : this.#before.lineAt(origin).index
  }

  #nextDone(index: number): number {
    const { lines } = this.#before
    let next = index + 1
    while (next < lines.length && !this.#done.has(lines[next] as Line)) next += 1
    return next
  }

  #alignLines(gap: Gap): void {
    const [from, to] = gap.map((lines) => lines.filter((line) => !this.#done.has(line))) as [Line[], Line[]]
    if (from.length === 0 || to.length === 0) return
    this.#aligner.pairInOrder(from, to)
    for (const line of [...from, ...to]) this.#done.add(line)
  }
}

/** Returns the smallest set of lines that must have moved. The parts of a split line move together. */
function movedLines(before: FlatText, after: FlatText, origins: Int32Array): Set<Line> {
  const groups: { readonly from: number; readonly lines: Line[] }[] = []
  let last = NONE
  for (const line of after.lines) {
    const units = range(line.start, line.end).filter((unit) => origins[unit] !== NONE)
    if (units.length === 0) continue
    const placeOf = (at: number): number => before.lineAt(origins[units.at(at) as number] as number).index
    const group = placeOf(0) === last ? groups.at(-1) : undefined
    if (group === undefined) groups.push({ from: placeOf(0), lines: [line] })
    else group.lines.push(...after.lines.slice((group.lines.at(-1) as Line).index + 1, line.index + 1))
    last = placeOf(-1)
  }
  const staying = new Set(unmoved(groups))
  return new Set(groups.flatMap(({ lines }, at) => (staying.has(at) ? [] : lines)))
}
