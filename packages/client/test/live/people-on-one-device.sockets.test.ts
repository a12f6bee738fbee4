/** Ann and Ben sign in one after the other, and all clients of the device get their credentials from one source. */
import { defineSchema, lww, orSet } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { expect, onTestFinished, test } from 'vitest'
import { identityOf, startPeople } from '../../../server/test/live/people.ts'
import { openFiles } from '../../src/files.ts'
import { type ClientOptions, collection, nameVersion, readVersion, sharedDocuments } from '../../src/index.ts'
import { startProxy } from '../support/proxy.ts'

const schema = defineSchema({ tags: orSet<string>() })

async function start() {
  /** As with a cookie, the server decides who it is, whatever the client sends. */
  const session = { who: 'ann' }
  const at = await startPeople({
    files: 'memory:',
    authenticate: (_, { key = '' }) => identityOf(key === 'cookie' ? session.who : key),
  })
  for (const [documents, who] of [
    ['plan', '*'],
    ['notes/*', 'user:ann'],
    ['ben*', 'user:ben'],
  ])
    await at.call('backend', 'PUT', 'access/rules', { documents, who, role: 'writer' })
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  const medium = memoryMedium()
  const open = (options: Partial<ClientOptions> = {}, wrap = (store: Store) => store) => {
    const storage = wrap(memoryStore({ medium }))
    const client = at.client('cookie', { url: line.url, nodeId: 'laptop', auth: () => 'cookie', storage, ...options })
    return { client, doc: client.open('plan', schema) }
  }
  const visit = async (...given: Parameters<typeof open>) => {
    const device = open(...given)
    await device.doc.ready
    return device
  }
  const switchTo = async (who: string, { client }: Awaited<ReturnType<typeof visit>>) => {
    line.cut()
    await expect.poll(() => client.status.online).toBe(false)
    session.who = who
    line.restore()
    client.connectNow()
  }
  const stored = async (id = 'plan') => (await at.call('backend', 'GET', `docs/${id}`)).json.value?.tags
  return { at, session, line, open, visit, switchTo, stored }
}

test('a client for one person waits while another is signed in', async () => {
  const { visit, switchTo, stored } = await start()
  const ann = await visit({ user: 'ann' })
  ann.doc.change(({ tags }) => tags.add('first'))
  await ann.doc.saved()
  await switchTo('ben', ann)
  await expect.poll(() => ann.client.status.lastError?.message).toContain('user:ben is signed in')
  ann.doc.change(({ tags }) => tags.add('second'))
  await ann.doc.durable()
  expect(ann.client.status).toMatchObject({ online: false, lastError: { code: 'CLIENT_UNAUTHENTICATED' } })
  expect(await stored()).toEqual(['first'])
  await switchTo('ann', ann)
  await ann.doc.saved()
  expect(await stored()).toEqual(['first', 'second'])
})

test('offline edits belong to the person whom the client is for, whoever used the storage last', async () => {
  const { session, line, visit, stored } = await start()
  for (const who of ['ann', 'ben']) {
    session.who = who
    const { client, doc } = await visit()
    await doc.loaded
    await client.close()
  }
  line.cut()
  session.who = 'ann'
  const { client, doc } = await visit({ user: 'ann' })
  doc.change(({ tags }) => tags.add('offline'))
  line.restore()
  client.connectNow()
  await doc.saved()
  expect(await stored()).toEqual(['offline'])
})

test.each([
  ['ann', 'ben'],
  ['ben', 'ann'],
])('unsent() lists the edits of %s after %s has used the storage', async (author, other) => {
  const { session, line, visit } = await start()
  const signIn = async (who: string) => {
    session.who = who
    const visitor = await visit()
    await expect.poll(() => visitor.client.status.online).toBe(true)
    return visitor.client
  }
  await (await signIn('ann')).close()
  const client = await signIn(author)
  line.cut()
  const note = client.open('note', schema)
  await note.ready
  note.change(({ tags }) => tags.add('offline'))
  await client.close()
  line.restore()
  await (await signIn(other)).close()
  session.who = author
  expect(await (await visit()).client.unsent()).toEqual(['note'])
})

test('unsent() does not list the edits of the only person so far to a newcomer', async () => {
  const { session, line, visit } = await start()
  const { client, doc } = await visit()
  await doc.loaded
  line.cut()
  const note = client.open('note', schema)
  await note.ready
  note.change(({ tags }) => tags.add('offline'))
  await client.close()
  const offline = await visit()
  expect(await offline.client.unsent()).toEqual(['note'])
  await offline.client.close()
  line.restore()
  session.who = 'ben'
  expect(await (await visit()).client.unsent()).toEqual([])
})

test('a file is not sent with the cookie of the next person', async () => {
  const { session, visit } = await start()
  const statuses: number[] = []
  const { client, doc } = await visit({
    fetch: async (url, init) => {
      const response = await fetch(url, init as RequestInit)
      statuses.push(response.status)
      return response
    },
  })
  doc.change(({ tags }) => tags.add('first'))
  await doc.saved()
  session.who = 'ben'
  const files = openFiles(client, { limits: { retryMsMin: 10, retryMsMax: 50 } })
  await files.add('plan', new Blob(['scan']))
  await expect.poll(() => statuses.length).toBeGreaterThan(1)
  expect(new Set(statuses)).toEqual(new Set([401]))
  session.who = 'ann'
  await files.saved()
})

