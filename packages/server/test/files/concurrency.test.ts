/** Uploads, downloads and removals that overlap, each stopped at the moment that matters. */
import { randomBytes } from 'node:crypto'
import { memoryStore } from '@joinery/storage/memory'
import type { FileStore, Store } from '@joinery/sync'
import { describe, expect, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { FileLocks } from '../../src/features/files/file-locks.ts'
import type { FileLimits } from '../../src/features/files/limits.ts'
import { caller, DAY_MS, fileServer, hashOf, namesIn, storeWith } from './file-server.ts'

function start(limits: Partial<FileLimits> = {}) {
  const clock = { nowMs: 1_800_000_000_000 }
  const parts = { clock, store: memoryStore(), files: memoryFiles(() => clock.nowMs), limits }
  return { ...fileServer(parts), parts, clock, place: parts.files }
}

/** Stops whoever calls `wait` until `open` is called. */
function gate() {
  let [arrive, open] = [() => {}, () => {}]
  const reached = new Promise<void>((resolve) => {
    arrive = resolve
  })
  const opened = new Promise<void>((resolve) => {
    open = resolve
  })
  const wait = (): Promise<void> => {
    arrive()
    return opened
  }
  return { reached, open, wait }
}

/** The body of a request that stalls after its first bytes. */
async function* stalling(content: Uint8Array, at: number, wait: () => Promise<void>): AsyncIterable<Uint8Array> {
  yield content.subarray(0, at)
  await wait()
  yield content.subarray(at)
}

const atSeat = (store: Store, seat: string): Store => storeWith(store, { identity: { ...store.identity, seat } })

describe('servers that share a store', () => {
  test('do not acknowledge a file that the other is about to remove', async () => {
    const { parts, clock, place } = start()
    const [removal, file] = [gate(), randomBytes(100)]
    const slow: FileStore = { ...place, remove: (names) => removal.wait().then(() => place.remove(names)) }
    const collector = fileServer({ ...parts, store: atSeat(parts.store, '1'), files: slow })
    let onLook = (): void => {}
    const values: Store['values'] = (prefix) => parts.store.values(prefix).finally(onLook)
    const uploader = fileServer({ ...parts, store: atSeat(storeWith(parts.store, { values }), '2') })
    await uploader.write('plan', [])
    await uploader.send('plan', file)
    await uploader.files.collect()
    clock.nowMs += 31 * DAY_MS
    const search = collector.files.collect()
    await removal.reached
    // The removal goes on once the upload has found the lock, or has ended without looking.
    onLook = removal.open
    expect(await uploader.send('plan', file).finally(removal.open)).toMatchObject({ complete: true })
    expect(await search).toEqual({ files: 1, removed: 1 })
    expect(await uploader.read('plan', file)).toEqual(file)
  })

  test('take over the lock of one that has stopped, which then does nothing more', async () => {
    const { parts, clock } = start()
    const [one, two] = ['1', '2'].map((seat) => new FileLocks(atSeat(parts.store, seat), () => clock.nowMs))
    const frozen = gate()
    const holder = one!.run('file/', (renew) => frozen.wait().then(renew))
    await frozen.reached
    clock.nowMs += 600_001
    expect(await two!.run('file/', async () => 'taken')).toBe('taken')
    frozen.open()
    await expect(holder).rejects.toMatchObject({ code: 'OVERLOADED' })
    expect(await parts.store.values('own/file-locks/')).toEqual([])
  })
})

test('wrong bytes that arrive late do not harm a file that another device has completed', async () => {
  const { send, add, read } = start()
  const [stall, file] = [gate(), randomBytes(100)]
  const wrong = send('plan', file, stalling(randomBytes(100), 10, stall.wait))
  await stall.reached
  await add('plan', file)
  stall.open()
  await wrong
  expect(await read('plan', file)).toEqual(file)
})

test('a damaged file is not served, and adding it again repairs it', async () => {
  const { add, send, read, place } = start({ filePieceBytesMax: 60 })
  const file = randomBytes(100)
  await add('plan', file)
  await place.write((await namesIn(place)).find((name) => name.endsWith('-60'))!, randomBytes(60))
  await expect(read('plan', file)).rejects.toMatchObject({ code: 'FILE_DAMAGED' })
  await send('plan', file)
  expect(await read('plan', file)).toEqual(file)
})

describe('the room of a tenant', () => {
  test('includes uploads in progress', async () => {
    const { send } = start({ filesTenantBytesMax: 250 })
    const results = await Promise.allSettled(Array.from({ length: 20 }, () => send('plan', randomBytes(100))))
    expect(results.filter(({ status }) => status === 'fulfilled')).toHaveLength(2)
  })

  test('is free as soon as a document is deleted', async () => {
    const { add, send, service } = start({ filesTenantBytesMax: 150 })
    await add('old', randomBytes(100))
    await expect(send('new', randomBytes(100))).rejects.toMatchObject({ code: 'FILES_FULL' })
    await service.remove(caller, 'old')
    expect(await send('new', randomBytes(100))).toMatchObject({ complete: true })
  })

  test.each([0, 30])('is free at once after a deletion by another server that keeps files %i days', async (days) => {
    const { parts } = start({ filesTenantBytesMax: 150, filesKeptMs: days * 86_400_000 })
    const [one, other] = [1, 2].map((seat) =>
      fileServer({ ...parts, store: storeWith(parts.store, { identity: { ...parts.store.identity, seat } }) }),
    )
    await one!.add('old', randomBytes(100))
    await expect(other!.send('new', randomBytes(100))).rejects.toMatchObject({ code: 'FILES_FULL' })
    await one!.service.remove(caller, 'old')
    expect(await other!.send('new', randomBytes(100))).toMatchObject({ complete: true })
  })

  test('follows what other servers add', async () => {
    const { send, parts, clock } = start({ filesTenantBytesMax: 250 })
    await send('plan', randomBytes(100))
    await fileServer(parts).send('plan', randomBytes(100))
    clock.nowMs += 3_000
    await expect(send('plan', randomBytes(100))).rejects.toMatchObject({ code: 'FILES_FULL' })
  })
})

describe('a transfer that stalls', () => {
  const [film, photo] = [randomBytes(300_000), randomBytes(100)]

  async function startFull() {
    const server = start({ fileTransfersTenantMax: 1, fileQueueMsMax: 0, filePieceBytesMax: 200_000 })
    await server.add('album', photo)
    const expectEviction = async (): Promise<void> => {
      await expect(server.read('album', photo)).rejects.toMatchObject({ code: 'RATE_LIMITED' })
      server.clock.nowMs += 10_000
      expect(await server.read('album', photo)).toEqual(photo)
    }
    return { ...server, expectEviction }
  }

  test('makes way for others, and a download goes on afterwards', async () => {
    const { add, files, expectEviction } = await startFull()
    await add('films', film)
    const reader = (await files.open(caller, 'films', hashOf(film))).read(0, film.length).getReader()
    const chunks = [(await reader.read()).value!]
    await expectEviction()
    for (let next = await reader.read(); !next.done; next = await reader.read()) chunks.push(next.value)
    expect(Buffer.concat(chunks).equals(film)).toBe(true)
  })

  test('makes way for others, and an upload keeps what has arrived', async () => {
    const { send, expectEviction } = await startFull()
    const stall = gate()
    const upload = send('films', film, stalling(film, 1_000, stall.wait))
    await stall.reached
    await Promise.all([expectEviction(), expect(upload).rejects.toMatchObject({ code: 'OVERLOADED' })])
    expect(await send('films', film, [])).toMatchObject({ received: 1_000 })
  })
})
