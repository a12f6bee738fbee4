/** Edits of one tab that depend on changes which the log does not have yet. All must reach the server. */
import { defineSchema, defineSeed, orSet } from '@joinery/core'
import type { Store } from '@joinery/sync'
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest'
import { startServer } from '../../../server/test/live/harness.ts'
import { partsOf } from '../../src/client/parts.ts'
import type { Client, OpenDoc } from '../../src/index.ts'
import { LocalStorage } from '../support/local-storage.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { newOrigin, type Origin, type TabOptions } from './origin.ts'
import { client, until } from './support.ts'

const schema = defineSchema({ tags: orSet<string>() })
const seed = defineSeed(schema, ({ tags }) => tags.add('seed'))

interface Tab {
  readonly tab: Client
  readonly doc: OpenDoc<typeof schema.fields>
}

let origin: Origin
let port: number
let line: CuttableLine
/** Another device. */
let ben: Tab

beforeEach(async () => {
  vi.stubGlobal('localStorage', new LocalStorage())
  const { server } = await startServer()
  port = server.port
  line = await startProxy(port)
  origin = newOrigin(line.url)
  const tab = client(server.url, 'ben')
  ben = { tab, doc: tab.open('doc', schema) }
  await ben.doc.loaded
})

afterEach(async () => {
  await origin.close()
  await line.close()
  vi.unstubAllGlobals()
})

async function openTab(options: TabOptions = {}, isSeeded = false): Promise<Tab> {
  const tab = origin.openTab({ writesAhead: true, ...options })
  const doc = tab.open('doc', schema, isSeeded ? { seed } : {})
  await doc.ready
  return { tab, doc }
}

/** A tab whose writes can be stopped: when it closes then, it leaves its edits behind like a page that crashes. */
async function openEndingTab(isSeeded = false): Promise<Tab & { stopWrites(): void }> {
  let isStopped = false
  const openStore = async (): Promise<Store> => {
    const store = origin.store()
    const { commit } = store
    const stoppable: Store['commit'] = (...args) =>
      isStopped ? Promise.reject(new Error('stopped')) : commit.apply(store, args)
    return Object.assign(store, { commit: stoppable })
  }
  const stopWrites = (): void => {
    isStopped = true
  }
  return { ...(await openTab({ openStore }, isSeeded)), stopWrites }
}

const add = ({ doc }: Tab, tag: string): unknown => doc.change(({ tags }) => tags.add(tag))
const shows = ({ doc }: Tab, tag: string): Promise<unknown> => until(() => doc.root.tags.has(tag), tag)

async function expectEverywhere(tabs: readonly Tab[], expected: readonly string[]): Promise<void> {
  for (const { doc } of [ben, ...tabs]) {
    await expect.poll(() => doc.toJSON().tags?.toSorted()).toEqual(expected.toSorted())
    await doc.saved()
    expect(doc.refused.list).toEqual([])
  }
  await expect.poll(() => Object.keys(localStorage)).toEqual([])
}

it('sends an edit of a closed tab that depends on an edit of an open tab', async () => {
  const [one, two, three] = [await openEndingTab(), await openTab(), await openTab()]
  add(one, 'first')
  await one.doc.saved()
  await shows(three, 'first')
  one.stopWrites()
  add(three, 'open')
  await shows(one, 'open')
  add(one, 'closed')
  await one.tab.close()
  await expectEverywhere([two, three], ['first', 'open', 'closed'])
})

it('sends an edit of a closed tab that depends on an unwritten update, and does not use its dots again', async () => {
  const before = await openEndingTab()
  add(before, 'first')
  await before.doc.saved()
  await before.doc.durable()
  before.stopWrites()
  await shows(ben, 'first')
  add(ben, 'update')
  await shows(before, 'update')
  add(before, 'closed')
  await before.tab.close()
  line.cut()
  const after = await openTab()
  add(after, 'offline')
  await after.doc.durable()
  line.restore()
  await expectEverywhere([after], ['first', 'update', 'closed', 'offline'])
})

it('makes `saved()` wait for an edit of a closed tab that has just been found', async () => {
  const before = await openEndingTab()
  add(before, 'first')
  await before.doc.saved()
  const ownLine = await startProxy(port)
  onTestFinished(() => ownLine.close())
  ownLine.cut()
  const other = await openTab({ url: ownLine.url })
  await before.doc.durable()
  before.stopWrites()
  add(ben, 'update')
  await shows(before, 'update')
  add(before, 'closed')
  const writeAhead = partsOf(other.tab).context.writeAhead!
  const { leftBehind } = writeAhead
  let latest: Promise<boolean> | undefined
  vi.spyOn(writeAhead, 'leftBehind').mockImplementation((...args) => {
    latest = other.doc.saved().then(() => other.doc.root.tags.has('closed'))
    return leftBehind(...args)
  })
  const merged = new Promise((resolve) => other.doc.subscribe(({ origin }) => origin === 'reset' && resolve(origin)))
  await before.tab.close()
  await merged
  // The last call so far was that of the merge.
  const saved = latest
  await other.doc.durable()
  ownLine.restore()
  expect(await saved).toBe(true)
})

it('sends the seed with the first edit, which a closed tab left behind', async () => {
  line.cut()
  const [one, two] = [await openEndingTab(true), await openTab({}, true)]
  one.stopWrites()
  add(one, 'closed')
  await one.tab.close()
  await shows(two, 'closed')
  expect(two.doc.status.pending).toBe(1)
  line.restore()
  await expectEverywhere([two], ['seed', 'closed'])
})

it('loses nothing when a tab misses the announcements of the others', async () => {
  const [one, two] = [await openTab(), await openTab({ misses: () => true })]
  line.cut()
  add(one, 'first')
  await one.doc.durable()
  add(two, 'second')
  await Promise.all([shows(one, 'second'), shows(two, 'first')])
  line.restore()
  await expectEverywhere([one, two], ['first', 'second'])
})

it('sends the edit of another tab before what a listener changes in response', async () => {
  const [one, two] = [await openTab(), await openTab()]
  add(one, 'first')
  await shows(two, 'first')
  one.doc.subscribe(() => {
    if (one.doc.root.tags.has('question') && !one.doc.root.tags.has('answer')) add(one, 'answer')
  })
  add(two, 'question')
  await expectEverywhere([one, two], ['first', 'question', 'answer'])
})
