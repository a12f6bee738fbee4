// Release test: waits for the time limits of a browser that does not answer.
/** A browser that does not answer: the page works all the same, and what was made meanwhile is kept once it does. */
import { afterEach, expect, it } from 'vitest'
import { sdkPages, type Tab } from './pages.ts'

const { line, newTab, started } = sdkPages()

afterEach(() => line().restore())

/** Keeps a part of the browser from answering until the page says `answer()`. */
async function silence({ page }: Tab, part: 'open' | 'get' | 'locks'): Promise<void> {
  await page.evaluate((what) => {
    const [target, method] = {
      open: [IDBFactory.prototype, 'open'],
      get: [IDBObjectStore.prototype, 'get'],
      locks: [LockManager.prototype, 'request'],
    }[what] as [Record<string, unknown>, string]
    const before = target[method]
    target[method] = () => (what === 'locks' ? new Promise(() => {}) : new EventTarget())
    Object.assign(globalThis, {
      answer: () => {
        target[method] = before
      },
    })
  }, part)
}

/** Stops the scripts of a tab in the debugger, and returns the function that lets them continue. */
async function pause({ page }: Tab): Promise<() => Promise<void>> {
  const session = await page.context().newCDPSession(page)
  await session.send('Debugger.enable')
  const paused = new Promise((resolve) => session.once('Debugger.paused', resolve))
  const evaluated = session.send('Runtime.evaluate', { expression: 'debugger' })
  await paused
  return async () => {
    await session.send('Debugger.resume')
    await evaluated
  }
}

it.each(['open', 'get'] as const)('works in memory while IndexedDB does not answer: %s', async (part) => {
  const options = { url: line().url, nodeId: part, database: part, id: part }
  const before = await started(options)
  before.edit(['kept before'])
  await before.saved()
  await before.leave()
  for (const isOffline of [false, true]) {
    if (isOffline) line().cut()
    const tab = await newTab()
    await silence(tab, part)
    expect(await tab.start({ ...options, answerMsMax: 1_000 })).toBeUndefined()
    expect(await tab.state()).toMatchObject({ durable: false, warning: expect.stringContaining('in memory only') })
    const label = isOffline ? 'made offline' : 'made online'
    tab.edit([label])
    await tab.page.evaluate(() => (globalThis as unknown as { answer(): void }).answer())
    await tab.until(({ durable, items }) => durable && items.includes('kept before') && items.includes(label), 'kept')
    await tab.until(({ undurable }) => undurable === 0, 'durable')
    await tab.leave()
  }
  const after = await started(options)
  expect((await after.state()).items.toSorted()).toEqual(['kept before', 'made offline', 'made online'])
  line().restore()
  expect(await after.saved()).toBeUndefined()
  await after.leave()
})

it('works in memory while no lock is granted', async () => {
  const tab = await newTab()
  await silence(tab, 'locks')
  const options = { url: line().url, nodeId: 'locks', database: 'locks', id: 'locks', answerMsMax: 1_000 }
  expect(await tab.start(options)).toBeUndefined()
  tab.edit(['made'])
  expect(await tab.saved()).toBeUndefined()
  await tab.leave()
})

it('works while another tab stands still', async () => {
  const options = { url: line().url, nodeId: 'still', database: 'still', id: 'still' }
  const first = await started(options)
  first.edit(['kept before'])
  await first.durable()
  const tab = await newTab()
  const resume = await pause(first)
  expect(await tab.start({ ...options, answerMsMax: 1_000 })).toBeUndefined()
  tab.edit(['made'])
  await resume()
  await first.leave()
  const after = await tab.until(({ durable, items }) => durable && items.length === 2, 'both edits')
  expect(after.items.toSorted()).toEqual(['kept before', 'made'])
  await tab.leave()
})
