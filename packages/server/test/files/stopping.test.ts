/** A server that stops while its place for files does not respond. */
import { memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished, test, vi } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { fileServer } from './file-server.ts'

test('background work on a silent place ends within the grace period', async () => {
  const silent = vi.fn(() => new Promise<never>(() => {}))
  const files = { ...memoryFiles(), read: silent, list: () => ({ [Symbol.asyncIterator]: () => ({ next: silent }) }) }
  const server = fileServer({ store: memoryStore(), files, clock: { nowMs: 1_800_000_000_000 } })
  server.files.check?.()
  await expect.poll(() => silent).toHaveBeenCalled()
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const drained = vi.fn()
  void server.service.drain().then(drained)
  await vi.advanceTimersByTimeAsync(9_000)
  expect(drained).toHaveBeenCalled()
})
