/** People take turns on one storage, and only their tokens tell the client who they are. */
import { defineSchema, orSet } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { describe, expect, onTestFinished, test } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { claimsOf } from '../../src/connection/token-claims.ts'
import { memoryFileStorage } from '../../src/files/storage.ts'
import { openFiles } from '../../src/files.ts'
import type { ClientOptions, DocOf } from '../../src/index.ts'
import { userName } from '../../src/local/records.ts'
import { startProxy } from '../support/proxy.ts'

const schema = defineSchema({ tags: orSet<string>() })
const tagsOf = (doc: DocOf<typeof schema>) => [...doc.root.tags.values()].sort()
const tokenWith = (claims: object): string => `e30.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.x`

/** The ways in which a server gets a user's id from a token. */
const services = [
  { id: 'the subject', claims: (who: string) => ({ sub: who }) },
  { id: 'another claim', claims: (who: string) => ({ sub: `${who}-7`, oid: who }) },
  { id: 'in no claim', claims: (who: string) => ({ sub: `${who}-7` }) },
]

async function start({ claims } = services[0]!) {
  const at = await startPeople({
    files: 'memory:',
    authenticate(_, { key = '' }) {
      const user = `${claimsOf(key).sub ?? key}`.replace('-7', '')
      if (user === '') return undefined
      return user === 'backend' ? { tenant: 'acme' } : { tenant: 'acme', user }
    },
  })
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  const medium = memoryMedium()
  const token = (who: string) => tokenWith(claims(who))
  async function visit(who: string, options: Partial<ClientOptions> = {}) {
    const storage = memoryStore({ medium })
    const client = at.client(who, { url: line.url, nodeId: 'kiosk', auth: async () => token(who), storage, ...options })
    const doc = client.open('diary', schema)
    await doc.ready
    return { client, doc }
  }
  /** Adds a tag and leaves. Returns what the person saw before. */
  async function write(who: string, tag: string, until: 'saved' | 'durable', options?: Partial<ClientOptions>) {
    const { client, doc } = await visit(who, options)
    const seen = tagsOf(doc)
    doc.change(({ tags }) => tags.add(tag))
    await doc[until]()
    await client.close()
    return seen
  }
  const share = () => at.call('backend', 'PUT', 'docs/diary/access/*', { role: 'writer' })
  const authors = async () =>
    (await at.call('backend', 'GET', 'docs/diary/history')).json.entries
      .filter(({ node }: { node: string }) => node === 'kiosk')
      .map(({ who, patches }: { who: string; patches: unknown }) => `${who} ${/by \w+/.exec(JSON.stringify(patches))}`)
      .sort()
  return { at, line, medium, token, visit, write, share, authors }
}

describe.each(services)('if the id of a user is $id', (service) => {
  test('people who start offline see their own documents, and their edits are stored as theirs', async () => {
    const { line, write, visit, share, authors } = await start(service)
    await write('ann', 'by Ann', 'saved')
    await share()
    line.cut()
    expect(await write('zoë', 'by Zoe', 'durable')).toEqual([])
    expect(await write('ann', 'by Annie', 'durable')).toEqual(['by Ann'])
    line.restore()
    for (const who of ['ann', 'zoë']) {
      const { client, doc } = await visit(who)
      await doc.loaded
      await doc.saved()
      await client.close()
    }
    expect(await authors()).toEqual(['user:ann by Ann', 'user:ann by Annie', 'user:zoë by Zoe'])
    line.cut()
    expect(tagsOf((await visit('zoë', { user: 'zoë' })).doc)).toEqual(['by Ann', 'by Annie', 'by Zoe'])
  })

  test('edits on a device that has never connected do not go to whoever connects first', async () => {
    const { line, write, visit, share, authors } = await start(service)
    line.cut()
    await write('ann', 'by Ann', 'durable')
    line.restore()
    expect(await write('ben', 'by Ben', 'saved')).toEqual([])
    await share()
    await (await visit('ann')).doc.saved()
    expect(await authors()).toEqual(['user:ann by Ann', 'user:ben by Ben'])
  })
})

