import { TestWall, testActor } from '@joinery/testing'
import { expect } from 'vitest'
import { type Features, features, type Geometry, type Position } from '../../src/geojson.ts'
import { Doc, defineSchema } from '../../src/index.ts'

export const schema = defineSchema({ map: features() })

const wall = new TestWall()

/** A replica whose every edit is later than all edits before it. */
export class Surveyor {
  readonly doc
  readonly undo

  constructor(name: string) {
    this.doc = new Doc({ schema, actor: testActor(name, 1, wall), incarnation: 'survey' })
    this.undo = this.doc.undoManager({ groupMs: 0 })
  }

  get map(): Features {
    return this.doc.root.map
  }

  /** The geometry of the feature with the id `f`. */
  get geometry(): Geometry | null | undefined {
    return this.map.get('f')?.geometry
  }

  edit(edit: (map: Features) => unknown): Uint8Array | undefined {
    wall.millis += 1
    return this.doc.change(({ map }) => void edit(map))
  }

  draw(geometry: Geometry | null): Uint8Array | undefined {
    return this.edit((map) => map.update('f', { geometry }))
  }

  pull({ doc }: Surveyor): void {
    this.doc.apply(doc.changesSince(this.doc.version()) ?? doc.snapshot())
  }
}

export function sync(a: Surveyor, b: Surveyor): void {
  a.pull(b)
  b.pull(a)
  expect(JSON.stringify([a.map, a.map.conflicts()])).toBe(JSON.stringify([b.map, b.map.conflicts()]))
}

/** Returns two replicas that share the feature `f`, which the first has added. */
export function sharing(geometry: Geometry | null): [Surveyor, Surveyor] {
  const [ann, ben] = [new Surveyor('ann'), new Surveyor('ben')]
  ann.edit((map) => map.add({ id: 'f', geometry, properties: { name: 'plot' } }))
  ben.pull(ann)
  return [ann, ben]
}

/** Parses positions such as `0,0 4,0`. */
export const path = (text: string): Position[] => text.split(' ').map((position) => position.split(',').map(Number))

const ring = (text: string): Position[] => path(`${text} ${text.split(' ')[0]}`)

export const point = (...coordinates: number[]): Geometry => ({ type: 'Point', coordinates })
export const line = (text: string): Geometry => ({ type: 'LineString', coordinates: path(text) })
export const lines = (...texts: string[]): Geometry => ({ type: 'MultiLineString', coordinates: texts.map(path) })
export const polygon = (...rings: string[]): Geometry => ({ type: 'Polygon', coordinates: rings.map(ring) })
export const group = (...geometries: Geometry[]): Geometry => ({ type: 'GeometryCollection', geometries })

export const feature = (geometry: Geometry | null, properties: object | null = {}, members: object = {}) => ({
  type: 'Feature',
  ...members,
  properties,
  geometry,
})

export const SQUARE = '0,0 8,0 8,8 0,8'
