// Release test: opens many pages.
import { expect, test } from 'vitest'
import { sdkPages, type Tab } from './pages.ts'

const { started, line, newTab } = sdkPages()

const labels = Array.from({ length: 50 }, (_, i) => `last ${String(i).padStart(2, '0')}`)

/** Makes one edit after the other, the last of them in the turn in which the page is left. */
async function editAndLeave({ page }: Tab, how: 'reload' | 'navigate' | 'stay'): Promise<void> {
  const gone = how === 'stay' ? undefined : page.waitForEvent('framenavigated')
  const edited = page.evaluate(
    ([all, leave]) =>
      new Promise<void>((resolve) => {
        const { sdk } = globalThis as unknown as { sdk: { edit(some: readonly string[]): void } }
        const step = (i: number): void => {
          sdk.edit(all.slice(i, i + 1))
          if (i + 1 < all.length) setTimeout(step, 1, i + 1)
          else if (leave === 'reload') location.reload()
          else if (leave === 'navigate') location.href = 'about:blank'
          else resolve()
        }
        setTimeout(step, 0, 0)
        // Nobody answers for a page that has gone.
        if (leave !== 'stay') resolve()
      }),
    [labels, how] as const,
  )
  await edited
  await gone
  // Chromium may stand still for half a minute when a page is closed while it loads.
  await page.waitForLoadState('load')
}

async function itemsOf(tab: Tab): Promise<readonly string[]> {
  return (await tab.until(({ items }) => items.length === labels.length + 1, 'all edits')).items.toSorted()
}

test.each(['reload', 'navigate', 'close', 'kill'] as const)(
  'edits of the last moment are there after: %s',
  async (how) => {
    const options = { nodeId: how, database: how, id: how }
    line().cut()
    try {
      const tab = await started(options)
      await tab.edit(['first'])
      await tab.durable()
      await editAndLeave(tab, how === 'reload' || how === 'navigate' ? how : 'stay')
      if (how === 'kill') {
        const session = await tab.page.context().newCDPSession(tab.page)
        // As when the browser discards a tab: nothing in the page is told.
        await Promise.race([session.send('Page.crash').catch(() => {}), tab.page.waitForEvent('crash')])
      }
      await tab.leave()
      expect(await itemsOf(await started(options))).toEqual(['first', ...labels])
    } finally {
      line().restore()
    }
  },
)

test.each(['reload', 'close'] as const)('the same in a tab beside another one: %s', async (how) => {
  const options = { nodeId: `beside-${how}`, database: `beside-${how}`, id: `beside-${how}` }
  line().cut()
  try {
    const first = await started(options)
    first.edit(['first'])
    await first.durable()
    const tab = await started(options)
    // The storage stands still.
    await first.holdWrites()
    await editAndLeave(tab, how === 'reload' ? 'reload' : 'stay')
    await tab.leave()
    await first.leave()
    expect(await itemsOf(await started(options))).toEqual(['first', ...labels])
  } finally {
    line().restore()
  }
})

test('a tab that is loaded anew goes on beside another one', async () => {
  const options = { nodeId: 'anew', database: 'anew', id: 'anew' }
  const first = await started(options)
  first.edit(['first'])
  await first.durable()
  const tab = await started(options)
  await editAndLeave(tab, 'reload')
  await tab.leave()
  const next = await started(options)
  expect(await itemsOf(next)).toEqual(['first', ...labels])
  expect(await itemsOf(first)).toEqual(['first', ...labels])
  next.edit(['after'])
  expect(await next.saved()).toBeUndefined()
  await first.until(({ items, pending }) => items.includes('after') && pending === 0, 'the edit after')
  await next.leave()
  await first.leave()
})

test('nothing is left in localStorage of what is durable', async () => {
  const tab = await started({ nodeId: 'tidy', database: 'tidy', id: 'tidy' })
  tab.edit(labels)
  await tab.durable()
  expect(await tab.page.evaluate(() => Object.keys(localStorage).filter((key) => key.includes('tidy')))).toEqual([])
  await tab.leave()
  await newTab().then((other) => other.leave())
})

test('the page asks before it is left with an edit that did not fit in localStorage', async () => {
  const tab = await started({ nodeId: 'asks', database: 'asks', id: 'asks' })
  const asks = `!dispatchEvent(new Event('beforeunload', { cancelable: true }))`
  expect(await tab.page.evaluate(`sdk.edit(['kept']); ${asks}`)).toBe(false)
  await tab.page.evaluate(`Storage.prototype.setItem = () => { throw new Error('full') }; undefined`)
  expect(await tab.page.evaluate(`sdk.edit(['unkept']); ${asks}`)).toBe(true)
  await tab.durable()
  expect(await tab.page.evaluate(asks)).toBe(false)
})