test.each(services.slice(0, 2))('a record of format 1 keeps its people, if their id is $id', async (service) => {
  const { line, medium, write, share } = await start(service)
  const people = ['ann', 'ben', 'cy']
  await write('ann', 'shared', 'saved', { auth: 'ann' })
  await share()
  line.cut()
  for (const who of people) await write(who, `by ${who}`, 'durable', { user: who })
  const store = memoryStore({ medium })
  await store.setValue(userName('acme'), JSON.stringify({ first: 'user:ann', last: 'user:cy' }))
  await store.close()
  const seen = []
  for (const who of ['dan', ...people]) seen.push(await write(who, 'later', 'durable'))
  expect(seen).toEqual([[], ['by ann', 'shared'], ['by ben'], ['by cy']])
})

test('a client whose `auth` fails starts with the documents of the last person', async () => {
  const { line, write } = await start()
  await write('ann', 'by Ann', 'saved')
  line.cut()
  await write('ben', 'by Ben', 'durable')
  const auth = () => Promise.reject(new Error('the sign-in service cannot be reached'))
  expect(await write('ben', 'later', 'durable', { auth })).toEqual(['by Ben'])
})

test.each(['online', 'offline'])('`connectNow` switches to whoever has signed in: %s', async (state) => {
  const { line, write, visit, token } = await start()
  await write('ann', 'by Ann', 'saved')
  let who = 'ann'
  const { client, doc } = await visit('ann', { auth: () => token(who) })
  await expect.poll(() => client.status.online).toBe(true)
  if (state === 'offline') line.cut()
  who = 'ben'
  client.connectNow()
  await expect.poll(() => tagsOf(doc)).toEqual([])
})

describe('the next person never sees the documents of the last one', () => {
  /** Returns what Ben sees first, if he starts with these options, and `signIn` then lets him in. */
  async function firstSight(options: (ben: string) => Partial<ClientOptions>, signIn?: (ben: string) => void) {
    const { at, line, medium, write, token } = await start()
    await write('ann', 'by Ann', 'saved')
    const storage = memoryStore({ medium })
    const client = at.client('ben', { url: line.url, nodeId: 'kiosk', storage, ...options(token('ben')) })
    const doc = client.open('diary', schema)
    const seen = doc.ready.then(() => tagsOf(doc))
    if (signIn) {
      await expect.poll(() => client.status.lastError?.code).toBe('CLIENT_UNAUTHENTICATED')
      signIn(token('ben'))
      client.connectNow()
    }
    return seen
  }

  test('if `auth` is overdue', async () => {
    const { promise, resolve } = Promise.withResolvers<string>()
    expect(await firstSight(() => ({ auth: () => promise, limits: { authTimeoutMs: 50 } }), resolve)).toEqual([])
  })

  test.each(['', null])('if `auth` returns %j until somebody signs in', async (nobody) => {
    let key = nobody as string
    const signIn = (ben: string) => {
      key = ben
    }
    expect(await firstSight(() => ({ auth: () => key }), signIn)).toEqual([])
  })

  test.each(['ben', 'backend'])('if only the server can tell that the key is that of %s', async (auth) => {
    expect(await firstSight(() => ({ auth }))).toEqual([])
  })
})

test('a file that a newcomer adds offline is uploaded by them alone', async () => {
  const { at, line, write, visit, share } = await start()
  await write('ann', 'by Ann', 'saved')
  await share()
  const storage = memoryFileStorage()
  line.cut()
  const first = await visit('ben')
  const file = await openFiles(first.client, { storage }).add('diary', new Blob(['scan']))
  await first.client.close()
  line.restore()
  const ann = await visit('ann')
  await ann.doc.loaded
  await openFiles(ann.client, { storage }).saved()
  expect((await at.call('backend', 'GET', `docs/diary/files/${file.hash}`)).status).toBe(404)
  await ann.client.close()
  const ben = await visit('ben')
  await ben.doc.loaded
  await openFiles(ben.client, { storage }).saved()
  await ben.client.close()
  expect(await (await openFiles((await visit('ann')).client).read('diary', file)).text()).toBe('scan')
})
