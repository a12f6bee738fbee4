import type { Geometry } from '@joinery/core/geojson'
import { expect, test } from 'vitest'
import { cutRing } from '../src/model/antimeridian.ts'
import { parseValue } from '../src/model/values.ts'
import { follow } from '../src/model/vertices.ts'
import { readVisitor } from '../src/model/visitors.ts'

const positions = (text: string) => text.split(' ').map((each) => each.split(',').map(Number))
const lines = (text: string): Geometry => ({ type: 'MultiLineString', coordinates: text.split('|').map(positions) })

test.each([
  ['an insertion', '0,0 0,5 1,0 2,0 3,0', { path: 0, index: 2 }],
  ['an insertion and a deletion', '0,0 0,5 1,0 3,0', { path: 0, index: 2 }],
  ['its own move', '0,0 1,7 2,0 3,0', { path: 0, index: 1 }],
  ['a drag onto its neighbour', '1,0 2,0 3,0 4,0', { path: 0, index: 1 }],
  ['a new part', '8,8 9,9|0,0 1,0 2,0 3,0', { path: 1, index: 1 }],
  ['its deletion', '0,0 2,0 3,0', undefined],
])('follows a vertex through %s', (_, after, expected) => {
  expect(follow({ path: 0, index: 1 }, lines('0,0 1,0 2,0 3,0'), lines(after))).toEqual(expected)
})

test('cuts a ring at the antimeridian', () => {
  expect(cutRing(positions('170,0 -170,0 -170,5 170,5 170,0')).map((ring) => ring.join(' '))).toEqual([
    '-180,0 -170,0 -170,5 -180,5',
    '170,0 180,0 180,5 170,5 170,0',
  ])
})

test.each(['', 'true', '"1"', '9007199254740993'])('refuses %j as a number', (text) => {
  expect(parseValue(text, 'Number')).toHaveProperty('advice')
})

test.each(['[9007199254740993]', '{"a":-9007199254740993.0}', '[1e999]'])('refuses to round %s', (text) => {
  expect(parseValue(text, 'JSON')).toHaveProperty('advice')
})

test.each(['["9007199254740993"]', '[0.9007199254740993, 1e21]'])('accepts %s', (text) => {
  expect(parseValue(text, 'JSON')).toEqual({ value: JSON.parse(text) })
})

test('ignores malformed presence', () => {
  const state = JSON.parse('{ "name": 1, "cursor": [1, null], "drag": { "kind": "move" }, "sketch": [3] }')
  expect(readVisitor(state)).toEqual({ name: 'Someone', colour: 0 })
})
