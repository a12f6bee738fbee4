// Release test: opens many pages in a browser.
import { describe, expect, it } from 'vitest'
import { newDevice, type Tab, usedDevice } from './lazy-device.ts'
import { schema } from './lazy-schema.ts'

const synced = { connection: 'live', pending: 0, durable: 0, refused: 0, writtenAhead: 0 }

/** A device with a tab that has added `early` and is still waiting for its backend. */
async function editedEarly() {
  const device = await usedDevice()
  const tab = await device.open('held')
  await tab.add('early')
  return { ...device, tab }
}

describe('before the backend has loaded', () => {
  it('a document keeps its fields, listeners, undo steps and actor across the handover', async () => {
    const { open, atServer } = await usedDevice()
    const tab = await open('held')
    const kept = await tab.app.evaluateHandle(async (app) => {
      const { doc } = app
      await doc.loaded
      const [origins, { undo }] = [[] as string[], doc]
      doc.subscribe(({ origin }) => origins.push(origin))
      for (const item of ['early', 'undone']) app.add(item)
      return { doc, undo, origins, items: doc.root.items, saved: doc.saved(), durable: doc.durable() }
    })
    expect(await tab.state()).toMatchObject({
      items: ['stored', 'early', 'undone'],
      connection: 'connecting',
      durable: 2,
    })
    tab.serve()
    const origins = await kept.evaluate(async (its) => {
      await Promise.all([its.saved, its.durable])
      its.undo.undo()
      its.doc.change(() => its.items.push('late'))
      return its.origins
    })
    expect(origins).toEqual(['local', 'local', 'local', 'local'])
    await tab.shows({ ...synced, actors: 1 })
    expect(await atServer()).toEqual(['stored', 'early', 'late'])
  })

  it('edits in every task of the handover arrive once, and the next visit reads them from a snapshot', async () => {
    const { tab, open, atServer } = await editedEarly()
    const typing = tab.app.evaluate(async (app) => {
      for (let i = 0; i < 50 || app.doc.status.connection !== 'live'; i += 1) {
        app.add(`item ${i} `.repeat(20))
        await new Promise((resolve) => setTimeout(resolve))
      }
      return app.doc.root.items.toJSON()
    })
    tab.serve()
    const items = await typing
    await tab.shows(synced)
    expect(await atServer()).toEqual(items)
    await tab.close()
    await (await open('missing')).shows({ items, pending: 0 })
  })

  it.each([
    ['own edits', false],
    ['edits that depend on updates', true],
  ])('the next visit has the %s of an interrupted burst', async (_, hasUpdates) => {
    const { open, line, server, atServer } = await usedDevice()
    const other = server.client('backend', { nodeId: 'other' }).open('notes/1', schema)
    await other.loaded
    const tab = await open('served', { markDelayMs: 600_000 })
    const items = ['stored']
    await tab.shows(synced)
    while ((await tab.state()).writtenAhead < 3) {
      if (hasUpdates) {
        await expect.poll(() => other.root.items.toJSON()).toEqual(items)
        other.change((root) => root.items.push('theirs'))
        items.push('theirs')
        await tab.shows({ items })
      }
      items.push('mine')
      await tab.add('mine')
      await tab.shows({ pending: 0 })
    }
    await tab.leave()
    line.cut()
    if (hasUpdates) expect(await (await open('missing')).ready()).toBe('CLIENT_OFFLINE')
    const next = await open(hasUpdates ? 'served' : 'held')
    await next.add('next')
    await next.shows({ items: [...items, 'next'] })
    next.serve()
    line.restore()
    await next.shows(synced)
    expect(await atServer()).toEqual([...items, 'next'])
  })

  it('a list waits for the connection', async () => {
    const tab = await (await usedDevice()).open('held')
    const list = await tab.app.evaluateHandle((app) => app.list())
    tab.serve()
    await expect.poll(() => list.evaluate(({ isLive, items }) => isLive && items.length)).toBe(1)
  })

  it('a closed document is sent in the background', async () => {
    const { tab, atServer } = await editedEarly()
    await tab.app.evaluate(({ doc }) => void doc.close())
    tab.serve()
    await expect.poll(atServer).toEqual(['stored', 'early'])
  })

  it('an edit that does not fit into localStorage is reported, and closing the client stores it', async () => {
    const { tab, open } = await editedEarly()
    await tab.app.evaluate(({ doc }) => doc.change(({ items }) => items.push(...Array(110).fill('x'.repeat(10_000)))))
    await tab.add('after')
    expect(await tab.state()).toMatchObject({ isKept: false, writtenAhead: 1 })
    await tab.app.evaluate(({ client }) => void client.close())
    tab.serve()
    await tab.close()
    await (await open('missing')).shows({ pending: 3, durable: 0 })
  })

  it('edits are written once localStorage has room again', async () => {
    const { tab, open } = await editedEarly()
    await tab.app.evaluate(async (app) => {
      for (let length = 2 ** 23; length >= 1; length /= 2) {
        await app.failure(() => localStorage.setItem('filler', localStorage.getItem('filler') + 'x'.repeat(length)))
      }
      app.add('full')
      localStorage.removeItem('filler')
    })
    await tab.shows({ isKept: false, writtenAhead: 1 })
    await tab.add('room')
    await tab.shows({ isKept: true, writtenAhead: 3 })
    await tab.leave()
    await (await open('served')).shows({ ...synced, items: ['stored', 'early', 'full', 'room'] })
  })

  it('cleared edits are written again with the next edit, and when the page is left', async () => {
    const { tab, open } = await editedEarly()
    await tab.app.evaluate(() => localStorage.clear())
    await tab.add('next')
    expect(await tab.state()).toMatchObject({ writtenAhead: 2 })
    await tab.app.evaluate(() => localStorage.clear())
    await tab.leave()
    await (await open('served')).shows({ ...synced, items: ['stored', 'early', 'next'] })
  })

  it('edits outlast the deletion of all data, together with the name of their device', async () => {
    const { tab, open, database } = await editedEarly()
    await tab.app.evaluate(async (app, name) => {
      localStorage.setItem('node', 'device')
      await app.deviceId('node')
      localStorage.clear()
      await new Promise((resolve) => indexedDB.deleteDatabase(name).addEventListener('success', resolve))
    }, database)
    await tab.leave()
    const next = await open('served')
    expect(await next.app.evaluate((app) => app.deviceId('node'))).toBe('device')
    await next.shows({ ...synced, items: ['stored', 'early'] })
  })

  it('a migration follows the edits', async () => {
    const { open } = await usedDevice()
    const tab = await open('held', { migrates: true })
    await tab.add('early')
    expect(await tab.state()).toMatchObject({ needsMigration: true })
    const title = tab.app.evaluate(({ doc }) => doc.loaded.then(() => doc.toJSON()))
    tab.serve()
    expect(await title).toEqual({ title: 'Untitled', items: ['stored', 'early'] })
    await tab.shows({ ...synced, needsMigration: false })
  })

  it('edits are not sent while the storage cannot be opened', async () => {
    const { open, database, atServer } = await usedDevice()
    const tab = await open('held', { answerMsMax: 1000 })
    await tab.add('early')
    const hold = (_: unknown, name: string) =>
      new Promise<(value?: unknown) => void>((held) => navigator.locks.request(name, () => new Promise(held)))
    const release = await tab.app.evaluateHandle(hold, `joinery-tabs:${database}/seat/store`)
    tab.serve()
    await tab.shows({ isKept: false })
    await tab.add('meanwhile')
    expect(await tab.state()).toMatchObject({ durable: 2, writtenAhead: 2 })
    await release.evaluate((run) => run())
    await tab.shows({ ...synced, isKept: true })
    expect(await atServer()).toEqual(['stored', 'early', 'meanwhile'])
  })

  it('a deleted database is written again', async () => {
    const { tab, open, database, atServer } = await editedEarly()
    await tab.app.evaluate((_, name) => void indexedDB.deleteDatabase(name), database)
    tab.serve()
    await tab.shows(synced)
    await tab.close()
    await (await open('missing')).shows({ items: ['stored', 'early'] })
    expect(await atServer()).toEqual(['stored', 'early'])
  })
})

