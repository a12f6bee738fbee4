import { expect, it } from 'vitest'
import { truncate } from '../src/codec/truncate.ts'

it('cuts text between characters, and never returns half a surrogate pair', () => {
  expect([0, 1, 2, 3, 4, 9].map((units) => truncate('a😀b', units))).toEqual(['', 'a', 'a', 'a😀', 'a😀b', 'a😀b'])
  expect(truncate('a\ude00b\ud83d', 9)).toBe('a\ufffdb')
})
