import { systemHost } from '@joinery/http-client/common'
import { expect, it, onTestFinished } from 'vitest'
import { connectPages } from '../../src/webrtc.ts'
import { until } from '../live/support.ts'
import { startProxy } from '../support/proxy.ts'
import { bodyOf, linked, schema, sees, shows, startPages, type } from './pages.ts'

it('continues during outages over one connection for all documents, and saves each edit once', async () => {
  const { at, pair, outage, line, network } = await startPages()
  await at.call('backend', 'PUT', 'docs/other', { type: 'doc', value: {} })
  await at.call('backend', 'PUT', 'docs/other/access/*', { role: 'writer' })
  const [ann, ben] = await pair()
  const [anns, bens] = [{ doc: ann.client.open('other', schema) }, { doc: ben.client.open('other', schema) }]
  await Promise.all([anns.doc.loaded, bens.doc.loaded])
  for (const each of [anns, bens]) type(each, 'x')
  for (const each of [anns, bens]) await shows(each, 'xx')
  expect(ann.direct.status).toEqual({ supported: true, pages: [{ node: 'ben', who: 'user:ben' }] })
  const authors = new Set<unknown>()
  ben.doc.subscribe(({ origin, change }) => origin === 'remote' && authors.add(change?.who))
  for (const round of [1, 2]) {
    await outage()
    type(ann, 'a')
    type(bens, 'x')
    await until(() => bodyOf(ben).endsWith('a'))
    type(ben, 'b')
    await shows(ann, 'ab'.repeat(round))
    await shows(anns, 'x'.repeat(2 + round))
    line.restore()
    await Promise.all([ann.doc.saved(), ben.doc.saved(), bens.doc.saved()])
  }
  expect((await at.call('backend', 'GET', 'docs/doc')).json.value.body).toBe('abab')
  expect(network.connections).toHaveLength(2)
  expect([...authors]).toEqual(['user:ann'])
})

it('shares a document that was created while both pages had it open', async () => {
  const { at, attach, client, outage } = await startPages()
  await at.call('backend', 'PUT', 'access/rules', { documents: 'new', who: '*', role: 'writer' })
  const [ann, ben] = [await attach(client('ann'), {}, 'new'), await attach(client('ben'), {}, 'new')]
  await linked(1, ann, ben)
  type(ann, 'a')
  await Promise.all([ann.doc.saved(), shows(ben, 'a')])
  await outage()
  type(ben, 'b')
  await shows(ann, 'ab')
})

it('reconnects as soon as another page has reached the server', async () => {
  const { attach, client, open, outage, line } = await startPages()
  const ann = await open('ann')
  const ben = await attach(client('ben', { limits: { connectRetryMsMin: 3_600_000, connectRetryMsMax: 3_600_000 } }))
  await linked(1, ann, ben)
  await outage()
  line.restore()
  await until(() => ben.client.status.online)
})

it('sends large changes in pieces without filling the buffer, and asks again for what it had no room for', async () => {
  const { pair, outage, network } = await startPages()
  const [ann, ben] = await pair({ limits: { earlyChangesMax: 3 } })
  await outage()
  type(ann, 'x'.repeat(3_000_000))
  for (let i = 0; i < 20; i += 1) type(ann, 'y')
  await expect.poll(() => ben.doc.root.body.length).toBe(3_000_020)
  expect(network.bufferedBytesMax).toBeLessThan(1_200_000)
})

it('removes a change that the server refuses, and keeps the edit behind it', async () => {
  const { pair, grant, outage, line } = await startPages()
  await grant({ ben: 'owner', ann: 'writer' })
  const [ann, ben] = await pair({ waitMsMax: 3_600_000 })
  await outage()
  type(ann, 'a')
  await shows(ben, 'a')
  type(ben, 'b')
  await grant({ ann: 'reader' })
  line.restore()
  await ben.doc.saved()
  expect(bodyOf(ben)).toBe('b')
})

