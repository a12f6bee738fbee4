/** A device that has less room than `keptBytesMax`. */
import { StoreError } from '@joinery/sync'
import { expect, test } from 'vitest'
import { FileLedger } from '../../src/files/ledger.ts'
import { type FileStorage, type KeptFile, memoryFileStorage } from '../../src/files/storage.ts'
import { hashOf, startWorld } from './world.ts'

const quota = new DOMException('', 'QuotaExceededError')

/** Has room for the content of `count` files. */
function smallStorage(count: number, failure: unknown = quota): FileStorage {
  const storage = memoryFileStorage()
  return {
    ...storage,
    async put(file, content) {
      if (content !== undefined && (await storage.list()).length >= count) throw failure
      await storage.put(file, content)
    },
  }
}

function adder(storage: FileStorage) {
  const ledger = new FileLedger(storage, async () => {})
  return (name: string, more: Partial<KeptFile>): Promise<void> => {
    const file = { hash: hashOf(name), size: name.length, type: '', name }
    const kept = { scope: 's', document: 'x', hash: file.hash, file, usedMs: 0, ...more }
    return ledger.put(kept, () => kept, new Blob([name]))
  }
}

const namesIn = async (storage: FileStorage) => (await storage.list()).map(({ file }) => file.name)

test.each([quota, new StoreError('STORE_FULL', 'full'), Object.assign(new Error('full'), { code: 'ENOSPC' })])(
  'after %s, sent files are evicted, least recently used first, and queued ones stay',
  async (failure) => {
    const storage = smallStorage(4, failure)
    const add = adder(storage)
    const upload = { addedMs: 0 }
    await add('unsent', { upload })
    await add('again', { upload: { ...upload, isAgain: true } })
    await add('recent', { usedMs: 2 })
    await add('old', { usedMs: 1 })
    await add('a', { upload })
    expect(await namesIn(storage)).toEqual(['unsent', 'again', 'recent', 'a'])
    await add('b', { upload })
    await expect(add('c', { upload })).rejects.toMatchObject({ code: 'CLIENT_STORAGE_FULL', cause: failure })
    expect(await namesIn(storage)).toEqual(['unsent', 'again', 'a', 'b'])
  },
)

test('another failure evicts nothing', async () => {
  const storage = smallStorage(1, new Error('broken'))
  const add = adder(storage)
  await add('sent', {})
  await expect(add('next', {})).rejects.toThrow('broken')
  expect(await namesIn(storage)).toEqual(['sent'])
})

test('a device without room refuses to add a file, and still downloads', async () => {
  const world = await startWorld()
  const [phone, laptop] = [await world.device('ann', smallStorage(0)), await world.device('ann')]
  const file = await laptop.attach('x', 'a scan')
  await laptop.saved('x')
  expect(await (await phone.files.read('x', file)).text()).toBe('a scan')
  await expect(phone.files.add('x', new Blob(['more']))).rejects.toMatchObject({ code: 'CLIENT_STORAGE_FULL' })
})
