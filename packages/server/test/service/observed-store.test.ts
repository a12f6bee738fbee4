import { memoryStore } from '@joinery/storage/memory'
import { expect, test, vi } from 'vitest'
import { observedStore } from '../../src/metrics/observed-store.ts'

test('a measured store still lets a listing skip damaged values', async () => {
  const store = memoryStore()
  const [values, onDamaged] = [vi.spyOn(store, 'values'), vi.fn()]
  await observedStore(store, { observer: { storeRead: vi.fn() }, nowMs: Date.now }).values('file/', onDamaged)
  expect(values).toHaveBeenCalledWith('file/', onDamaged)
})