it('serves a reader, and sends nothing once it is revoked', async () => {
  const { pair, grant, outage, line, network } = await startPages()
  await grant({ ann: 'owner', ben: 'reader' })
  const [ann, ben] = await pair({ limits: { graceMs: 3_600_000 } })
  await outage()
  type(ann, 'a')
  await shows(ben, 'a')
  line.restore()
  await ann.doc.saved()
  // Ann sends her presence directly only once the server lists Ben again.
  await until(() => ann.doc.status.connection === 'live')
  const unlistedBytes = network.sentBytes
  ann.doc.presence.set('x'.repeat(900))
  await until(() => network.sentBytes - unlistedBytes > 900)
  // Ann must not depend on hearing from Ben.
  network.hold()
  await grant({ ben: undefined })
  type(ann, 'c')
  await ann.doc.saved()
  const { sentBytes } = network
  await outage()
  type(ann, 'secret'.repeat(1_000))
  line.restore()
  await ann.doc.saved()
  expect(network.sentBytes - sentBytes).toBeLessThan(1_000)
})

it('sends nothing to a page that a reachable server does not list', async () => {
  const { at, attach, client, open, outage, network } = await startPages()
  const [ann, ben] = [await attach(client('ann', { url: at.url }), { limits: { graceMs: 1 } }), await open('ben')]
  await linked(1, ann, ben)
  ben.doc.presence.set('ben')
  await sees(ann, 'ben')
  await outage()
  await sees(ann)
  const { sentBytes } = network
  type(ann, 'secret'.repeat(1_000))
  await ann.doc.saved()
  expect(network.sentBytes - sentBytes).toBeLessThan(1_000)
})

it('sends nothing during an outage to a page that had left the server before it', async () => {
  const { at, attach, client, open, outage, network } = await startPages()
  const annsLine = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => annsLine.close())
  const ann = await attach(client('ann', { url: annsLine.url }), { limits: { graceMs: 1 } })
  const ben = await open('ben')
  await linked(1, ann, ben)
  ben.doc.presence.set('x'.repeat(900))
  await until(() => network.sentBytes > 900 && ann.doc.presence.others.size === 1)
  await outage()
  await sees(ann)
  annsLine.cut()
  await until(() => !ann.client.status.online)
  const { sentBytes } = network
  type(ann, 'secret'.repeat(1_000))
  annsLine.restore()
  await ann.doc.saved()
  expect(network.sentBytes - sentBytes).toBeLessThan(1_000)
})

it('sends nothing during an outage to a page that was revoked just after it had left the server', async () => {
  const { at, attach, client, grant, open, outage, network } = await startPages()
  await grant({ ann: 'owner', ben: 'writer' })
  const annsLine = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => annsLine.close())
  const ann = await attach(client('ann', { url: annsLine.url }), { limits: { graceMs: 3_600_000 } })
  await linked(1, ann, await open('ben'))
  await outage()
  // Ann stops sending once the server has reported that Ben is gone.
  await until(async () => {
    const before = network.sentBytes
    type(ann, 'x'.repeat(2_000))
    await ann.doc.saved()
    return network.sentBytes - before < 1_000
  })
  const granted = ann.doc.snapshot().join()
  await grant({ ben: undefined })
  await until(() => ann.doc.snapshot().join() !== granted)
  annsLine.cut()
  await until(() => !ann.client.status.online)
  const { sentBytes } = network
  type(ann, 'secret'.repeat(1_000))
  annsLine.restore()
  await ann.doc.saved()
  expect(network.sentBytes - sentBytes).toBeLessThan(1_000)
})

it('refuses a limit among the other options', async () => {
  const { client } = await startPages()
  expect(() => connectPages(client('ann'), { roleMsMax: 5 } as object)).toThrow('pass roleMsMax in the limits option')
})

