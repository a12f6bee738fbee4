/** A file goes only to the incarnation that it was added to, and only once its permissions are back. */
import { actorId, replicaId } from '@joinery/core'
import { expect, test } from 'vitest'
import { originOf } from '../../src/files/origin.ts'
import type { KeptFile } from '../../src/files/storage.ts'
import { startWorld } from './world.ts'

const codesOf = ({ files }: { files: { uploads: { list: readonly { error: unknown }[] } } }) =>
  files.uploads.list.map(({ error }) => (error as { problem?: { code: string } } | undefined)?.problem?.code)

test.each(['with', 'before'])('a file that is sent %s its new document never goes to a successor', async (when) => {
  const world = await startWorld()
  const ann = await world.device('ann')
  if (when === 'before') {
    await ann.files.add(await ann.open('x'), new Blob(['private']))
    await ann.files.saved()
    const doc = await ann.open('x')
    doc.change((root) => root.files.push({ hash: '', size: 0, type: '', name: '' }))
  } else await ann.attach('x', 'private')
  await ann.saved('x')
  await expect.poll(async () => (await ann.storage.list())[0]?.incarnation).toBe(await world.incarnation('x'))
  await ann.restart(async () => {
    await world.call('backend', 'DELETE', 'docs/x')
    await world.call('eve', 'PUT', 'docs/x', { type: 'doc', value: {} })
    await world.call('eve', 'PUT', 'docs/x/access/*', { role: 'writer' })
    await world.restore(await world.backup())
  })
  await ann.files.saved()
  expect([await world.get('eve', 'x', 'private'), ann.files.uploads.list]).toEqual([404, []])
})

test('a file that was added by id belongs to the incarnation that first accepted it', async () => {
  const world = await startWorld()
  const ann = await world.device('ann')
  await world.call('ann', 'PUT', 'docs/x', { type: 'doc', value: {} })
  const backup = await world.backup()
  await ann.files.add('x', new Blob(['scan']))
  await ann.files.saved()
  await ann.restart(() => world.restore(backup))
  await ann.files.saved()
  expect(await world.get('ann', 'x', 'scan')).toBe(200)
  await world.call('backend', 'DELETE', 'docs/x')
  await world.call('eve', 'PUT', 'docs/x', { type: 'doc', value: {} })
  await world.call('eve', 'PUT', 'docs/x/access/*', { role: 'writer' })
  await ann.restart(async () => world.restore(await world.backup()))
  await ann.files.saved()
  expect(await world.get('eve', 'x', 'scan')).toBe(404)
})

test.each(['sent', 'unsent'])(
  'after a restore, a file that is %s waits until its document is closed',
  async (state) => {
    const world = await startWorld()
    const ann = await world.device('ann')
    await ann.attach('x', 'public')
    await ann.saved('x')
    await world.call('ann', 'PUT', 'docs/x/access/user:eve', { role: 'reader' })
    const backup = await world.backup()
    await world.call('ann', 'DELETE', 'docs/x/access/user:eve')
    await ann.attach('x', 'first')
    await ann.saved('x')
    if (state === 'unsent') await ann.disconnect()
    await ann.attach('x', 'private')
    if (state === 'sent') await ann.saved('x')
    await ann.restart(() => world.restore(backup))
    await ann.connect()
    if (state === 'sent') {
      await expect.poll(() => codesOf(ann)).toEqual(['DOCUMENT_BEHIND', 'DOCUMENT_BEHIND'])
      await ann.files.saved()
      expect(await world.get('eve', 'x', 'private')).toBe(404)
      await ann.open('x')
    } else {
      // The outbox brings the document back by itself.
      for (let status = 404; status !== 403; status = await world.get('eve', 'x', 'private')) expect(status).toBe(404)
    }
    await expect.poll(() => world.get('ann', 'x', 'private')).toBe(200)
    expect(await world.get('eve', 'x', 'private')).toBe(403)
  },
)

test('a file comes back when its sender is let into the closed document again', async () => {
  const world = await startWorld()
  const [ann, ben] = [await world.device('ann'), await world.device('ben')]
  await ann.attach('x', 'first')
  await ann.saved('x')
  await world.call('ann', 'PUT', 'docs/x/access/user:ben', { role: 'writer' })
  const backup = await world.backup()
  await (await ben.open('x')).loaded
  await ben.attach('x', 'photo')
  await ben.saved('x')
  await world.call('ann', 'PUT', 'docs/x/access/user:cy', { role: 'reader' })
  await ann.attach('x', 'second')
  await ann.saved('x')
  await ben.disconnect()
  await ann.restart(() => world.restore(backup))
  await ann.open('x')
  await expect.poll(() => world.get('ben', 'x', 'first')).toBe(403)
  await ben.restart()
  await ben.connect()
  await expect.poll(() => codesOf(ben)).toEqual(['PERMISSION_DENIED'])
  await world.call('ann', 'PUT', 'docs/x/access/user:ben', { role: 'writer' })
  await expect.poll(() => world.get('ann', 'x', 'photo')).toBe(200)
})

test('of many actors, an upload names the latest runs of servers, and some of this device', () => {
  const actorsOf = (replica: string) =>
    Array.from({ length: 100 }, (_, run) => actorId(replicaId(replica), new Uint8Array(12).fill(run)))
  const [servers, own] = [actorsOf('server').sort(), actorsOf('phone')]
  const seen = Object.fromEntries([...servers, ...own, ...actorsOf('tablet')].map((actor) => [actor, 1]))
  const named = Object.keys(originOf({ incarnation: 'one', seen } as KeptFile, undefined, 'phone')?.seen ?? {})
  expect(named).toEqual(expect.arrayContaining(servers.slice(-24)))
  expect(own.some((actor) => named.includes(actor))).toBe(true)
  expect(named.length).toBeLessThan(40)
})

test.each([
  ['sent', []],
  ['unsent', ['GONE']],
])('a file that is %s does not wait for a lost document whose id was deleted since', async (state, codes) => {
  const world = await startWorld()
  const ann = await world.device('ann')
  const backup = await world.backup()
  await ann.attach('x', 'first')
  await ann.saved('x')
  if (state === 'unsent') {
    await ann.disconnect()
    await ann.attach('x', 'second')
  }
  await ann.restart(async () => {
    await world.restore(backup)
    await world.call('ann', 'PUT', 'docs/x', { type: 'doc', value: {} })
    await world.call('backend', 'DELETE', 'docs/x')
  })
  await ann.connect()
  if (state === 'sent') await ann.files.saved()
  await expect.poll(() => codesOf(ann)).toEqual(codes)
})
