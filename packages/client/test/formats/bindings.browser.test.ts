// Release test: bundles three frameworks.
import { expect, onTestFinished, test } from 'vitest'
import { frameworks } from '../frameworks/compile.ts'
import { client } from '../live/support.ts'
import { startPageHost } from '../support/page-host.ts'
import { extend, fill, rename, schema } from './fixture.ts'
import { selectors } from './selectors.ts'

test('React, Vue and Svelte render remote edits of maps and linked data', async () => {
  const host = await startPageHost(new URL('page.ts', import.meta.url), { plugins: [frameworks('client')] })
  onTestFinished(() => host.remove())
  const doc = client(host.server.url, 'ann', { tenant: 'acme' }).open('site', schema)
  await doc.loaded
  const page = await host.browser.context.newPage()
  await page.goto(`${host.pages.url}#${host.server.url}`)
  for (const edit of [fill, extend(7), extend(8), rename('drain')]) {
    doc.change(edit)
    const text = selectors.map((selector) => JSON.stringify(selector(doc.root))).join('')
    await expect.poll(() => page.locator('section').allTextContents()).toEqual([text, text, text])
  }
})
