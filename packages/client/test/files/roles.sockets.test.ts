/** Files that were refused for lack of a role go on when the role is back. */
import { expect, onTestFinished, test } from 'vitest'
import { partsOf } from '../../src/client/parts.ts'
import { readWhenPermitted } from '../../src/files/roles.ts'
import { openFiles } from '../../src/files.ts'
import { startWorld } from './world.ts'

async function start() {
  const world = await startWorld()
  const [ann, ben] = [await world.device('ann'), await world.device('ben')]
  const first = await ann.attach('x', 'first')
  await ann.saved('x')
  const grant = (role: string) =>
    role === 'none'
      ? world.call('ann', 'DELETE', 'docs/x/access/user:ben')
      : world.call('ann', 'PUT', 'docs/x/access/user:ben', { role })
  await grant('writer')
  const doc = await ben.open('x')
  await doc.loaded
  async function attachAs(role: string): Promise<void> {
    await ben.disconnect()
    await ben.attach('x', 'photo')
    await grant(role)
    await ben.connect()
    await expect.poll(() => [doc.access.role, ben.files.uploads.list[0]?.state]).toEqual([role, 'refused'])
  }
  return { world, ben, doc, first, grant, attachAs }
}

test.each(['none', 'reader'])('a file that was refused with the role %s is sent by a writer', async (role) => {
  const { world, ben, doc, grant, attachAs } = await start()
  await attachAs(role)
  await grant('writer')
  await expect.poll(() => world.get('ann', 'x', 'photo')).toBe(200)
  // The upload can end before the document hears of the role, and `saved()` rejects until then.
  await expect.poll(() => doc.status).toMatchObject({ pending: 0, refused: 0 })
  await ben.saved('x')
})

test("a commenter's file is sent when a rule opens a field to commenters", async () => {
  const { world, ben, doc, grant } = await start()
  await grant('commenter')
  await expect.poll(() => doc.access.role).toBe('commenter')
  // Without a refused edit, the document stays live, and only its rights change.
  await ben.files.add(doc, new Blob(['photo']))
  await expect.poll(() => ben.files.uploads.list[0]?.state).toBe('refused')
  const rule = { documents: 'x', who: 'user:ben', role: 'commenter', fields: { comments: 'commenter' } }
  expect(await world.call('backend', 'PUT', 'access/rules', rule)).toMatchObject({ status: 200 })
  await expect.poll(() => world.get('ann', 'x', 'photo')).toBe(200)
})

test.each(['document', 'files'])('it is sent after a restart, with the %s opened last', async (last) => {
  const { world, ben, grant, attachAs } = await start()
  await attachAs('reader')
  await ben.restart(() => grant('writer'))
  if (last === 'files') await ben.files.close()
  await (await ben.open('x')).saved()
  openFiles(ben.client, { storage: ben.storage })
  await expect.poll(() => world.get('ann', 'x', 'photo')).toBe(200)
})

test('a denied read is repeated when the role is back', async () => {
  const { ben, doc, first, grant } = await start()
  await grant('none')
  await expect.poll(() => doc.access.role).toBe('none')
  const seen: unknown[] = []
  const gone = new AbortController()
  onTestFinished(() => gone.abort())
  const done = readWhenPermitted(partsOf(ben.client), {
    document: 'x',
    read: async () => void seen.push(await (await ben.files.read('x', first)).text()),
    onError: (error) => seen.push(error),
    signal: gone.signal,
  })
  await expect.poll(() => seen).toHaveLength(1)
  await grant('reader')
  await done
  expect(seen).toMatchObject([{ problem: { code: 'PERMISSION_DENIED' } }, 'first'])
})

test('discarding a saved file that was added again keeps its offline copy', async () => {
  const { ben, doc } = await start()
  const file = await ben.attach('x', 'photo')
  await ben.saved('x')
  const saved = await ben.storage.list()
  await ben.disconnect()
  await ben.files.add(doc, new Blob(['photo']))
  await ben.files.uploads.discard(file.hash, doc)
  expect(ben.files.uploads.list).toEqual([])
  expect(await ben.storage.list()).toMatchObject(saved.map(({ storeId, incarnation }) => ({ storeId, incarnation })))
  expect(await (await ben.files.read(doc, file)).text()).toBe('photo')
})
