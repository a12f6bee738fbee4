import { defineSchema } from '@joinery/core'
import { type Feature, type Features, features } from '@joinery/core/geojson'

const fields = { map: features() }
export const schema = defineSchema(fields)
export type MapFields = typeof fields

const COLOURS = ['#2563eb', '#c2410c', '#15803d', '#9333ea', '#be185d', '#0e7490', '#a16207']

/** Returns the empty string for a feature without a layer. In a file, `layer` can have any type. */
export const layerOf = ({ layer }: Feature): string => (typeof layer === 'string' ? layer : '')

/** Returns the colour of each layer. Colours follow the order of the layers, so they are the same for everyone. */
export function paletteOf(map: Features): (layer: string) => string {
  const colours = new Map(map.layers().map((name, i) => [name, COLOURS[i % COLOURS.length]]))
  return (layer) => colours.get(layer) ?? '#57534e'
}

export function titleOf({ properties, geometry }: Feature): string {
  const name = properties?.name ?? properties?.NAME ?? properties?.title
  if (typeof name === 'string' && name.trim() !== '') return name
  return geometry?.type.replace('String', '') ?? 'Feature without a location'
}
