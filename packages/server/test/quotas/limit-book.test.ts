import { randomBytes } from 'node:crypto'
import { memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { LimitBook } from '../../src/features/quotas/limit-book.ts'

test('unblocking a tenant twice keeps its limits', async () => {
  const book = new LimitBook({ store: memoryStore(), random: randomBytes })
  const settings = { connections: 5, operationsPerSecond: 10 }
  await book.set({ tenant: 'acme', settings })
  for (const isBlocked of [true, false, false]) await book.block('acme', isBlocked)
  expect(book.of('acme')).toEqual(settings)
})
