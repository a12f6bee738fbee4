import { defineSchema, text } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { JSDOM } from 'jsdom'
import { createElement } from 'react'
import { renderToString } from 'react-dom/server'
import { expect, onTestFinished, test, vi } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { startPeople } from '../../../server/test/live/people.ts'
import type { Client } from '../../src/index.ts'
import { type PreloadedDocument, preloadDocument } from '../../src/preload.ts'
import { usePreloadedDoc } from '../../src/react/use-preloaded-doc.ts'
import { JoineryProvider, useValue } from '../../src/react.ts'
import { grantRole } from '../../src/sharing.ts'

const schema = defineSchema({ title: text() })

/** Starts with a device that has stored "one", and a preloaded document with "one two". */
async function start() {
  const at = await startPeople()
  const ann = at.client('ann')
  const doc = ann.open('plan', schema)
  await doc.loaded
  const append = (words: string): Promise<void> => {
    doc.change(({ title }) => title.insert(title.length, words))
    return doc.saved()
  }
  await append('one')
  await at.call('ann', 'PUT', 'docs/plan/access/user:ben', { role: 'writer' })
  const medium = memoryMedium()
  const earlier = at.client('ben', { storage: memoryStore({ medium }) })
  await earlier.open('plan', schema).loaded
  await earlier.close()
  await append(' two')
  const preload = (id: string, auth = 'ben') => preloadDocument(id, { url: at.url, tenant: 'acme', auth })
  return { at, ann, append, preload, storage: memoryStore({ medium }), plan: await preload('plan') }
}

function Title({ preloaded, rendered }: { preloaded: PreloadedDocument; rendered: string[] }) {
  const doc = usePreloadedDoc(preloaded, schema)
  const shown = `${useValue(doc, ({ title }) => `${title}`)}${doc.isReady ? '' : ' (read-only)'}`
  if (rendered.at(-1) !== shown) rendered.push(shown)
  return createElement('h1', null, shown)
}

/** Renders on the server and hydrates. Returns the HTML, and each different result of a render. */
async function visit(preloaded: PreloadedDocument, client: Client) {
  const rendered: string[] = []
  const page = createElement(JoineryProvider, { client }, createElement(Title, { preloaded, rendered }))
  const html = renderToString(page)
  const { window } = new JSDOM(`<main>${html}</main>`)
  vi.stubGlobal('window', window)
  vi.stubGlobal('document', window.document)
  vi.stubGlobal('navigator', window.navigator)
  const { hydrateRoot } = await import('react-dom/client')
  const mismatches: unknown[] = []
  const main = window.document.querySelector('main') as Element
  const root = hydrateRoot(main, page, { onRecoverableError: (error) => mismatches.push(error) })
  onTestFinished(async () => {
    root.unmount()
    // React reads `window` in a task that follows the unmount.
    await new Promise((resolve) => setImmediate(resolve))
    vi.unstubAllGlobals()
    expect(mismatches).toEqual([])
  })
  return { html, rendered }
}

test('the page shows neither an empty nor an older copy before it is live', async () => {
  const { at, append, storage, plan } = await start()
  let signIn = (_: string): void => {}
  const key = new Promise<string>((resolve) => {
    signIn = resolve
  })
  const client = at.client('ben', { storage, user: 'ben', auth: () => key })
  const stored = client.open('plan', schema)
  await stored.ready
  const { html, rendered } = await visit(plan, client)
  expect(html).toBe('<h1>one two (read-only)</h1>')
  signIn('ben')
  await expect.poll(() => rendered.at(-1)).toBe('one two')
  await append(' three')
  await expect.poll(() => rendered).toEqual(['one two (read-only)', 'one two', 'one two three'])
})

test('offline, the stored copy can be edited', async () => {
  const { at, storage, plan } = await start()
  const { rendered } = await visit(plan, at.client('ben', { storage, url: closedUrl }))
  await expect.poll(() => rendered).toEqual(['one two (read-only)', 'one'])
})

test('a missing document has no snapshot, and a private one is refused', async () => {
  const { at, ann, preload } = await start()
  const missing = await preload('missing')
  expect(missing).toEqual({ id: 'missing' })
  const { rendered } = await visit(missing, at.client('ben'))
  await expect.poll(() => rendered).toEqual([' (read-only)', ''])
  await grantRole(ann, 'plan', 'user:ben', 'reader')
  await expect(preload('plan', 'eve')).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
})
