// Integration test: many key exchanges.
/** A member shares private edits with a document that has the seed of a release before or after a migration. */
import { defineMigration, defineSchema, defineSeed, list, lww, struct, text } from '@joinery/core'
import { BareRemote } from '@joinery/sync/internal'
import { expect, it, onTestFinished, vi } from 'vitest'
import { documentEncryption } from '../../src/encrypted.ts'
import { problemsOf } from './carriers.ts'
import { type Device, expectState, ID, startDevice, startPeople, until } from './support.ts'

const before = defineSchema({ title: lww<string>(), todos: list(struct({ title: lww<string>() })) })
const after = defineSchema({ title: lww<string>(), tasks: list(struct({ name: text() })) })
defineMigration({ name: 'tasks', from: before, to: after }, (root, old) => {
  for (const { title } of old.todos) root.tasks.create({ name: title.value ?? '' })
})

const NAMES = ['Plan', 'Pack', 'Go']
const seeds = {
  old: defineSeed(before, ({ todos }) => NAMES.forEach((title) => void todos.create({ title }))),
  new: defineSeed(after, ({ tasks }) => NAMES.forEach((name) => void tasks.create({ name }))),
}
type Release = keyof typeof seeds

const edits = {
  old({ todos }) {
    todos.delete(1)
    todos.create({ title: 'Rest' })
  },
  new({ tasks }) {
    tasks.delete(1)
    tasks.create({ name: 'Rest' })
  },
}

const openWith = ({ client }: Device, seed) => client.open(ID, seed.schema, { seed })
const open = (device: Device, release: Release) => openWith(device, seeds[release])

/** Ann creates the document, and Ben begins it offline. He then shares his edits in the release `page`. */
async function share(stored: Release, edited: Release, page: Release) {
  const at = await startPeople()
  const [ann, ben] = await Promise.all([startDevice(at, 'ann'), startDevice(at, 'ben')])
  const anns = open(ann, stored)
  await anns.loaded
  anns.change(({ title }) => title.set('Trip'))
  await documentEncryption(anns).share('user:ben')
  await anns.close()
  await ben.disconnect()
  const offline = open(ben, edited)
  await offline.ready
  offline.change(edits[edited])
  await ben.restart()
  const doc = open(ben, page)
  await doc.ready
  await ben.connect()
  await expectState(doc, 'conflict')
  await documentEncryption(doc).accept({ privateEdits: 'share' })
  return { ann, ben, doc }
}

async function expectSaved(ann: Device, doc, names = ['Plan', 'Go', 'Rest']) {
  await doc.saved()
  const anns = open(ann, 'new')
  await anns.loaded
  for (const each of [doc, anns]) {
    await expect.poll(() => each.toJSON().tasks.map(({ name }) => name)).toContain('Rest')
    expect(each.toJSON()).toMatchObject({ title: 'Trip', tasks: names.map((name) => ({ name })) })
    expect(problemsOf(each)).toEqual([])
  }
}

it.each([
  ['old', 'new'],
  ['new', 'old'],
] as const)('repeats edits of the %s seed on the %s one', async (edited, stored) => {
  const { ann, doc } = await share(stored, edited, 'new')
  await expectSaved(ann, doc)
})

it('keeps the edits of an old page, and those that follow, until it is reloaded', async () => {
  const { ann, ben, doc } = await share('new', 'old', 'old')
  await until(() => doc.status.needsReload === true && doc.status.refused > 0)
  await expect(doc.saved()).rejects.toThrow('outdated')
  doc.change(({ todos }) => todos.delete(0))
  expect(doc.toJSON().todos).toMatchObject([{ title: 'Go' }, { title: 'Rest' }])
  await ben.restart()
  await expectSaved(ann, open(ben, 'new'), ['Go', 'Rest'])
})

it('keeps them while the document is closed', async () => {
  const { ann, ben, doc } = await share('new', 'old', 'old')
  await until(() => doc.status.refused > 0)
  // No status shows that the client has tried to deliver them.
  const refused = vi.spyOn(BareRemote.prototype, 'fail')
  onTestFinished(() => refused.mockRestore())
  await ben.restart()
  await until(() => refused.mock.calls.length > 0)
  await expectSaved(ann, open(ben, 'new'))
})

it('lets an old page discard its edits', async () => {
  const { doc } = await share('new', 'old', 'old')
  await until(() => doc.status.refused > 0)
  await doc.refused.discard()
  await expect.poll(() => doc.root.title.value).toBe('Trip')
  expect(doc.root.todos.length).toBe(0)
  await expect.poll(() => doc.status).toMatchObject({ pending: 0, refused: 0 })
})
