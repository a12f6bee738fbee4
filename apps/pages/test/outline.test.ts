/** The tree of pages, made of the places that each of them names. */
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { orderBetween } from '../src/tree/order.ts'
import { type ListedPage, Outline, type PageNode } from '../src/tree/outline.ts'

const page = (id: string, parent?: string, more: Partial<ListedPage> = {}): ListedPage => ({
  id,
  title: id,
  parent,
  order: id,
  ...more,
})

/** `a(b(c) d)` for a page with two pages below it. */
const drawn = (nodes: readonly PageNode[]): string =>
  nodes.map(({ id, children }) => (children.length === 0 ? id : `${id}(${drawn(children)})`)).join(' ')

describe('an outline', () => {
  test('has pages below others, in their order', () => {
    const outline = new Outline([page('b'), page('c', 'a'), page('a'), page('d', 'a', { order: 'b' })])
    expect(drawn(outline.top)).toBe('a(d c) b')
    expect(outline.parent('c')?.id).toBe('a')
    expect(outline.below('a').map(({ id }) => id)).toEqual(['d', 'c'])
  })

  test('shows pages at the top that are below one that the user cannot see', () => {
    expect(drawn(new Outline([page('b', 'secret'), page('c', 'b')]).top)).toBe('b(c)')
  })

  test('shows pages in the place of a deleted one above', () => {
    const deletedAtMs = 5
    const outline = new Outline([
      page('a'),
      page('b', 'a', { deletedAtMs }),
      page('c', 'b'),
      page('d', 'b', { deletedAtMs }),
    ])
    expect(drawn(outline.top)).toBe('a(c)')
    expect(outline.deleted.map(({ id }) => id)).toEqual(['b'])
    expect(outline.deletedWith('b').map(({ id }) => id)).toEqual(['b', 'd'])
  })

  test('shows a page at the top if people have moved pages into each other', () => {
    expect(drawn(new Outline([page('b', 'a'), page('a', 'c'), page('c', 'b'), page('d', 'b')]).top)).toBe('a(b(c d))')
  })

  test('has every page once, whatever is above it', async () => {
    const ids = ['a', 'b', 'c', 'd', 'e', 'f', 'g']
    const above = fc.constantFrom(undefined, 'unseen', ...ids)
    const pages = fc.tuple(
      ...ids.map(() => fc.record({ parent: above, isDeleted: fc.boolean(), order: fc.constantFrom('1', '2') })),
    )
    await fc.assert(
      fc.property(pages, (places) => {
        const all = places.map(({ parent, isDeleted, order }, i) =>
          page(ids[i] as string, parent, { order, deletedAtMs: isDeleted ? 1 : undefined }),
        )
        const outline = new Outline(all)
        const shown = outline.top.flatMap(({ id }) => [id, ...outline.below(id).map((each) => each.id)])
        expect(shown.toSorted()).toEqual(all.filter((each) => each.deletedAtMs === undefined).map(({ id }) => id))
        expect(drawn(new Outline([...all].reverse()).top)).toBe(drawn(outline.top))
      }),
    )
  })
})

test('there is always room between two pages', async () => {
  const place = fc.tuple(fc.nat(), fc.double({ min: 0, max: 0.999, noNaN: true }))
  await fc.assert(
    fc.property(fc.array(place, { maxLength: 60 }), (places) => {
      const orders: string[] = []
      for (const [where, random] of places) {
        const at = where % (orders.length + 1)
        orders.splice(
          at,
          0,
          orderBetween(orders[at - 1], orders[at], () => random),
        )
      }
      expect(orders).toEqual(orders.toSorted())
      expect(new Set(orders).size).toBe(orders.length)
    }),
  )
})
