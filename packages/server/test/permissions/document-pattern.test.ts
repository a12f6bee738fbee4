/** Patterns of documents: `*` is any text. Held against a regular expression, and quick for every pattern. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { matchesPattern } from '../../src/permissions/document-pattern.ts'

test.each([
  ['*', 'plans/a', true],
  ['plans/*', 'plans/a/b', true],
  ['plans/*', 'plans/', true],
  ['plans/*', 'plan', false],
  ['plan', 'plan', true],
  ['plan', 'plans', false],
  ['*/draft', 'plans/draft', true],
  ['a*a', 'a', false],
  ['a.c', 'abc', false],
  ['a*b*c', 'a-b-b-c', true],
])('%s and %s: %s', (pattern, id, expected) => {
  expect(matchesPattern(pattern, id)).toBe(expected)
})

test('agrees with a regular expression', async () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'b', '/'), maxLength: 8 })
  const pattern = fc.string({ unit: fc.constantFrom('a', 'b', '/', '*'), maxLength: 8 })
  await fc.assert(
    fc.property(pattern, text, (one, id) => {
      const expected = new RegExp(`^${one.replaceAll('*', '.*')}$`, 's').test(id)
      expect(matchesPattern(one, id)).toBe(expected)
    }),
    { numRuns: 2_000 },
  )
})
