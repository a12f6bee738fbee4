// Release test: opens many pages in a browser.
/** An application, mostly with edits that only `localStorage` has. */
import { expect, it } from 'vitest'
import { usedDevice } from './write-ahead-device.ts'
import { schema } from './write-ahead-schema.ts'

const synced = { connection: 'live', pending: 0, durable: 0, refused: 0, writtenAhead: 0 }

/** A device with a tab that has added `early`, and can neither store nor send it. */
async function editedEarly() {
  const device = await usedDevice()
  const tab = await device.open()
  await tab.stall()
  await tab.add('early')
  return { ...device, tab }
}

it('a tab leaves its edits to another one', async () => {
  const { tab, open, atServer } = await editedEarly()
  const other = await open()
  await other.add('other')
  await tab.leave()
  await other.shows({ ...synced, items: expect.arrayContaining(['early']) })
  expect((await atServer()).toSorted()).toEqual(['early', 'other', 'stored'])
})

it('edits stay with their author when another user signs in', async () => {
  const { tab, open, grant, atServer } = await editedEarly()
  await grant('ann', 'owner')
  await grant('ben', 'writer')
  await tab.leave()
  const bens = await open({ who: 'ben' })
  await bens.shows({ role: 'writer', connection: 'live', items: ['stored'] })
  await bens.close()
  expect(await atServer()).toEqual(['stored'])
  await (await open()).shows({ ...synced, items: ['stored', 'early'] })
})

it('works without Web Locks', async () => {
  expect(await (await usedDevice({ lacksLocks: true })).atServer()).toEqual(['stored'])
})

it('a list waits for the connection', async () => {
  const tab = await (await usedDevice()).open()
  const list = await tab.app.evaluateHandle((app) => app.list())
  await expect.poll(() => list.evaluate(({ isLive, items }) => isLive && items.length)).toBe(1)
})

it('a document can be forgotten right after it was opened and closed', async () => {
  const tab = await (await usedDevice()).open()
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
  const { open, line, database, atServer } = await usedDevice()
  const tab = await open()
  await tab.stall()
  line.cut()
  const items = ['first', 'second', 'third']
  const keys = new Set<string>()
  for (const item of items) {
    await tab.add(item)
    const found = await tab.app.evaluate(() => Object.keys(localStorage))
    for (const key of found) if (key.includes(`edits:${database}`)) keys.add(key)
  }
  await tab.app.evaluate((_, key) => localStorage.removeItem(key), [...keys][lost]!)
  // Otherwise the page writes the edit again when it is left.
  await tab.app.evaluate(() => void Object.assign(Storage.prototype, { setItem() {} }))
  await tab.leave()
  const next = await open()
  await next.add('later')
  await next.leave()
  line.restore()
  const expected = ['stored', ...items.slice(0, lost), 'later']
  await (await open()).shows({ items: expected, connection: 'live', pending: 0 })
  expect(await atServer()).toEqual(expected)
})

it('an edit after localStorage was cleared restores the name of its device', async () => {
  const tab = await (await usedDevice()).open()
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
    `joinery-6:${database}`,
  )
  await tab.leave()
  line.cut()
  const next = await open()
  await next.ready()
  for (const item of more) await next.add(item)
  const waiting = await next.app.evaluateHandle((app) => ({ state: app.doc.saved().then(() => app.state()) }))
  line.restore()
  const items = expect.arrayContaining(['stored', 'early', ...more])
  expect(await waiting.evaluate(({ state }) => state)).toMatchObject({ items, pending: 0 })
})

it.each(['none', 'open', 'closed'])('edits of a deleted document are refused (other tab: %s)', async (kind) => {
  const { tab, open, server, line } = await editedEarly()
  line.cut()
  const elsewhere = server.client('ann')
  await elsewhere.delete('notes/1')
  await server.call('ann', 'PUT', 'docs/notes%2F1', { type: 'doc', value: {} })
  const doc = elsewhere.open('notes/1', schema)
  await doc.loaded
  doc.change(({ items }) => items.push('anew'))
  await doc.saved()
  line.restore()
  const other = kind === 'none' ? undefined : await open()
  await other?.shows({ items: ['anew'] })
  if (kind === 'closed') await other?.close()
  await tab.resume()
  await tab.shows({ ...synced, items: ['anew'], refused: 1 })
  expect(await tab.app.evaluate((app) => JSON.stringify(app.doc.refused.list))).toContain('early')
})

it('a lost role refuses early edits, and the next visit takes none', async () => {
  const { tab, open, grant } = await editedEarly()
  await grant('ben', 'owner')
  await grant('ann', 'reader')
  await tab.resume()
  await tab.shows({ role: 'reader', refused: 1 })
  await tab.close()
  const next = await open()
  await next.shows({ role: 'reader' })
  expect(await next.app.evaluate((app) => app.failure(() => app.add('refused')))).toBe('CLIENT_READ_ONLY')
})

it('a migration follows the edits', async () => {
  const { open } = await usedDevice()
  const tab = await open({ migrates: true })
  await tab.add('early')
  const title = tab.app.evaluate(({ doc }) => doc.loaded.then(() => doc.toJSON()))
  expect(await title).toEqual({ title: 'Untitled', items: ['stored', 'early'] })
  await tab.shows({ ...synced, needsMigration: false })
})

it('edits wait while nobody is signed in', async () => {
  const { open } = await usedDevice()
  const tab = await open({ who: '', user: 'ann' })
  await tab.add('early')
  await tab.shows({ lastError: 'CLIENT_UNAUTHENTICATED', pending: 1, durable: 0 })
  await tab.leave()
  await (await open()).shows({ ...synced, items: ['stored', 'early'] })
})
