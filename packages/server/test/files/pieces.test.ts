import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { beginningOf, nameOfPiece, type Piece, pieceNamed } from '../../src/features/files/pieces.ts'

const byStart = (a: Piece, b: Piece): number => (nameOfPiece(a) < nameOfPiece(b) ? -1 : 1)

test('names of pieces are read as they were written', () => {
  expect(pieceNamed(nameOfPiece({ start: 1_048_576, length: 5 }))).toEqual({ start: 1_048_576, length: 5 })
  expect(pieceNamed('record')).toBeUndefined()
})

test('uploads by several devices that break anywhere are one beginning without gaps', async () => {
  const lengths = fc.array(fc.integer({ min: 1, max: 9 }), { maxLength: 20 })
  await fc.assert(
    fc.property(fc.array(lengths, { minLength: 1, maxLength: 4 }), (uploads) => {
      const pieces = new Map<string, Piece>()
      let longest = 0
      for (const upload of uploads) {
        let start = 0
        for (const length of upload) {
          pieces.set(nameOfPiece({ start, length }), { start, length })
          start += length
        }
        longest = Math.max(longest, start)
      }
      const run = beginningOf([...pieces.values()].sort(byStart))
      let end = 0
      for (const { start, length } of run) {
        expect(start).toBe(end)
        end += length
      }
      expect(end).toBe(longest)
    }),
  )
})