describe('if the backend cannot be loaded', () => {
  it('edits outlast several visits', async () => {
    const { tab, open, atServer } = await editedEarly()
    await tab.leave()
    const second = await open('missing')
    await second.add('second')
    await second.shows({ items: ['stored', 'early', 'second'], connection: 'offline', lastError: 'CLIENT_OFFLINE' })
    expect(await second.app.evaluate((app) => app.failure(() => app.doc.durable()))).toBe('CLIENT_OFFLINE')
    await second.app.evaluate((app) => void [app.doc.close(), app.open()])
    await second.add('reopened')
    await second.close()
    await (await open('served')).shows(synced)
    expect(await atServer()).toEqual(['stored', 'early', 'second', 'reopened'])
  })

  it('a closed document that another tab has forgotten is not written again', async () => {
    const { open, line } = await usedDevice()
    const tab = await open('missing')
    await tab.add('early')
    await tab.app.evaluate(({ doc }) => doc.close())
    line.cut()
    const other = await open('served')
    await other.shows({ items: ['stored', 'early'] })
    await other.app.evaluate(({ doc, client }) => doc.close().then(() => client.forget('notes/1', { unsent: 'drop' })))
    await tab.shows({ writtenAhead: 0 })
    await tab.app.evaluate(() => dispatchEvent(new Event('pagehide')))
    expect(await tab.state()).toMatchObject({ writtenAhead: 0 })
  })

  /** A tab that is closing its document, with an edit that is too large for `localStorage`. */
  async function closingWithLargeEdit() {
    const device = await usedDevice()
    const tab = await device.open('missing')
    await tab.add('early')
    await tab.app.evaluate(async (app) => {
      app.doc.change(({ items }) => items.push(...Array(101).fill('x'.repeat(10_000))))
      void app.doc.close()
      await app.failure(() => app.client.unsent())
    })
    return { ...device, tab }
  }

  it('a document with edits in memory stays until they are stored', async () => {
    const { tab, atServer } = await closingWithLargeEdit()
    tab.serve()
    await expect.poll(async () => (await atServer()).length).toBe(103)
  })

  it('closing the client reports the loss of edits in memory', async () => {
    const { tab, open } = await closingWithLargeEdit()
    expect(await tab.app.evaluate((app) => app.failure(() => app.client.close()))).toBe('CLIENT_STORAGE')
    await (await open('served')).shows({ ...synced, items: ['stored', 'early'] })
  })

  it('it is tried again', async () => {
    const tab = await (await usedDevice()).open('missing')
    await tab.add('early')
    await tab.shows({ lastError: 'CLIENT_OFFLINE', warning: expect.stringContaining('if the browser crashes') })
    tab.serve()
    await tab.shows({ ...synced, lastError: undefined, warning: undefined })
  })

  it('a first visit fails, and creates no database', async () => {
    const { open, database } = await newDevice()
    const tab = await open('missing')
    expect(await tab.ready()).toBe('CLIENT_OFFLINE')
    const databases = await tab.app.evaluate(() => indexedDB.databases())
    expect(databases.map(({ name }) => name)).not.toContain(database)
  })

  it.each([{ who: 'ben', user: 'ben' }, { nodeId: 'other' }, { lacksLocks: true }])(
    '%o sees nothing',
    async (options) => {
      const tab = await (await usedDevice()).open('missing', options)
      expect(await tab.ready()).toBe('CLIENT_OFFLINE')
      expect(await tab.state()).toMatchObject({ known: false })
    },
  )
})

