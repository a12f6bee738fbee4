import { createHmac } from 'node:crypto'
import { expect, it, onTestFinished, vi } from 'vitest'
import { signallingLimits } from '../../src/features/signalling/limits.ts'
import { startPeople } from '../live/people.ts'
import { expectIntroduction, join } from './pages.ts'

const turnSecret = 's'.repeat(32)

it('lists pages with their roles, and passes on their signals', async () => {
  const at = await startPeople()
  await expectIntroduction(at, at)
})

it('keeps documents and tenants apart', async () => {
  const at = await startPeople()
  const ann = await join(at, 'ann')
  for (const other of [await join(at, 'ben', { id: 'other' }), await join(at, 'other:ben')]) {
    other.send({ kind: 'signal', to: ann.page, data: '' })
    await other.settled()
  }
  await ann.settled()
  expect([...ann.heard('page'), ...ann.heard('signal')]).toEqual([])
})

it('gives a page the same id on each connection, and lists it until its last one ends', async () => {
  const at = await startPeople()
  const [ann, old, ben] = [await join(at, 'ann'), await join(at, 'ben'), await join(at, 'ben')]
  expect(ben.page).toBe(old.page)
  expect((await join(at, 'cal', { node: 'ben' })).page).not.toBe(ben.page)
  old.send({ kind: 'leave' })
  await old.settled()
  await ann.settled()
  expect(ann.heard('left')).toEqual([])
  ben.raw.socket.close()
  await ann.hears('left', { page: ben.page, reason: 'gone' })
})

it('refuses what exceeds a limit, and closes the connection only for a malformed request', async () => {
  const { requestBytesMax, signalsBurstMax, pagesMax } = signallingLimits
  const at = await startPeople()
  const ann = await join(at, 'ann')
  ann.send({ kind: 'of a later release' })
  ann.send({ kind: 'signal', to: '', data: 'x'.repeat(requestBytesMax) })
  await ann.hears('refused', { code: 'payload_too_large' })
  for (let i = 0; i < 4 * signalsBurstMax; i += 1) ann.send({ kind: 'signal', to: '', data: '' })
  await ann.hears('refused', { code: 'rate_limited' })
  const others = await Promise.all(Array.from({ length: pagesMax }, (_, i) => join(at, `user${i}`)))
  expect(others.flatMap(({ heard }) => heard('refused'))).toHaveLength(1)
  ann.send(null)
  expect(await ann.raw.next('goodbye')).toMatchObject({ code: 'malformed' })
})

it('hands out expiring TURN passwords', async () => {
  const at = await startPeople({ webrtc: { iceServers: ['stun:127.0.0.1', 'turn:127.0.0.1:3478'], turnSecret } })
  const [stun, turn] = (await join(at, 'ann')).heard('ice')[0]!.servers
  expect(stun).toEqual({ urls: 'stun:127.0.0.1' })
  expect(turn?.credential).toBe(createHmac('sha1', turnSecret).update(turn!.username!).digest('base64'))
  expect(Number.parseInt(turn!.username!, 10) - Date.now() / 1000).toBeCloseTo(3_600, -3)
  expect(at.logged.join()).not.toContain(turnSecret)
})

it('renews a TURN password before it expires', async () => {
  const timers = vi.spyOn(globalThis, 'setTimeout')
  onTestFinished(() => timers.mockRestore())
  const ann = await join(await startPeople({ webrtc: { iceServers: ['turn:127.0.0.1'], turnSecret } }), 'ann')
  const renewals = () => timers.mock.calls.filter(([, delayMs]) => delayMs === signallingLimits.turnPasswordMs / 2)
  renewals()[0]![0]()
  await ann.settled()
  expect([ann.heard('ice').length, renewals().length]).toEqual([2, 2])
})

it('hands out the servers that a service issues, and renews them before they expire', async () => {
  const timers = vi.spyOn(globalThis, 'setTimeout')
  onTestFinished(() => timers.mockRestore())
  let calls = 0
  const turn = ['turn:127.0.0.1:3478?transport=udp', 'turns:127.0.0.1:443?transport=tcp']
  const issueIceServers = async ({ ttlSeconds }: { ttlSeconds: number }) => {
    calls += 1
    return [{ urls: ['stun:127.0.0.1:3478'] }, { urls: turn, username: `${ttlSeconds}`, credential: `${calls}` }]
  }
  const ann = await join(await startPeople({ webrtc: { iceServers: ['stun:127.0.0.1'], issueIceServers } }), 'ann')
  const servers = (credential: string) => [
    { urls: 'stun:127.0.0.1' },
    { urls: 'stun:127.0.0.1:3478' },
    ...turn.map((urls) => ({ urls, username: '3600', credential })),
  ]
  const halfMs = signallingLimits.turnPasswordMs / 2
  for (const [task] of timers.mock.calls.filter(([, delayMs = 0]) => Math.abs(delayMs - halfMs) < 60_000)) task()
  await expect.poll(() => ann.heard('ice').map((ice) => ice.servers)).toEqual([servers('1'), servers('2')])
})

it.each([
  ['fails', () => Promise.reject(new Error('down'))],
  ['returns a TURN server without credentials', async () => [{ urls: 'turn:127.0.0.1' }]],
])('lets a page join with the other servers if the issuing service %s', async (_, issueIceServers) => {
  const at = await startPeople({ webrtc: { iceServers: ['stun:127.0.0.1'], issueIceServers } })
  expect((await join(at, 'ann')).heard('ice')[0]!.servers).toEqual([{ urls: 'stun:127.0.0.1' }])
  expect(at.logged.join()).toContain('`issueIceServers` failed')
})

it('can be turned off', async () => {
  const ann = await join(await startPeople({ webrtc: false }), 'ann')
  expect([ann.page, ann.heard('refused')[0]?.code]).toEqual([undefined, 'permission_denied'])
})

it.each([
  [{ iceServers: ['turn://127.0.0.1'] }, 'ICE server 1 must be a URL'],
  [{ iceServers: ['stun:127.0.0.1:70000'] }, 'ICE server 1 must be a URL'],
  [{ iceServers: ['turn:127.0.0.1'] }, 'requires a TURN secret'],
  [{ iceServers: ['turn:127.0.0.1'], turnSecret: 'short' }, 'at least 32 bytes'],
  [{ turnSecret }, 'requires a TURN server'],
])('refuses the options %j', async (webrtc, message) => {
  await expect(startPeople({ webrtc })).rejects.toThrow(message)
})
