/** GeoJSON (RFC 7946) that merges vertex by vertex and stays valid. */
export { Features } from './geojson/features.ts'
export { features } from './geojson/spec.ts'
export { parseGeoJson } from './geojson/text/parse.ts'
export { stringifyGeoJson } from './geojson/text/stringify.ts'
export type {
  BoundingBox,
  Feature,
  FeatureChanges,
  FeatureCollection,
  FeatureConflict,
  FeatureProblem,
  FeatureRef,
  Geometry,
  GeometryOptions,
  ImportOptions,
  Position,
  Properties,
  VertexPath,
} from './geojson/types.ts'
