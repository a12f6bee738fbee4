import { expect, test, vi } from 'vitest'
import { memoryNetwork } from './support/memory-network.ts'

test('a closed transport does not take over the connections of its successor', async () => {
  const network = memoryNetwork({ scheduler: { soon: queueMicrotask } })
  const open = async (node: string) => {
    const [transport, message] = [network.transport({ node, region: 'r' }), vi.fn()]
    await transport.open({ message, connected: vi.fn(), disconnected: vi.fn(), refused: vi.fn() })
    return { transport, message }
  }
  const [a, closed] = [await open('a'), await open('b')]
  closed.transport.locate?.('a', 'memory://a')
  await closed.transport.close()
  const b = await open('b')
  b.transport.join('memory://a')
  expect(closed.transport.send('a', Uint8Array.of(1))).toBe(false)
  a.transport.send('b', Uint8Array.of(2))
  await expect.poll(() => b.message.mock.calls).toEqual([['a', Uint8Array.of(2)]])
})