it('negotiates again if a new subscription has interrupted the signals', async () => {
  const { open, outage, line, network } = await startPages()
  const options = { limits: { connectMsMax: 3_600_000, graceMs: 3_600_000 } }
  network.losesCandidates = true
  const pages = [await open('ann', options), await open('ben', options)]
  await until(() => network.connections.length >= 2)
  await outage()
  network.losesCandidates = false
  line.restore()
  await linked(1, ...pages)
})

it('does not withdraw a repeated edit from a page that is still offline', async () => {
  const { at, attach, client, open, outage, line } = await startPages()
  const bensLine = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => bensLine.close())
  const options = { limits: { graceMs: 3_600_000 } }
  const ben = await attach(client('ben', { url: bensLine.url }), { ...options, waitMsMax: 50 })
  const ann = await open('ann', options)
  await linked(1, ann, ben)
  bensLine.cut()
  await outage()
  type(ann, 'a')
  await shows(ben, 'a')
  type(ben, 'b')
  await shows(ann, 'ab')
  // Ben cannot deliver what Ann has signed before this.
  await at.call('backend', 'DELETE', 'people/user:ann/tokens')
  bensLine.restore()
  await ben.doc.saved()
  expect([bodyOf(ann), bodyOf(ben)]).toEqual(['ab', 'b'])
  line.restore()
  await ann.doc.saved()
  await until(() => bodyOf(ann) === bodyOf(ben))
  expect([...bodyOf(ann)].sort()).toEqual(['a', 'b'])
})

it('trusts the last roles for ten minutes, also if timers stand still', async () => {
  const { attach, client, open, outage } = await startPages()
  let aheadMs = 0
  const host = { ...systemHost, nowMs: () => Date.now() + aheadMs }
  const [ann, ben] = [await open('ann'), await attach(client('ben', { host }))]
  await linked(1, ann, ben)
  await outage()
  aheadMs = 500_000
  type(ann, 'a')
  await shows(ben, 'a')
  aheadMs = 600_000
  type(ann, 'b')
  await linked(0, ann, ben)
  expect(bodyOf(ben)).toBe('a')
})

it('uses the server while connections fail, and tries again, also after an invalid message', async () => {
  const { open, network } = await startPages()
  network.isBlocked = true
  const [ann, ben] = [await open('ann'), await open('ben')]
  await until(() => ann.direct.status.lastError !== undefined)
  type(ann, 'a')
  await shows(ben, 'a')
  expect([ann.doc.status.lastError, ann.client.status.lastError]).toEqual([undefined, undefined])
  network.isBlocked = false
  await linked(1, ann, ben)
  network.cut()
  await linked(1, ann, ben)
  const { channel } = network.open[0]!
  channel.send(Uint8Array.of(0, 1, 200))
  await until(() => channel.readyState === 'closed')
  await linked(1, ann, ben)
  await Promise.all([ann.client.close(), ben.client.close()])
  expect(network.connections.filter(({ connectionState }) => connectionState !== 'closed')).toEqual([])
})

it('limits its connections, and gives a free place to another page', async () => {
  const { pair, open } = await startPages()
  const [ann, ben] = await pair({ limits: { connectionsMax: 1 } })
  const cal = await open('cal')
  type(cal, 'c')
  await shows(ann, 'c')
  expect(cal.direct.status.pages).toEqual([])
  ben.direct.close()
  await linked(1, ann, cal)
  type(ben, 'b')
  await until(() => bodyOf(cal).length === 2)
})

it('works without WebRTC, and refuses misuse', async () => {
  const { client } = await startPages()
  const ann = client('ann')
  expect(() => connectPages(ann, { limits: { roleMsMax: Number.NaN } })).toThrow('limits.roleMsMax')
  expect(connectPages(ann).status).toEqual({ supported: false, pages: [] })
  expect(() => connectPages(ann)).toThrow('already called')
  const doc = ann.open('doc', schema)
  await doc.loaded
  type({ doc }, 'a')
  await doc.saved()
})
