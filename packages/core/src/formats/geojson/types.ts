/** The public types. Those of GeoJSON objects are assignable to their counterparts in `@types/geojson`. */
import type { JsonValue } from '../../codec/json.ts'

/** Longitude and latitude in degrees (WGS 84), and optionally a height. */
export type Position = number[]

/** West, south, east and north, or with heights: west, south, lowest, east, north and highest. */
export type BoundingBox = [number, number, number, number] | [number, number, number, number, number, number]

/** A geometry that consists of positions. */
type Located<Type, Coordinates> = {
  /** The kind of geometry. */
  type: Type
  /** The positions, nested as the type requires. */
  coordinates: Coordinates
}

/** Any of the seven geometry types. */
export type Geometry =
  | Located<'Point', Position>
  | Located<'MultiPoint', Position[]>
  | Located<'LineString', Position[]>
  | Located<'MultiLineString', Position[][]>
  | Located<'Polygon', Position[][]>
  | Located<'MultiPolygon', Position[][][]>
  | {
      /** The kind of geometry. */
      type: 'GeometryCollection'
      /** The parts. */
      geometries: Geometry[]
    }

/** The properties of a feature. */
export type Properties = { [name: string]: JsonValue }

/** A geometry with properties. Features that a map returns are frozen, and may have foreign members. */
export type Feature<P = Properties> = {
  /** The kind of object. */
  type: 'Feature'
  /** The id from the file or from `add`. It need not be unique. */
  id?: string | number
  /** The name of the feature's layer. */
  layer?: string
  /** The current extent, if the feature was written with one. */
  bbox?: BoundingBox
  /** The application's data. */
  properties: P | null
  /** Null if the feature has no location. */
  geometry: Geometry | null
}

/** A list of features. It may have foreign members. */
export type FeatureCollection<P = Properties> = {
  /** The kind of object. */
  type: 'FeatureCollection'
  /** The current extent, if the collection was written with one. */
  bbox?: BoundingBox
  /** The features in drawing order. */
  features: Feature<P>[]
}

/** A feature's key, its `id`, or a feature that the map has returned. Editing by a repeated id throws. */
export type FeatureRef = string | number | Feature<unknown>

/** The members of a feature to write. */
export interface FeatureChanges<P = Properties> {
  /** Allows passing a whole feature. */
  readonly type?: 'Feature'
  /** The feature's id. Undefined removes it. */
  readonly id?: string | number | undefined
  /** The name of a layer. Undefined removes the feature from its layer. */
  readonly layer?: string | undefined
  /** The whole geometry. Only the vertices that differ are written. */
  readonly geometry?: Geometry | null
  /** The properties to write. An undefined value removes a property, and `properties: null` removes all. */
  readonly properties?: { readonly [K in keyof P]?: P[K] | undefined } | null
}

/**
 * The indices that lead to a position in a geometry's `coordinates`: `[vertex]` in a LineString, `[ring, vertex]` in a
 * Polygon, and none in a Point. In a GeometryCollection, the index of the geometry comes first.
 */
export type VertexPath = readonly number[]

/** Options for writing whole geometries. */
export interface GeometryOptions {
  /**
   * How far coordinates may differ, in degrees, without counting as an edit. The default is 0. Rounding to six or more
   * decimals is never an edit.
   */
  readonly tolerance?: number | undefined
}

/** Options for writing a whole file. */
export interface ImportOptions extends GeometryOptions {
  /** Puts the features into this layer. Other layers and the collection's own members are left unchanged. */
  readonly layer?: string | undefined
  /** The property that identifies a feature, instead of its `id`. */
  readonly matchBy?: string | undefined
}

/** An edit that is hidden by a concurrent one. */
export type FeatureConflict = {
  /** The feature's key. */
  readonly key: string
} & (
  | {
      /** The feature was redrawn. */
      readonly kind: 'geometry'
      /** The other geometry, with all its edits. */
      readonly value: Geometry | null
    }
  | {
      /** A vertex was moved twice, or moved and deleted. */
      readonly kind: 'vertex'
      /** The position that won, or null if a deletion did. */
      readonly shown: Position | null
      /** The other position, or null for a deletion. */
      readonly value: Position | null
    }
  | {
      /** The feature, or one of its parts, was dragged twice. */
      readonly kind: 'drag'
      /** The offset from where it shows to where the other drag put it. */
      readonly value: readonly [east: number, north: number]
    }
  | {
      /** A property, or a member such as `layer`, was written twice. */
      readonly kind: 'property' | 'member'
      /** The name of the property or member. */
      readonly name: string
      /** The other value, or undefined for a removal. */
      readonly value: JsonValue | undefined
    }
)

/** Something that GeoJSON allows, but that other tools may reject or misread. */
export interface FeatureProblem {
  /** The feature's key. */
  readonly key: string
  /** What is wrong. `unreadable` means that another program has overwritten the stored feature. */
  readonly kind:
    | 'self-intersection'
    | 'hole-outside'
    | 'degenerate'
    | 'out-of-range'
    | 'crosses-antimeridian'
    | 'repeated-id'
    | 'unreadable'
  /** A vertex at or next to the problem. */
  readonly position?: Position
}
