/** Takes back what rounding or reprojection did to a shape, so that alignment can compare positions exactly. */
import { refuse } from '../../../errors.ts'
import type { Position } from '../types.ts'
import { dragBetween } from './align.ts'
import { isSamePosition, type Shape, shiftedShape, squaredDistance, verticesOf } from './shape.ts'

/** Bounds the search among vertices that are crowded into one cell. */
const CANDIDATES_MAX = 16

/** Leaflet and many files keep six decimals, about a decimetre. Rounding to fewer counts as an edit. */
const DECIMALS_MIN = 6
const DECIMALS_MAX = 15

export function checkTolerance(tolerance: unknown = 0): number {
  if (typeof tolerance === 'number' && tolerance >= 0 && tolerance < 1) return tolerance
  return refuse('CORE_VALUE_INVALID', `expected a tolerance from 0 to below 1 degree, got ${String(tolerance)}`)
}

const isRound = (number: number, decimals: number): boolean =>
  Math.round(number * 10 ** decimals) / 10 ** decimals === number

/** Whether a number is the result of rounding another, in either direction at a tie. */
function isRounded(original: number, number: number): boolean {
  let decimals = DECIMALS_MIN
  while (decimals < DECIMALS_MAX && !isRound(number, decimals)) decimals += 1
  return Math.abs(original - number) <= 0.500001 / 10 ** decimals
}

/** Returns `wanted`, with the positions of `present` for those that were rounded or differ by at most `tolerance`. */
export function snapped(wanted: Shape, present: Shape, tolerance: number): Shape {
  const vertices = verticesOf(present)
  if (tolerance > 0) {
    const drag = dragBetween(present, wanted, tolerance)
    if (drag?.some((degrees) => Math.abs(degrees) > tolerance)) return shiftedShape(present, drag)
  } else if (vertices.every((position) => position.every((number) => isRound(number, DECIMALS_MIN)))) return wanted
  const originals = new Originals(vertices, tolerance)
  const snap = (shape: Shape): Shape => ({
    ...shape,
    positions: shape.positions.map((position) => originals.take(position) ?? position),
    parts: shape.parts.map(snap),
  })
  return snap(wanted)
}

/** The vertices of a shape, each of which can be taken once. */
class Originals {
  readonly #positions: readonly Position[]
  readonly #tolerance: number
  readonly #cellWidth: number
  /** The indices of the remaining vertices, in a grid whose cells are as wide as a position may differ. */
  readonly #cells = new Map<string, Set<number>>()
  #last = -1

  constructor(positions: readonly Position[], tolerance: number) {
    this.#positions = positions
    this.#tolerance = tolerance
    this.#cellWidth = Math.max(tolerance, 10 ** -DECIMALS_MIN)
    for (const [index, position] of positions.entries()) {
      const cell = this.#cellOf(position)
      this.#cells.set(cell, (this.#cells.get(cell) ?? new Set<number>()).add(index))
    }
  }

  take(position: Position): Position | undefined {
    // Neighbours come first, which keeps the order of vertices that were rounded to one position.
    const index = [this.#last + 1, this.#last - 1].find((each) => this.#fits(each, position)) ?? this.#nearest(position)
    if (index === undefined) return undefined
    const original = this.#positions[index] as Position
    this.#cells.get(this.#cellOf(original))?.delete(index)
    this.#last = index
    return original
  }

  #fits(index: number, position: Position): boolean {
    const original = this.#positions[index]
    if (original?.length !== position.length) return false
    const wasRounded = original.every((number, i) => isRounded(number, position[i] as number))
    if (!wasRounded && !isSamePosition(original, position, this.#tolerance)) return false
    return this.#cells.get(this.#cellOf(original))?.has(index) === true
  }

  #nearest(position: Position): number | undefined {
    const around = [-1, 0, 1].flatMap((east) => [-1, 0, 1].map((north) => this.#cellOf(position, east, north)))
    const distance = (index: number): number => squaredDistance(this.#positions[index] as Position, position)
    return around
      .flatMap((cell) => firstOf(this.#cells.get(cell) ?? []))
      .filter((index) => this.#fits(index, position))
      .sort((a, b) => distance(a) - distance(b))[0]
  }

  #cellOf([x = 0, y = 0]: Position, east = 0, north = 0): string {
    return `${Math.floor(x / this.#cellWidth) + east} ${Math.floor(y / this.#cellWidth) + north}`
  }
}

function firstOf(indices: Iterable<number>): number[] {
  const first: number[] = []
  for (const index of indices) if (first.push(index) === CANDIDATES_MAX) break
  return first
}
