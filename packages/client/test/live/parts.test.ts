import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { describe, expect, it } from 'vitest'
import { fakeHost, settle } from '../../../http-client/test/support/fake-host.ts'
import { defaultLiveLimits } from '../../src/common/limits.ts'
import { ServerClock } from '../../src/connection/server-clock.ts'
import { createClient } from '../../src/index.ts'
import { PresenceState } from '../../src/presence/presence-state.ts'

describe('presence', () => {
  it('is renewed before presenceMsMax, and forgotten at it', async () => {
    const host = fakeHost()
    const sent: number[] = []
    const limits = { ...defaultLiveLimits, presenceMsMax: 60_000, presenceMsMin: 50 }
    const presence = new PresenceState({ host, limits, send: () => sent.push(host.time) })
    const start = host.time
    presence.live(true)
    presence.set({ at: 1 })
    presence.set({ at: 2 })
    await host.advance(49)
    expect(sent.length).toBe(1)
    await host.advance(1)
    expect(sent.length).toBe(2)
    await host.advance(60_000 - 50)
    expect(sent.map((time) => time - start)).toEqual([0, 50, 20_050, 40_050])
    presence.heard([{ session: 's', node: 'ben', state: Buffer.from('{"at":3}') }])
    presence.heard([{ session: 'strange', node: 'ben', state: Buffer.from([0xff]) }])
    expect([...presence.others.values()]).toEqual([{ session: 's', node: 'ben', state: { at: 3 } }])
    await host.advance(59_999)
    expect(presence.others.size).toBe(1)
    await host.advance(1)
    expect(presence.others.size).toBe(0)
    presence.close()
    expect(host.timers()).toEqual([])
  })
})

describe('the clock', () => {
  it('is corrected beyond clockToleranceMs, not at it, and goes on from the storage', async () => {
    const host = fakeHost()
    const medium = memoryMedium()
    const limits = { ...defaultLiveLimits, clockToleranceMs: 2_000 }
    const clock = new ServerClock(host, limits)
    const first = memoryStore({ medium })
    await clock.resume(first)
    clock.observe((host.time - 2_000) * 1000)
    expect(clock.nowMs()).toBe(host.time)
    clock.observe((host.time - 2_001) * 1000)
    expect(clock.nowMs()).toBe(host.time - 2_001)
    // A frame that took its time is no news.
    clock.observe((host.time - 4_000) * 1000)
    expect(clock.nowMs()).toBe(host.time - 2_001)
    await settle()
    await first.close()
    const store = memoryStore({ medium })
    const next = new ServerClock(host, limits)
    await next.resume(store)
    expect(next.nowMs()).toBe(host.time - 2_001)
    next.observe(host.time * 1000)
    expect(next.nowMs()).toBe(host.time)
  })
})

describe('a client without a network', () => {
  it('tries again after connectRetryMsMin, twice as long each time, up to connectRetryMsMax, at random', async () => {
    const host = fakeHost()
    host.fraction = 1
    const tries: number[] = []
    const openSocket = () => {
      tries.push(host.time)
      const listeners: (() => void)[] = []
      queueMicrotask(() => listeners.forEach((listener) => void listener()))
      return {
        binaryType: '',
        readyState: 3,
        bufferedAmount: 0,
        send() {},
        close() {},
        addEventListener: (type: string, listener: () => void) => void (type === 'close' && listeners.push(listener)),
      }
    }
    const limits = { connectRetryMsMin: 100, connectRetryMsMax: 500 }
    const client = createClient({
      url: 'http://x',
      tenant: 't',
      nodeId: 'n',
      host,
      limits,
      openSocket: openSocket as never,
    })
    await host.advance(2_500)
    expect(tries.map((time, i) => time - (tries[i - 1] ?? time)).slice(0, 6)).toEqual([0, 200, 400, 500, 500, 500])
    const before = tries.length
    client.connectNow()
    expect(tries.length).toBe(before + 1)
    await client.close()
    await host.advance(10_000)
    expect(tries.length).toBe(before + 1)
  })

  it('a deletion asks for another key when the server takes the one before no longer, once', async () => {
    const keys = ['first', 'expired', 'right']
    const shown: (string | undefined)[] = []
    const fetch = async (_: string, { headers }: { headers: Record<string, string> }) => {
      const key = headers['X-API-Key']
      shown.push(key)
      const refused = { type: 'urn:joinery:error:UNAUTHENTICATED', code: 'UNAUTHENTICATED' }
      const [status, answer] = key === 'right' ? [200, { storeId: 's' }] : [401, refused]
      return { status, headers: new Headers(), text: async () => JSON.stringify(answer) }
    }
    const openSocket = () => ({ addEventListener() {}, close() {} })
    const auth = () => keys.shift() ?? ''
    const client = createClient({
      ...{ url: 'http://x', tenant: 't', nodeId: 'n', host: fakeHost(), fetch, auth },
      openSocket: openSocket as never,
    })
    await settle()
    await expect(client.delete('doc')).rejects.toMatchObject({ problem: { code: 'UNAUTHENTICATED' } })
    await client.delete('doc')
    expect(shown).toEqual(['first', 'expired', 'expired', 'right'])
    await client.close()
  })

  it('a deletion is given up after deleteTimeoutMs', async () => {
    const host = fakeHost()
    const fetch = (_: string, { signal }: { signal: AbortSignal }) =>
      new Promise<never>((_resolve, reject) => signal.addEventListener('abort', () => reject(new Error('aborted'))))
    const openSocket = () => ({ addEventListener() {}, close() {} })
    const options = { url: 'http://x', tenant: 't', nodeId: 'n', host, fetch, openSocket: openSocket as never }
    const client = createClient({ ...options, limits: { deleteTimeoutMs: 1_000 } })
    let failure: unknown
    client.delete('doc').catch((error: unknown) => {
      failure = error
    })
    await host.advance(999)
    expect(failure).toBeUndefined()
    await host.advance(1)
    expect(failure).toMatchObject({ code: 'CLIENT_OFFLINE' })
    await client.close()
  })
})
