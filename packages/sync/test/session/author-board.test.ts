import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { AuthorBoard } from '../../src/index.ts'
import type { AuthorName } from '../../src/session/wire/frames.ts'

/** The changes of some actors, in the order in which they are stored. */
const histories = fc
  .array(fc.record({ actor: fc.constantFrom('a', 'b'), who: fc.constantFrom('', 'user:ann', 'user:ben') }), {
    maxLength: 60,
  })
  .map((changes) => changes.map((change, first) => ({ ...change, first: first + 1 })))

function told(board: AuthorBoard): AuthorName[] {
  const all: AuthorName[] = []
  for (let count = 0; count < board.count;) {
    const next = board.after(count)
    all.push(...next.names)
    count = next.count
  }
  return all
}

it('tells of every change whose it is, and nothing twice', async () => {
  await fc.assert(
    fc.property(histories, (changes) => {
      const board = new AuthorBoard()
      for (const change of changes) board.add(change)
      const names = told(board)
      for (const { actor, first, who } of changes) {
        expect(names.findLast((name) => name.actor === actor && name.first <= first)?.who ?? '').toBe(who)
      }
      for (const actor of ['a', 'b']) {
        const own = names.filter((name) => name.actor === actor).map(({ who }) => who)
        expect(own.every((who, i) => who !== (own[i - 1] ?? ''))).toBe(true)
      }
    }),
  )
})

it('forgets a person whose name was erased', () => {
  const board = new AuthorBoard()
  board.add({ actor: 'a', first: 1, who: 'user:ann' })
  board.rename('user:ann', '')
  expect(told(board)).toEqual([{ actor: 'a', first: 1, who: '' }])
})

it('keeps a thousand names, and tells again of an author that it has dropped', () => {
  const board = new AuthorBoard()
  for (let i = 0; i < 1_500; i += 1) board.add({ actor: `${i}`, first: 1, who: 'user:ann' })
  expect(told(board).map(({ actor }) => actor)).toEqual(Array.from({ length: 1_000 }, (_, i) => `${i + 500}`))
  const { count } = board
  board.add({ actor: '1400', first: 2, who: 'user:ann' })
  expect(board.count).toBe(count)
  board.add({ actor: '3', first: 2, who: 'user:ann' })
  expect(board.after(count).names).toEqual([{ actor: '3', first: 2, who: 'user:ann' }])
})
