import { expect, onTestFinished, test, vi } from 'vitest'
import { KeyCache } from '../../src/encrypted/crypto/key-cache.ts'

test('warns of a damaged record and of a failed write, and returns the key nevertheless', async () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const [damaged, full, key] = [new Error('damaged'), new Error('full'), Uint8Array.of(1, 2, 3)]
  const cache = new KeyCache(() => ({ read: () => Promise.reject(damaged), write: () => Promise.reject(full) }))
  expect(await cache.get(['input'], async () => key)).toBe(key)
  await expect.poll(() => warn.mock.calls.map(([, error]) => error)).toEqual([damaged, full])
})
