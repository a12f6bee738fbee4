import { actorId, compareActorIds, HybridClock, replicaId } from '@joinery/core'
import type { DocumentHead } from '@joinery/sync'
import { expect, onTestFinished, test, vi } from 'vitest'
import { RunActors } from '../../src/documents/run-actor.ts'

test('the actor of each run sorts after the stored one and those of earlier runs', () => {
  const stored = { id: actorId(replicaId('server'), new Uint8Array(12).fill(0xfe)), clock: new HybridClock(Date.now) }
  const head = { key: { tenant: 'acme', id: 'tags' }, attributes: '{"type":"orset"}' } as DocumentHead
  const now = vi.spyOn(Date, 'now')
  onTestFinished(() => now.mockRestore())
  const runs = Array.from({ length: 10 }, (_, run) => {
    now.mockReturnValue(1_800_000_000_000 + run)
    return new RunActors(stored, { identity: { storeId: 'store', continuous: true, seat: 0 } }).of(head).id
  })
  expect([...runs, stored.id].sort(compareActorIds)).toEqual([stored.id, ...runs])
})
