/** An `auth` that answers late, never, with nothing, or for somebody else. */
import type { WebSocketLike } from '@joinery/transport/websocket'
import { expect, test, vi } from 'vitest'
import { identityOf, startPeople } from '../../../server/test/live/people.ts'
import { openFiles } from '../../src/files.ts'
import { openSocket } from '../../src/node.ts'

const limits = { authTimeoutMs: 20, connectRetryMsMin: 10, connectRetryMsMax: 20 }
const never = (): Promise<string> => new Promise(() => {})

/** A token that is due for renewal; `authenticate` below reads only its subject. */
const token = (sub: string): string => `x.${btoa(JSON.stringify({ sub, iat: 0, exp: 1 }))}.x`

async function start() {
  const expired = new Set<string>()
  const seen: string[] = []
  const at = await startPeople({
    files: 'memory:',
    authenticate(_, { key = '' }) {
      if (key === '' || expired.has(key)) return false
      const { sub } = JSON.parse(atob(key.split('.')[1] ?? ''))
      seen.push(sub)
      return identityOf(sub)
    },
  })
  return { at, expired, seen }
}

test('a call that never settles is reported and repeated', async () => {
  const auth = vi.fn(never)
  const client = (await startPeople()).client('ann', { auth, limits })
  await expect.poll(() => client.status.lastError?.code).toBe('CLIENT_UNAUTHENTICATED')
  const calls = auth.mock.calls.length
  client.connectNow()
  expect(auth).toHaveBeenCalledTimes(calls + 1)
  auth.mockResolvedValue('ann')
  await expect.poll(() => client.status).toMatchObject({ online: true, lastError: undefined })
})

test('null in place of a token is reported, and the call is repeated', async () => {
  const auth = vi.fn().mockResolvedValue(null)
  const client = (await startPeople()).client('ann', { auth, limits })
  await expect.poll(() => client.status.lastError?.message).toContain('`auth` did not return a string')
  auth.mockResolvedValue('ann')
  await expect.poll(() => client.status.online).toBe(true)
})

test('`connectNow` during an attempt that follows a refusal leaves one connection', async () => {
  const { at, expired } = await start()
  const lasting = (jti: number): string => `x.${btoa(JSON.stringify({ sub: 'ann', jti }))}.x`
  expired.add(lasting(1))
  const auth = vi.fn(async () => lasting(2)).mockResolvedValueOnce(lasting(1))
  const lateEnds: (() => void)[] = []
  let sockets = 0
  const client = at.client('ann', {
    auth,
    openSocket(url) {
      sockets += 1
      if (sockets !== 2) return openSocket(url)
      // This attempt hangs, and reports its end only after the next one has succeeded.
      const addEventListener = (type: string, listener: () => void) => type === 'close' && lateEnds.push(listener)
      return {
        binaryType: '',
        readyState: 0,
        bufferedAmount: 0,
        send() {},
        close() {},
        addEventListener,
      } as WebSocketLike
    },
  })
  await expect.poll(() => sockets).toBe(2)
  client.connectNow()
  await expect.poll(() => client.status.online).toBe(true)
  for (const end of lateEnds) end()
  expect([lateEnds.length, sockets, client.status.online]).toEqual([1, 3, true])
})

test('`connectNow` during an attempt that fails is followed by another at once', async () => {
  let answer = (_: string): void => {}
  const slow = new Promise<string>((resolve) => {
    answer = resolve
  })
  const auth = vi
    .fn(async () => 'ann')
    .mockResolvedValueOnce('ben')
    .mockReturnValueOnce(slow)
  const hourly = { connectRetryMsMin: 3_600_000, connectRetryMsMax: 3_600_000 }
  const client = (await startPeople()).client('ann', { user: 'ann', auth, limits: hourly })
  await expect.poll(() => auth.mock.calls.length).toBe(2)
  client.connectNow()
  answer('ben')
  await expect.poll(() => client.status.online).toBe(true)
})

test('a slow sign-in counts, although later calls are refused', async () => {
  let signIn = (_: string): void => {}
  const popup = new Promise<string>((resolve) => {
    signIn = resolve
  })
  const auth = vi.fn(never).mockRejectedValue(new Error('a popup is open')).mockReturnValueOnce(popup)
  const client = (await startPeople()).client('ann', { auth, limits })
  await expect.poll(() => auth.mock.calls.length).toBeGreaterThan(2)
  signIn('ann')
  await expect.poll(() => client.status.online).toBe(true)
})

test.each([
  ['never settles', never],
  ['returns an empty key', async () => ''],
])('a renewal that %s is repeated within the session', async (_, renew) => {
  const { at } = await start()
  const auth = vi.fn(renew).mockResolvedValueOnce(token('ann'))
  const client = at.client('ann', { auth, limits })
  await expect.poll(() => auth.mock.calls.length).toBeGreaterThan(3)
  expect(client.status.online).toBe(true)
  expect(at.logged.filter((line) => line.includes('session began'))).toHaveLength(1)
})

test('an upload goes on after a call that never settles, but not with the token of somebody else', async () => {
  const { at, expired, seen } = await start()
  const lasting = (sub: string, jti: number): string => `x.${btoa(JSON.stringify({ sub, jti }))}.x`
  const auth = vi.fn(async () => lasting('ann', 1))
  const client = at.client('ann', { auth, limits })
  const files = openFiles(client, { limits: { retryMsMin: 10, retryMsMax: 20 } })
  await expect.poll(() => client.status.online).toBe(true)
  expired.add(lasting('ann', 1))
  auth.mockResolvedValue(lasting('ann', 2)).mockImplementationOnce(never)
  await files.add('plan', new Blob(['one']))
  await files.saved()

  expired.add(lasting('ann', 2))
  auth.mockResolvedValue(lasting('ben', 3))
  await files.add('plan', new Blob(['two']))
  await expect.poll(() => files.uploads.list[0]?.error?.message).toContain('another user')
  expect(seen).not.toContain('ben')
})
