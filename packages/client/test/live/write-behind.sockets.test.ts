// Release test: starts a server for each case.
/** What a page commits when, and what the next page finds. No delay passes unless a test shortens it. */
import { Doc, openSnapshot } from '@joinery/core'
import { toBase64 } from '@joinery/core/base64'
import { newActor } from '@joinery/core/system'
import { afterEach, expect, it, vi } from 'vitest'
import { startServer } from '../../../server/test/live/harness.ts'
import { partsOf } from '../../src/client/parts.ts'
import { presentOrigin } from '../../src/files/origin.ts'
import { leftName } from '../../src/local/records.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { Computer, type ListDoc, type Page, schema } from './computer.ts'
import { client, until } from './support.ts'

let line: CuttableLine
let computer: Computer
let ben: ListDoc

afterEach(async () => {
  computer.crash()
  vi.useRealTimers()
  await line.close()
  vi.unstubAllGlobals()
})

const push = (doc: ListDoc, item: string) => doc.change(({ items }) => items.push(item))
const itemsOf = (doc: ListDoc) => [...doc.root.items].filter((item) => item !== '')
const shows = (doc: ListDoc, item: string) => until(() => itemsOf(doc).includes(item), item)
const record = () => computer.record()
const isInBurst = async () => (await record()).epoch.includes('/')

async function pass(from: ListDoc, to: ListDoc, item: string): Promise<void> {
  push(from, item)
  await shows(to, item)
}

async function start(markDelayMs = 600_000): Promise<Page> {
  const { server } = await startServer()
  line = await startProxy(server.port)
  computer = new Computer(line.url, 'doc', markDelayMs)
  ben = client(server.url, 'ben').open('doc', schema)
  await ben.loaded
  push(ben, '')
  await ben.saved()
  const page = await computer.open()
  await until(() => page.doc.status.connection === 'live')
  await page.doc.durable()
  computer.commits = 0
  return page
}

async function startBurst(markDelayMs?: number): Promise<Page> {
  const page = await start(markDelayMs)
  while (!(await isInBurst())) {
    push(ben, '')
    await until(() => page.doc.root.items.length === ben.root.items.length)
  }
  computer.commits = 0
  return page
}

async function reopenOffline(): Promise<ListDoc> {
  line.cut()
  return (await computer.open()).doc
}

it.each(['durable', 'saved', 'close'] as const)('commits a burst once, on %s(), and keeps the actor', async (call) => {
  const { doc } = await startBurst()
  const { actor } = await record()
  await pass(doc, ben, 'a')
  await pass(ben, doc, 'b')
  await pass(doc, ben, 'c')
  expect([computer.commits, doc.status.durable]).toEqual([0, 2])
  await doc[call]()
  expect([computer.commits, Object.keys(computer.localStorage)]).toEqual([1, []])
  computer.cutPower()
  const next = await reopenOffline()
  await next.durable()
  expect([itemsOf(next), (await record()).actor]).toEqual([['a', 'b', 'c'], actor])
})

it('commits and ends a burst after markDelayMs', async () => {
  const { doc } = await startBurst(100)
  await pass(doc, ben, 'a')
  await pass(ben, doc, 'b')
  await until(async () => !(await isInBurst()))
  computer.cutPower()
  expect(itemsOf(await reopenOffline())).toEqual(['a', 'b'])
})

it('shows uncommitted updates offline after the page was left', async () => {
  const { doc } = await startBurst()
  await pass(ben, doc, 'a')
  await pass(ben, doc, 'b')
  expect(computer.commits).toBe(0)
  computer.leave()
  expect(itemsOf(await reopenOffline())).toEqual(['a', 'b'])
})

it.each([
  ['in a burst', startBurst, []],
  ['in a burst, before another edit', startBurst, ['c']],
  ['during a commit', start, ['c']],
])('keeps edits and updates when localStorage is cleared %s, and the page is left', async (_, begin, later) => {
  const { doc } = await begin()
  computer.onWrite = () => new Promise(() => {})
  await pass(ben, doc, 'a')
  push(doc, 'b')
  for (const key of Object.keys(computer.localStorage)) computer.localStorage.removeItem(key)
  for (const item of later) push(doc, item)
  computer.leave()
  computer.onWrite = () => {}
  expect(itemsOf(await reopenOffline())).toEqual(['a', 'b', ...later])
})

it('shows an edit offline that depends on an uncommitted update, after a crash in the same turn', async () => {
  const { doc } = await startBurst()
  await pass(ben, doc, 'a')
  push(doc, 'b')
  computer.crash()
  expect(itemsOf(await reopenOffline())).toEqual(['a', 'b'])
  line.restore()
  await shows(ben, 'b')
})