it('a document can be forgotten right after it was opened and closed', async () => {
  const tab = await (await usedDevice()).open('served')
  await tab.shows(synced)
  const failure = await tab.app.evaluate(async (app) => {
    await app.doc.close()
    await app.open().ready
    await app.doc.close()
    return app.failure(() => app.client.forget('notes/1'))
  })
  expect(failure).toBeUndefined()
})

it.each([0, 1])('the loss of edit %i in localStorage costs no earlier edit, and none of later visits', async (lost) => {
  const { open, database, atServer } = await usedDevice()
  const tab = await open('missing')
  const items = ['first', 'second', 'third']
  const keys = new Set<string>()
  for (const item of items) {
    await tab.add(item)
    const found = await tab.app.evaluate(() => Object.keys(localStorage))
    for (const key of found) if (key.includes(database)) keys.add(key)
  }
  await tab.app.evaluate((_, key) => localStorage.removeItem(key), [...keys][lost]!)
  await tab.leave()
  const next = await open('missing')
  await next.add('later')
  await next.leave()
  const expected = ['stored', ...items.slice(0, lost), 'later']
  await (await open('served')).shows({ items: expected, connection: 'live', pending: 0 })
  expect(await atServer()).toEqual(expected)
})

it('an edit after localStorage was cleared restores the name of its device', async () => {
  const tab = await (await usedDevice()).open('served')
  await tab.shows(synced)
  const name = await tab.app.evaluate(async (app) => {
    localStorage.setItem('node', 'device')
    await app.deviceId('node')
    localStorage.clear()
    app.add('next')
    return localStorage.getItem('node')
  })
  expect(name).toBe('device')
})

it.each([[[]], [['next']]])('saved() waits for edits whose stored document was deleted, and for %j', async (more) => {
  const { tab, open, line, database } = await editedEarly()
  await tab.app.evaluate(
    (_, name) => new Promise((resolve) => indexedDB.deleteDatabase(name).addEventListener('success', resolve)),
    database,
  )
  await tab.leave()
  line.cut()
  const next = await open('served')
  await next.ready()
  for (const item of more) await next.add(item)
  const waiting = await next.app.evaluateHandle((app) => ({ state: app.doc.saved().then(() => app.state()) }))
  line.restore()
  const items = expect.arrayContaining(['stored', 'early', ...more])
  expect(await waiting.evaluate(({ state }) => state)).toMatchObject({ items, pending: 0 })
})

