/** Parts of webhooks that need no connection. */
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { lastPosition, positionBefore } from '../../src/features/webhooks/last-position.ts'
import { webhookLimits } from '../../src/features/webhooks/limits.ts'
import { addressIn, isPublicAddress } from '../../src/features/webhooks/public-address.ts'
import { WebhookSender } from '../../src/features/webhooks/sender.ts'
import { secretOf, signedHeaders } from '../../src/features/webhooks/signature.ts'
import { WebhookBook } from '../../src/features/webhooks/webhook-book.ts'

test.each([
  ['8.8.8.8', true],
  ['172.32.0.1', true],
  ['2606:4700::1111', true],
  ['127.0.0.1', false],
  ['10.1.2.3', false],
  ['172.16.0.1', false],
  ['192.168.1.1', false],
  ['169.254.1.1', false],
  ['100.64.0.1', false],
  ['0.0.0.0', false],
  ['255.255.255.255', false],
  ['::1', false],
  ['::', false],
  ['fd00::1', false],
  ['fe80::1', false],
  ['::ffff:8.8.8.8', false],
  ['::ffff:127.0.0.1', false],
  ['64:ff9b::7f00:1', false],
  ['2002:7f00:1::', false],
  ['localhost', false],
])('whether %s is a public address: %s', (address, isPublic) => {
  expect(isPublicAddress(address)).toBe(isPublic)
})

test('all ways to write an address in a URL are the address', () => {
  for (const host of ['127.0.0.1', '127.1', '0x7f.0.0.1', '2130706433', '0177.0.0.1', '127.0.0.1.']) {
    expect(addressIn(new URL(`http://${host}/`)), host).toBe('127.0.0.1')
  }
  expect(addressIn(new URL('http://[::ffff:7f00:1]/'))).toBe('::ffff:7f00:1')
  expect(addressIn(new URL('http://example.com/'))).toBeUndefined()
})

test('a signature is that of the conventions', () => {
  const message = { id: 'msg_1', body: '{"test":2432232314}', atMs: 1_614_265_330_999 }
  expect(signedHeaders('whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw', message)).toEqual({
    'webhook-id': 'msg_1',
    'webhook-timestamp': '1614265330',
    'webhook-signature': expect.stringMatching(/^v1,[A-Za-z0-9+/]{43}=$/),
  })
})

test('what the guide shows to receivers tells events of the server from others', async () => {
  const guide = readFileSync(new URL('../../../../docs/guides/webhooks.md', import.meta.url), 'utf8')
  const [, code = ''] = /```js\n([\s\S]*?)```/.exec(guide) ?? []
  const { isGenuine } = await import(`data:text/javascript,${encodeURIComponent(code)}`)
  const [secret, body] = [secretOf(new Uint8Array(32)), '{"type":"document.updated"}']
  const headers = signedHeaders(secret, { id: 'wh_1-1', body, atMs: Date.now() })
  expect(isGenuine(headers, body, secret)).toBe(true)
  expect(isGenuine(headers, `${body} `, secret)).toBe(false)
  expect(isGenuine(signedHeaders(secret, { id: 'wh_1-1', body, atMs: Date.now() - 400_000 }), body, secret)).toBe(false)
  // Anybody can send a request without the headers.
  expect(isGenuine({}, body, secret)).toBe(false)
  expect(isGenuine({ ...headers, 'webhook-signature': undefined }, body, secret)).toBe(false)
})

test('the end of the order of arrival is found with few reads', async () => {
  const store = memoryStore()
  expect(await lastPosition(store, 'acme')).toBe(0)
  const entry = { change: new Uint8Array(1), attributes: '' }
  for (let version = 0; version < 300; version += 1) {
    const commit = { key: { tenant: 'acme', id: 'a' }, expectedVersion: version, incarnation: 'i', entries: [entry] }
    const begins = version === 0
    const [stored] = await store.commit({
      ...commit,
      kind: begins ? 'begin' : 'append',
      ...(begins && { attributes: '' }),
    })
    let reads = 0
    const counted = {
      tenantLog: (...asked: Parameters<typeof store.tenantLog>) => {
        reads += 1
        return store.tenantLog(...asked)
      },
    }
    if (version % 37 === 0) expect(await lastPosition(counted, 'acme')).toBe(stored?.position)
    expect(reads).toBeLessThan(25)
  }
})

test('changes that a webhook is not for are passed over in turns', async () => {
  const store = memoryStore()
  const entries = Array.from({ length: 2_000 }, () => ({ change: new Uint8Array(1), attributes: '' }))
  const key = { tenant: 'acme', id: 'notes' }
  await store.commit({ key, expectedVersion: 0, kind: 'begin', incarnation: 'i', attributes: '', entries })
  let position = 0
  let turns = 0
  const count = (): void => {
    turns += 1
    if (position === 0) setImmediate(count)
  }
  setImmediate(count)
  const webhook = { id: 'wh', tenant: 'acme', url: '', documents: 'plans/*', createdAt: '', secret: '', after: 0 }
  const sender = new WebhookSender(webhook, {
    store,
    book: {
      placeOf: async () => ({ position: 0 }),
      setPlace: async (_, place) => {
        position = place.position
      },
    },
    courier: { deliver: async () => ({}), close() {} },
    limits: { ...webhookLimits, webhookEntriesMax: 100, webhookPlaceMs: Number.POSITIVE_INFINITY },
    nowMs: Date.now,
    onWarning: (message) => expect.fail(message),
  })
  await expect.poll(() => position).toBe(2_000)
  expect(turns).toBeGreaterThan(10)
  await sender.stop()
})

test('nothing stays of a webhook that was removed through another server while it was sending', async () => {
  const store = memoryStore()
  const [sending, other] = [0, 1].map(() => new WebhookBook({ store, random: randomBytes }))
  const webhook = { id: 'wh', tenant: 'acme', url: '', createdAt: '', secret: '', after: 0 }
  await sending?.add(webhook)
  await other?.refresh()
  await other?.remove('wh')
  await sending?.setPlace('wh', { position: 1 })
  await sending?.refresh()
  await sending?.setPlace('wh', { position: 2 })
  expect(await other?.places()).toEqual(new Map())
})

test('a replay skips no recent change, although older ones were imported after it', async () => {
  const store = memoryStore()
  const write = (id: string, time: string, length: number) => {
    const entry = { change: new Uint8Array(1), attributes: JSON.stringify({ node: 'n', time, op: { type: 'change' } }) }
    const entries = Array.from({ length }, () => entry)
    const key = { tenant: 'acme', id }
    return store.commit({ key, expectedVersion: 0, kind: 'begin', incarnation: 'i', attributes: '', entries })
  }
  await write('old', '2020-01-01T00:00:00Z', 300)
  const [recent] = await write('recent', '2030-01-01T00:00:00Z', 1)
  await write('imported', '2010-01-01T00:00:00Z', 1_000)
  const after = await positionBefore(store, { tenant: 'acme', after: 0 }, Date.parse('2029-01-01'))
  expect(await store.tenantLog('acme', { after, limit: 1 })).toMatchObject([{ position: recent?.position }])
})
