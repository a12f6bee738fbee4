/** A client of the last release without format 2 meets a document that has been upgraded. */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { enableFormat2, upgradeFormat } from '@joinery/core/format-2'
import { expect, onTestFinished, test } from 'vitest'
import { serveHere } from '../../packages/cli/test/start-here.ts'
import { root } from '../package/packages.mjs'
import { temporaryDirectory } from '../vitest/temporary-directory.ts'
import { releasedCheckout } from './released-checkout.ts'

const released = await releasedCheckout('e16ee86a')
const devices = temporaryDirectory()
enableFormat2()

async function open(build: string, url: string, nodeId: string) {
  const load = (name: string, module: string) =>
    import(pathToFileURL(join(build, 'packages', name, `src/${module}.ts`)).href)
  const { defineSchema, text }: typeof import('@joinery/core') = await load('core', 'index')
  const { createClient }: typeof import('@joinery/client') = await load('client', 'index')
  const { openSocket }: typeof import('@joinery/client/node') = await load('client', 'node')
  const { sqliteStore }: typeof import('@joinery/storage/sqlite') = await load('storage', 'sqlite')
  const storage = sqliteStore({ path: join(devices, `${nodeId}.sqlite`) })
  const client = createClient({ url, tenant: 'acme', nodeId, openSocket, storage })
  onTestFinished(() => client.close())
  const doc = client.open('plan', defineSchema({ notes: text() }))
  await doc.ready
  return { doc, close: () => client.close(), write: (word: string) => doc.change(({ notes }) => notes.append(word)) }
}

test('a released client names format 2, and keeps its edits until the application is updated', async () => {
  const { url } = await serveHere(['--store', 'memory:'])
  let old = await open(released, url, 'phone')
  old.write('one ')
  await old.doc.saved()
  const { doc } = await open(root, url, 'laptop')
  await doc.loaded
  upgradeFormat(doc)
  doc.change(({ notes }) => notes.set('1 '))
  await doc.saved()

  for (const word of ['two ', 'three']) {
    await expect.poll(() => old.doc.status.lastError?.message).toMatch('unknown format 2')
    old.write(word)
    expect(old.doc.status.pending).toBeGreaterThan(0)
    await old.close()
    old = await open(released, url, 'phone')
  }
  expect(old.doc.toJSON().notes).toBe('one two three')
  await old.close()

  const updated = await open(root, url, 'phone')
  for (const each of [doc, updated.doc]) await expect.poll(() => each.toJSON().notes).toBe('1 two three')
  expect(updated.doc.refused.list).toEqual([])
})