test.each([{ user: 'ann' }, {}])('no request is served with the cookie of the next person: %o', async (options) => {
  const { at, session, visit, stored } = await start()
  const bens = at.client('ben').open('bens', schema)
  await bens.ready
  bens.change(({ tags }) => tags.add('secret'))
  await bens.saved()
  await at.call('ben', 'PUT', 'docs/bens/access/user:ben', { role: 'owner' })
  const { client, doc } = await visit(options)
  doc.change(({ tags }) => tags.add('first'))
  await doc.saved()
  const other = client.open('bens', schema)
  session.who = 'ben'
  for (const request of [
    () => other.history(),
    () => readVersion(other, 1),
    () => nameVersion(doc, 'by Ann', { version: 1 }),
    () => client.delete('bens'),
  ]) {
    await expect(request()).rejects.toMatchObject({ problem: { code: 'UNAUTHENTICATED' } })
  }
  expect(await stored('bens')).toEqual(['secret'])
  session.who = 'ann'
  expect((await doc.history()).entries).toHaveLength(1)
})

test.each(['auth0|Zoë; (1), 100%', 'backend'])('requests are served for %s', async (who) => {
  const { session, visit } = await start()
  session.who = who
  const { doc } = await visit({ user: who })
  doc.change(({ tags }) => tags.add('first'))
  await doc.saved()
  expect((await doc.history()).entries).toHaveLength(1)
})

test.each(['sent', 'unsent'])("%s presence of one person is not sent in the next one's session", async (state) => {
  const { at, line, visit, switchTo } = await start()
  const device = await visit()
  const watcher = at.client('cy').open('plan', schema)
  const seen = () => [...watcher.presence.others.values()].map(({ state }) => state)
  device.doc.change(({ tags }) => tags.add('first'))
  device.doc.presence.set('Ann')
  await expect.poll(seen).toEqual(['Ann'])
  line.cut()
  await expect.poll(() => device.client.status.online).toBe(false)
  if (state === 'unsent') device.doc.presence.set('Ann, offline')
  await switchTo('ben', device)
  await expect.poll(() => device.doc.status.connection).toBe('live')
  device.doc.change(({ tags }) => tags.add('second'))
  await expect.poll(() => watcher.root.tags.has('second')).toBe(true)
  expect(device.doc.presence.state).toBeUndefined()
  await expect.poll(seen).toEqual([])
})

test.each(['start', 'status', 'reset'])('presence that is set for the next person is sent (%s)', async (when) => {
  const { at, session, open, visit, switchTo } = await start()
  const watcher = at.client('cy').open('plan', schema)
  const device = await visit()
  const { client, doc } = device
  doc.change(({ tags }) => tags.add('first'))
  await doc.saved()
  if (when === 'start') {
    await client.close()
    session.who = 'ben'
    const { promise: key, resolve: answer } = Promise.withResolvers<string>()
    open({ auth: () => key }).doc.presence.set('Ben')
    answer('cookie')
  } else {
    if (when === 'reset') doc.subscribe(({ origin }) => origin === 'reset' && doc.presence.set('Ben'))
    else client.onStatus(() => client.status.online && session.who === 'ben' && doc.presence.set('Ben'))
    await switchTo('ben', device)
  }
  await expect.poll(() => [...watcher.presence.others.values()].map(({ state }) => state)).toEqual(['Ben'])
})

test('lists that are read from the storage while the person changes are not shown to the next one', async () => {
  const { at, line, visit, switchTo } = await start()
  const notes = defineSchema({ title: lww<string>() })
  const listsOf = ({ client }: Awaited<ReturnType<typeof visit>>) => {
    const lists = [
      collection(client, 'notes/', { schema: notes, fields: ['title'] }).find(),
      sharedDocuments(client),
    ] as const
    return () => [lists[0].items.length, lists[1].list.filter(({ id }) => id === 'notes/1').length]
  }
  const note = at.client('ann').open('notes/1', notes)
  await note.ready
  note.change(({ title }) => title.set('secret'))
  await note.saved()
  const held: (() => void)[] = []
  const holdingLists = (store: Store): Store => {
    const value = store.value.bind(store)
    store.value = async (name) => {
      const text = await value(name)
      if (text?.includes('notes/1')) await new Promise<void>((resolve) => held.push(resolve))
      return text
    }
    return store
  }
  const before = await visit()
  await expect.poll(listsOf(before)).toEqual([1, 1])
  await before.client.close()

  line.cut()
  const device = await visit({}, holdingLists)
  const shown = listsOf(device)
  await expect.poll(() => held.length).toBe(2)
  await switchTo('ben', device)
  await expect.poll(() => device.doc.status.connection).toBe('live')
  line.cut()
  await expect.poll(() => device.client.status.online).toBe(false)
  for (const release of held) release()
  await device.client.unsent()
  expect(shown()).toEqual([0, 0])
})

test('the next person cannot undo the edits of the one before', async () => {
  const { visit, switchTo } = await start()
  const device = await visit()
  const { doc } = device
  for (const who of ['ben', 'ann']) {
    expect(doc.undo.canUndo).toBe(false)
    doc.change(({ tags }) => tags.add(`before ${who}`))
    await doc.saved()
    expect(doc.undo.canUndo).toBe(true)
    await switchTo(who, device)
    await expect.poll(() => doc.status.connection).toBe('live')
  }
})