it('shows the edit of a listener offline, with the update that it reacted to', async () => {
  const { doc } = await startBurst()
  doc.subscribe(() => itemsOf(doc).length === 1 && push(doc, 'b'))
  push(ben, 'a')
  await shows(ben, 'b')
  computer.crash()
  expect(itemsOf(await reopenOffline())).toEqual(['a', 'b'])
})

it('gets edits back from the server after a power cut, and does not use their dots again', async () => {
  const { doc } = await startBurst()
  await pass(doc, ben, 'sent')
  computer.cutPower()
  const next = await reopenOffline()
  push(next, 'offline')
  expect(itemsOf(next)).toEqual(['offline'])
  line.restore()
  await next.saved()
  await Promise.all([shows(next, 'sent'), shows(ben, 'offline')])
})

it.each<[string, (doc: ListDoc) => unknown]>([
  ['localStorage is full', () => Object.assign(computer, { isLocalStorageFull: true })],
  ['the page is offline', (doc) => Promise.all([line.cut(), until(() => doc.status.connection !== 'live')])],
])('commits each edit at once when %s', async (_, happen) => {
  const { doc } = await startBurst()
  await happen(doc)
  for (const item of 'abcde') {
    push(doc, item)
    await until(() => doc.status.durable === 0)
  }
  expect(computer.commits).toBe(5)
})

it('shows the uncommitted edits of a burst in a tab that is opened offline', async () => {
  const { doc } = await startBurst()
  line.silence()
  push(doc, 'a')
  await shows((await computer.open()).doc, 'a')
})

it('keeps one actor over many visits, whether or not they end during a burst', async () => {
  const visits = process.env.JOINERY_SOAK ? 10_000 : 12
  let { doc } = await start()
  for (let visit = 0; visit < visits; visit += 1) {
    await until(() => doc.status.connection === 'live')
    // Some visits last long enough for the log to be compacted.
    if (visit % 10 === 9) await doc.saved().then(() => doc.durable())
    while (visit % 4 === 0 && !(await isInBurst())) {
      push(doc, '')
      await until(() => doc.status.pending === 0)
    }
    doc.change(({ items }) => items.delete(0, items.length))
    push(doc, `${visit}`)
    computer.leave()
    doc = (await computer.open()).doc
    expect(itemsOf(doc)).toEqual([`${visit}`])
  }
  await shows(ben, `${visits - 1}`)
  expect(openSnapshot(ben.snapshot()).version.size).toBe(2)
})

it('stores the acknowledgements of a burst in the same round as its edits', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  const { doc } = await startBurst(1_000)
  await vi.advanceTimersByTimeAsync(1_500)
  push(doc, 'a')
  await until(() => doc.status.pending === 0)
  await vi.advanceTimersByTimeAsync(500)
  await until(async () => (await record()).stored > 0)
})

it('commits a large update at once', async () => {
  const { doc } = await startBurst()
  await pass(ben, doc, 'x'.repeat(40_000))
  await expect.poll(() => computer.commits).toBe(1)
})

it('sends the edit of a burst from a tab that was opened just before a crash', async () => {
  const first = await startBurst()
  line.silence()
  push(first.doc, 'a')
  let failures = 0
  computer.onWrite = () => {
    failures += 1
    throw new Error('disk full')
  }
  const opening = computer.open()
  await until(() => failures > 3)
  first.crash()
  computer.onWrite = () => {}
  line.cut()
  line.restore()
  await opening
  await shows(ben, 'a')
})

it('keeps an edit of a closed tab whose dependency is delayed on a connection that seems live', async () => {
  const { doc } = await start()
  line.silence()
  push(ben, 'a')
  await ben.saved()
  const closed = Doc.load(ben.snapshot(), { schema, actor: newActor('anna') })
  await computer.disk.setValue(leftName('acme', 'doc'), toBase64(closed.change(({ items }) => items.push('b'))!))
  const other = await computer.open()
  other.crash()
  await until(() => doc.status.connection !== 'live')
  await doc.durable()
  expect(doc.refused.list).toEqual([])
  line.cut()
  line.restore()
  await shows(ben, 'b')
})

it('names uncommitted updates in the origin of a file', async () => {
  const page = await startBurst()
  await pass(ben, page.doc, 'a')
  const origin = await presentOrigin(partsOf(page.client), 'doc')
  await page.doc.durable()
  await page.doc.close()
  expect(origin).toEqual(await presentOrigin(partsOf(page.client), 'doc'))
})

it.each(['0,?', '0,AAAA', ''])('ignores %j in place of updates', async (text) => {
  const { doc } = await startBurst()
  await pass(ben, doc, 'a')
  computer.leave()
  for (const key of Object.keys(computer.localStorage)) computer.localStorage.setItem(key, text)
  await shows((await computer.open()).doc, 'a')
  await expect.poll(() => Object.keys(computer.localStorage).filter((key) => key.includes('updates'))).toEqual([])
})