it('works without Web Locks', async () => {
  expect(await (await usedDevice({ lacksLocks: true })).atServer()).toEqual(['stored'])
})

describe('beside another tab', () => {
  const both = expect.arrayContaining(['stored', 'early', 'other'])

  it.each([
    ['follows it', (tab: Tab) => tab.serve(), 0],
    ['takes over from it', (tab: Tab, other: Tab) => other.leave().then(tab.serve), 0],
    ['leaves its edits to it', (tab: Tab) => tab.leave(), 1],
  ])('a loading tab %s', async (_, proceed, remaining) => {
    const { tab, open, atServer } = await editedEarly()
    const other = await open('served')
    await other.add('other')
    await other.saved()
    await proceed(tab, other)
    await [tab, other][remaining]!.shows({ ...synced, items: both })
    expect((await atServer()).toSorted()).toEqual(['early', 'other', 'stored'])
  })

  it('stored edits that it has sent meanwhile are not doubled', async () => {
    const { open, line, atServer } = await usedDevice()
    line.cut()
    const before = await open('served')
    await before.add('offline')
    await before.close()
    const tab = await open('held')
    await tab.add('early')
    line.restore()
    const other = await open('served')
    await other.saved()
    line.cut()
    await other.add('other')
    await other.close()
    line.restore()
    tab.serve()
    await tab.shows(synced)
    await tab.close()
    const items = await atServer()
    expect(items.toSorted()).toEqual(['early', 'offline', 'other', 'stored'])
    await (await open('missing')).shows({ items, pending: 0 })
  })

  it('a document that is open there waits for the backend', async () => {
    const { open } = await usedDevice()
    await (await open('served')).shows(synced)
    expect(await (await open('missing')).ready()).toBe('CLIENT_OFFLINE')
  })

  it('a document cannot be forgotten there', async () => {
    const other = await (await editedEarly()).open('served')
    await other.app.evaluate(({ doc }) => doc.close())
    expect(await other.app.evaluate((app) => app.failure(() => app.client.forget('notes/1')))).toBe(
      'CLIENT_DOCUMENT_OPEN',
    )
  })

  it.each(['none', 'open', 'closed'])('edits of a deleted document are refused (other tab: %s)', async (kind) => {
    const { tab, open, server } = await editedEarly()
    const elsewhere = server.client('ann')
    await elsewhere.delete('notes/1')
    await server.call('ann', 'PUT', 'docs/notes%2F1', { type: 'doc', value: {} })
    const doc = elsewhere.open('notes/1', schema)
    await doc.loaded
    doc.change(({ items }) => items.push('anew'))
    await doc.saved()
    const other = kind === 'none' ? undefined : await open('served')
    await other?.shows({ items: ['anew'] })
    if (kind === 'closed') await other?.close()
    tab.serve()
    await tab.shows({ ...synced, items: ['anew'], refused: 1 })
    expect(await tab.app.evaluate((app) => JSON.stringify(app.doc.refused.list))).toContain('early')
  })
})

describe('people', () => {
  it('a lost role refuses early edits, and the next visit takes none', async () => {
    const { tab, open, grant } = await editedEarly()
    await grant('ben', 'owner')
    await grant('ann', 'reader')
    tab.serve()
    await tab.shows({ role: 'reader', refused: 1 })
    await tab.close()
    const next = await open('missing')
    await next.shows({ role: 'reader' })
    expect(await next.app.evaluate((app) => app.failure(() => app.add('refused')))).toBe('CLIENT_READ_ONLY')
  })

  it.each(['this', 'another'])('edits stay with their author when another user signs in from %s tab', async (where) => {
    const { open, grant, line, atServer } = await usedDevice()
    await grant('ann', 'owner')
    await grant('ben', 'writer')
    const tab = await open('held', { who: 'ben' })
    await tab.add('by ann')
    if (where === 'another') {
      const other = await open('served', { who: 'ben' })
      await other.shows({ role: 'writer', connection: 'live' })
      await other.close()
      line.cut()
    }
    tab.serve()
    await tab.shows({ role: 'writer', items: ['stored'] })
    await tab.close()
    const bens = await open('missing')
    await bens.shows({ role: 'writer', items: ['stored'] })
    await bens.close()
    expect(await atServer()).toEqual(['stored'])
    line.restore()
    await (await open('served')).shows({ ...synced, items: ['stored', 'by ann'] })
  })

  it('edits wait while nobody is signed in', async () => {
    const { open } = await usedDevice()
    const tab = await open('held', { who: '' })
    await tab.add('early')
    tab.serve()
    await tab.shows({ lastError: 'CLIENT_UNAUTHENTICATED', pending: 1, durable: 0 })
    await tab.leave()
    await (await open('served')).shows({ ...synced, items: ['stored', 'early'] })
  })
})
