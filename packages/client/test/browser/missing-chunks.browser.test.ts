// Release test: takes several seconds in a browser.
/** A page whose bundler splits code, and which cannot load the chunks behind `import()`. */
import { expect, it } from 'vitest'
import { sdkPages, type Tab } from './pages.ts'

const { browser, line, newTab, started, stored } = sdkPages({ splitting: true })
const named = (name: string) => ({ nodeId: name, database: name, id: name })

/** Makes further chunks unavailable, as a deployment does. */
const removeChunks = ({ page }: Tab) => page.route('**/chunks/*', (route) => route.fulfill({ status: 404 }))

async function startedWithoutChunks(name: string): Promise<Tab> {
  const tab = await newTab()
  await removeChunks(tab)
  expect(await tab.start({ url: line().url, ...named(name) })).toBeUndefined()
  return tab
}

it('keeps offline edits for the next visit, and sends them when the network returns', async () => {
  line().cut()
  const first = await startedWithoutChunks('alone')
  await first.edit(['offline'])
  await first.durable()
  await first.leave()
  const next = await startedWithoutChunks('alone')
  expect(await next.state()).toMatchObject({ items: ['offline'], pending: 1, durable: true })
  line().restore()
  expect(await next.saved()).toBeUndefined()
  expect((await stored('alone')).items).toEqual(['offline'])
})

it('continues when the first tab closes', async () => {
  const first = await started(named('deployed'))
  const second = await started(named('deployed'))
  await removeChunks(second)
  await first.leave()
  await second.edit(['after'])
  await second.until(({ pending }) => pending === 0, 'the server')
  expect((await stored('deployed')).items).toEqual(['after'])
})

it('shares the storage with a newer tab', async () => {
  line().cut()
  const stale = await startedWithoutChunks('beside')
  await stale.edit(['stale'])
  const fresh = await started(named('beside'))
  await fresh.until(({ durable, items }) => durable && items.includes('stale'), 'the shared storage')
  await fresh.edit(['fresh'])
  line().restore()
  expect(await Promise.all([stale.saved(), fresh.saved()])).toEqual([undefined, undefined])
  expect((await stored('beside')).items).toEqual(['stale', 'fresh'])
})

it('fails instead of hiding the data of an earlier release', async () => {
  const code = 'CLIENT_OFFLINE'
  const options = { url: line().url, ...named(code) }
  const tab = await startedWithoutChunks(`${code}-source`)
  await tab.page.evaluate((name) => localStorage.setItem(`joinery-edits:${name}/["acme","${name}"]/1`, ''), code)
  expect(await tab.start(options)).toBe(code)
  await started(options)
  expect(await tab.start(options)).toBeUndefined()
})

it('stores the edits of a service worker, which cannot load the import', async () => {
  const options = { url: line().url, ...named('worker') }
  line().cut()
  const { page } = await newTab()
  await page.evaluate(() => {
    const request = indexedDB.open('worker')
    request.onupgradeneeded = () => {
      for (const name of ['mark', 'heads', 'values']) request.result.createObjectStore(name).put('', 'earlier')
    }
  })
  const starting = browser().context.waitForEvent('serviceworker')
  await page.evaluate(`navigator.serviceWorker.register('/page.js', { type: 'module' })`)
  const worker = await starting
  expect(await worker.evaluate(`sdk.start(${JSON.stringify(options)})`)).toBeUndefined()
  await worker.evaluate(`sdk.edit(['shared']), sdk.durable().then(sdk.close)`)
  expect(await (await started(options)).state()).toMatchObject({ items: ['shared'] })
})
