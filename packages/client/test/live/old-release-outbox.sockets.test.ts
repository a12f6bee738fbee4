/** Edits that an earlier release has left in documents that nobody opens again. */
import { defineMigration, defineSchema, lww, text } from '@joinery/core'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { startServer } from '../../../server/test/live/harness.ts'
import { newOrigin, type Origin } from './origin.ts'
import { client } from './support.ts'

const before = defineSchema({ memo: lww<string>() })

function release(name: string, suffix = '') {
  const schema = defineSchema({ memo: text() })
  defineMigration({ name, from: before, to: schema }, (root, old) => root.memo.insert(0, old.memo.value + suffix))
  return schema
}

const after = release('memo-text')
const twins = [release('memo-twin'), release('memo-twin', '!')]

let url: string
let origin: Origin

beforeEach(async () => {
  url = `http://127.0.0.1:${(await startServer()).server.port}`
  origin = newOrigin(url)
  onTestFinished(origin.close)
})

/** Returns the migrated document of another user. */
async function leaveEdit(schema) {
  for (const [memo, at] of [
    ['one', url],
    ['one two', closedUrl],
  ]) {
    const tab = origin.openTab({ url: at })
    const doc = tab.open('memo', before)
    await doc.ready
    doc.change((root) => root.memo.set(memo))
    if (at === url) await doc.saved()
    await tab.close()
  }
  const current = client(url, 'ben').open('memo', schema)
  await current.loaded
  return current
}

it('are converted with the schema whose migration the document has', async () => {
  const current = await leaveEdit(after)
  const tab = origin.openTab()
  await expect.poll(() => `${current.root.memo}`).toBe('one two')
  await expect.poll(() => tab.status).toMatchObject({ counted: true, pending: 0, refused: 0 })
  expect(await tab.unsent()).toEqual([])
})

it('are converted with the schema of a handle that was closed at once', async () => {
  const current = await leaveEdit(twins[0])
  await origin.openTab().open('memo', twins[0]).close()
  await expect.poll(() => `${current.root.memo}`).toBe('one two')
})

it('are counted and listed if the schema is not certain', async () => {
  await leaveEdit(twins[0])
  const tab = origin.openTab()
  await expect.poll(() => tab.status).toMatchObject({ counted: true, pending: 0, refused: 1 })
  expect(await tab.unsent()).toEqual(['memo'])
})
