import { expect, test } from 'vitest'
import { features } from '../src/geojson.ts'
import { defineSchema } from '../src/index.ts'
import { linkedData } from '../src/json-ld.ts'
import { toJsonSchema } from '../src/json-schema.ts'

test('toJsonSchema describes the JSON of maps and linked data, not their stored form', () => {
  const { properties } = toJsonSchema(defineSchema({ map: features(), data: linkedData() }))
  expect(Object.keys(properties?.map?.properties ?? {})).toEqual(['type', 'features'])
  expect(Object.keys(properties?.data?.properties ?? {})).toEqual(['@graph'])
})
