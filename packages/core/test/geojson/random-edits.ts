/** Random geometries and edits. The height of each position is a serial number, by which tests follow it. */
import type { SeededRandom } from '@joinery/testing'
import type { Geometry, Position } from '../../src/geojson.ts'

export const TYPES = [
  'Point',
  'MultiPoint',
  'LineString',
  'MultiLineString',
  'Polygon',
  'MultiPolygon',
  'GeometryCollection',
] as const

export function positionsIn(value: unknown): Position[] {
  if (Array.isArray(value) && typeof value[0] === 'number') return [value]
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(positionsIn) : []
}

/** Drags are whole degrees, so the fraction identifies the place where somebody put a vertex. */
export const fractionOf = (position: Position): number[] =>
  position.slice(0, 2).map((degrees) => Math.round((degrees + 360) * 1e4) % 1e4)

export class RandomEdits {
  /** Every position that was drawn, by its serial number. */
  readonly drawn: Position[] = []
  readonly #random: SeededRandom

  constructor(random: SeededRandom) {
    this.#random = random
  }

  readonly #position = (): Position => {
    const position = [this.#random.below(3e5) / 1e4, this.#random.below(3e5) / 1e4, this.drawn.length]
    this.drawn.push(position)
    return position
  }

  readonly #line = (): Position[] => this.#several(2, this.#position)
  readonly #ring = (): Position[] => closed(this.#several(3, this.#position))
  readonly #polygon = (): Position[][] => this.#several(1, this.#ring)

  #several<T>(least: number, create: () => T): T[] {
    return Array.from({ length: least + this.#random.below(3) }, create)
  }

  geometry(type: Geometry['type'] = TYPES[this.#random.below(7)] ?? 'Point'): Geometry {
    if (type === 'GeometryCollection') return { type, geometries: this.#several(1, this.#member) }
    if (type === 'Point') return { type, coordinates: this.#position() }
    if (type === 'Polygon') return { type, coordinates: this.#polygon() }
    if (type === 'MultiPolygon') return { type, coordinates: this.#several(1, this.#polygon) }
    if (type === 'MultiLineString') return { type, coordinates: this.#several(1, this.#line) }
    return { type, coordinates: this.#line() }
  }

  readonly #member = (): Geometry => this.geometry(TYPES[this.#random.below(6)])

  /** Moves, inserts or deletes one vertex, or inserts or deletes one part. */
  readonly edit = (geometry: Geometry): Geometry => {
    if (geometry.type === 'GeometryCollection') {
      return { ...geometry, geometries: this.#editList(geometry.geometries, 0, this.#member, this.edit) }
    }
    const { type, coordinates } = geometry
    if (type === 'Point') return this.geometry(type)
    if (type === 'MultiPoint') return { type, coordinates: this.#editList(coordinates, 0, this.#position) }
    if (type === 'LineString') return { type, coordinates: this.#editLine(coordinates) }
    if (type === 'Polygon') return { type, coordinates: this.#editPolygon(coordinates) }
    if (type === 'MultiLineString')
      return { type, coordinates: this.#editList(coordinates, 0, this.#line, this.#editLine) }
    return { type, coordinates: this.#editList(coordinates, 0, this.#polygon, this.#editPolygon) }
  }

  readonly #editLine = (line: Position[]): Position[] => this.#editList(line, 2, this.#position)

  readonly #editRing = (ring: Position[]): Position[] => {
    const open = this.#editList(ring.slice(1), 3, this.#position)
    return closed(this.#random.below(2) ? open : open.reverse())
  }

  readonly #editPolygon = ([shell = [], ...holes]: Position[][]): Position[][] =>
    this.#random.below(2)
      ? [this.#editRing(shell), ...holes]
      : [shell, ...this.#editList(holes, 0, this.#ring, this.#editRing)]

  #editList<T>(items: T[], least: number, create: () => T, edit: (item: T) => T = create): T[] {
    const kind = this.#random.below(4)
    if (kind === 0 || items.length === 0) return items.toSpliced(this.#random.below(items.length + 1), 0, create())
    const at = this.#random.below(items.length)
    return kind === 1 && items.length > least ? items.toSpliced(at, 1) : items.with(at, edit(items[at] as T))
  }
}

const closed = (ring: Position[]): Position[] => [...ring, ring[0] as Position]
