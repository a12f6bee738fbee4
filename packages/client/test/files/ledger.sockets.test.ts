/** The device's record of its files holds up when their storage is cleared or damaged. */
import { readdirSync, rmSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { temporaryDirectory } from '../../../../scripts/vitest/temporary-directory.ts'
import { FileLedger } from '../../src/files/ledger.ts'
import { memoryFileStorage } from '../../src/files/storage.ts'
import { fileFolder } from '../../src/node.ts'
import { inTabs } from './disk.ts'
import { hashOf, startWorld } from './world.ts'

const directory = temporaryDirectory()

function truncateAll(folder: string, name: string): void {
  for (const each of readdirSync(folder)) truncateSync(join(folder, each, name), 2)
}

test.each(['removed', 'damaged'])(
  'an unsent file whose storage is %s is refused, also after a restart',
  async (how) => {
    const folder = join(directory, how)
    const ann = await (await startWorld()).device('ann', fileFolder(folder))
    await ann.disconnect()
    await ann.attach('x', 'a scan')
    if (how === 'removed') rmSync(folder, { recursive: true })
    else truncateAll(folder, 'content')
    await ann.connect()
    await expect(ann.files.saved()).rejects.toThrow('no longer on this device')
    await ann.restart()
    await expect(ann.files.saved()).rejects.toThrow('no longer on this device')
    await ann.attach('x', 'a scan')
    await ann.files.saved()
  },
)

test('discarding a file spares the same content in another document', async () => {
  const world = await startWorld()
  const ann = await world.device('ann')
  await ann.attach('old', 'first')
  await ann.saved('old')
  await world.call('backend', 'DELETE', 'docs/old')
  const { hash } = await ann.files.add('old', new Blob(['a scan']))
  await expect(ann.files.saved()).rejects.toMatchObject({ code: 'CLIENT_REFUSED' })
  await ann.disconnect()
  for (const id of ['new', 'other']) await ann.attach(id, 'a scan')
  await ann.files.uploads.discard(hash)
  await ann.files.uploads.discard(hash, 'other')
  expect(ann.files.uploads.list).toMatchObject([{ document: 'new', state: 'waiting' }])
  await ann.connect()
  await ann.saved('new')
  expect(await world.get('ann', 'new', 'a scan')).toBe(200)
})

test('a damaged copy is downloaded again, and stays a file that this device has added', async () => {
  const folder = join(directory, 'cached')
  const ann = await (await startWorld()).device('ann', fileFolder(folder))
  const file = await ann.attach('x', 'a scan')
  await ann.saved('x')
  truncateAll(folder, 'content')
  expect(await (await ann.files.read('x', file)).text()).toBe('a scan')
  expect(await ann.storage.list()).toMatchObject([{ storeId: expect.any(String), incarnation: expect.any(String) }])
})

test('a damaged record is reported, and other files are sent', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const folder = join(directory, 'records')
  const ann = await (await startWorld()).device('ann', fileFolder(folder))
  await ann.attach('x', 'first')
  await ann.saved('x')
  await ann.restart(async () => truncateAll(folder, 'record'))
  await ann.attach('x', 'second')
  await ann.saved('x')
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('corrupt record'))
})

test('unsent files of another nodeId are reported once, and stay for that nodeId', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  const [world, folder] = [await startWorld(), join(directory, 'renamed')]
  const ann = await world.device('ann', fileFolder(folder))
  await ann.attach('x', 'sent')
  await ann.saved('x')
  await ann.disconnect()
  await ann.attach('x', 'unsent')
  await ann.restart(async () => {
    const bob = await world.device('bob', fileFolder(folder))
    await bob.attach('y', 'another')
    await bob.saved('y')
    await bob.storage.list()
    await bob.client.close()
  })
  await ann.connect()
  await ann.saved('x')
  expect(await world.get('ann', 'x', 'unsent')).toBe(200)
  expect(warn.mock.calls).toEqual([[expect.stringContaining(`${folder} has 1 unsent file of nodeId "ann"`)]])
})

test('adding a file writes it once and reads no other', async () => {
  const ann = await (await startWorld()).device('ann')
  await ann.disconnect()
  await ann.files.add('x', new Blob(['first']))
  const spies = (['list', 'content', 'put'] as const).map((name) => vi.spyOn(ann.storage, name))
  for (let i = 0; i < 20; i += 1) await ann.files.add('x', new Blob([`${i}`]))
  expect(spies.map(({ mock }) => mock.calls.length)).toEqual([0, 0, 20])
})

test('a tab tells a file that another one has discarded from one that has vanished', async () => {
  const storage = memoryFileStorage()
  const openTab = inTabs(storage)
  const [one, other] = [new FileLedger(openTab(), async () => {}), new FileLedger(openTab(), async () => {})]
  const unsent = (name: string) => {
    const file = { hash: hashOf(name), size: name.length, type: '', name }
    return { scope: '', document: 'x', hash: file.hash, file, usedMs: 0, upload: { addedMs: 0 } }
  }
  const [discarded, vanished] = [unsent('discarded'), unsent('vanished')]
  for (const each of [discarded, vanished]) await one.put(each, () => each)
  await other.remove(discarded)
  await storage.remove(vanished)
  one.refresh()
  expect(await one.list()).toEqual([vanished])
})
