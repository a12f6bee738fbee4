/** The order of writes in snapshots, compared with a plain sort. */
import { historyRuns } from '@joinery/testing'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { dotActor, dotCounter, packDot } from '../../src/causality/dot.ts'
import { ContainerSite } from '../../src/kernel/container.ts'
import { rowsInOrder } from '../../src/kernel/registers/write-order.ts'
import { newActor } from '../../src/system.ts'

const FREE = -1
const write = fc.record({
  actor: fc.nat(2),
  counter: fc.integer({ min: 1, max: 5 }),
  key: fc.string({ maxLength: 2 }),
  isFree: fc.boolean(),
})

it('is by actor id, counter and key', async () => {
  const site = new ContainerSite(newActor('b'), false)
  const actors = [site.actors.intern(newActor('c').id), 0, site.actors.intern(newActor('a').id)]
  const idOf = (dot: number) => site.actors.id(dotActor(dot))
  await fc.assert(
    fc.property(
      fc.uniqueArray(write, { selector: ({ actor, counter, key }) => `${actor} ${counter} ${key}` }),
      (writes) => {
        // Several stamps may have one dot.
        const dots = writes.map(({ actor, counter }) => packDot(actors[actor]!, counter))
        const stampOf = Int32Array.from(writes, ({ isFree }, i) => (isFree ? FREE : i))
        const keys = writes.map(({ key }) => key)
        const before = (a: number, b: number): boolean => {
          const [one, other] = [dots[a]!, dots[b]!]
          if (idOf(one) !== idOf(other)) return idOf(one) < idOf(other)
          if (one !== other) return dotCounter(one) < dotCounter(other)
          return keys[a]! < keys[b]!
        }
        const used = writes.flatMap(({ isFree }, i) => (isFree ? [] : [i]))
        const expected = used.toSorted((a, b) => (before(a, b) ? -1 : 1))
        expect([...rowsInOrder(site, { count: writes.length, dots, stampOf, keys })]).toEqual(expected)
      },
    ),
    { numRuns: historyRuns },
  )
})
