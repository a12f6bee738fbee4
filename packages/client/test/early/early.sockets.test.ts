/** `receiveEarly` with a server whose commits are held back and fail. */
import { expect, test } from 'vitest'
import { HeldStore } from '../../../server/test/early-relay/held-store.ts'
import { startTeam } from '../../../server/test/live/team.ts'
import { type EarlyOptions, receiveEarly } from '../../src/early.ts'
import { openNotes, schema, shows, type } from './notes.ts'

async function start(options?: EarlyOptions) {
  const disk = new HeldStore()
  const at = await startTeam({ store: disk.store, sessionLimits: { retryAfterMs: 20 } })
  const clients = [at.client('ann'), at.client('ben')] as const
  const [ann, ben] = await openNotes(clients, options)
  const stored = async () => (await at.call('backend', 'GET', 'docs/note')).json.value.body
  return { at, disk, clients, ann, ben, stored }
}

test('edits build on each other before any is stored, and each is reported once with its author', async () => {
  const { at, disk, ann, ben, stored } = await start()
  const eve = at.client('eve').open('note', schema)
  await eve.loaded
  const authors: unknown[] = []
  ben.subscribe(({ origin, change }) => origin !== 'local' && authors.push(change?.who))
  disk.hold()
  type(eve, 'e')
  await shows(ben, '..e')
  type(ben, 'b')
  await shows(ann, '..eb')
  expect([ann.status.pending, ben.status.pending, eve.status.pending]).toEqual([0, 1, 1])
  disk.release()
  await ben.saved()
  await shows(eve, '..eb')
  expect([await stored(), authors]).toEqual(['..eb', ['user:eve']])
})

test.each([
  { author: 'stays', waitMsMax: 30_000, body: '..ab' },
  { author: 'leaves', waitMsMax: 50, body: '..b' },
])('an edit behind a failed commit is saved if the first author $author', async ({ author, waitMsMax, body }) => {
  const { disk, clients, ann, ben, stored } = await start({ waitMsMax })
  disk.hold()
  type(ann, 'a')
  await shows(ben, '..a')
  type(ben, 'b')
  await shows(ann, '..ab')
  if (author === 'leaves') await clients[0].close()
  disk.release(new Error('disk full'))
  await ben.saved()
  expect([await stored(), ben.toJSON().body, ben.refused.list]).toEqual([body, body, []])
})

test('it must be called before documents are opened', async () => {
  const { clients } = await start()
  expect(() => receiveEarly(clients[0])).toThrow(expect.objectContaining({ code: 'CLIENT_ARGUMENT' }))
})
