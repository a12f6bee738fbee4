/** Files that no document refers to are removed, and no others. */
import { createHash, randomBytes } from 'node:crypto'
import { actorId, HybridClock, replicaId } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import type { FileStore } from '@joinery/sync'
import { expect, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { createDocumentService } from '../../src/document-service.ts'

const DAY_MS = 86_400_000
const caller = { tenant: 'acme', node: 'phone' }

function start() {
  let nowMs = 1_800_000_000_000
  const store = memoryFiles(() => nowMs)
  let incarnations = 0
  const newIncarnation = (): string => {
    incarnations += 1
    return `incarnation-${incarnations}`
  }
  const service = createDocumentService({
    store: memoryStore(),
    actor: { id: actorId(replicaId('server'), new Uint8Array(12)), clock: new HybridClock(() => nowMs) },
    newIncarnation,
    nowMs: () => nowMs,
    files: { store, limits: { filesKeptMs: 30 * DAY_MS } },
  })
  const { files } = service
  if (files === undefined) throw new Error('no files')
  const send = async (content: Uint8Array, id = 'plan', share = 1): Promise<string> => {
    const hash = createHash('sha256').update(content).digest('hex')
    const part = content.subarray(0, content.length * share)
    const chunks = async function* () {
      yield part
    }
    await files.upload(caller, id, { hash, size: content.length, from: 0, content: chunks() })
    return hash
  }
  return {
    service,
    store,
    send,
    /** Says what `PUT` would: the whole value of a document. */
    write: (value: object, id = 'plan') =>
      service.put(caller, id, { type: 'lww', value: value as never, idempotency: undefined }),
    has: async (hash: string, id = 'plan') =>
      files.open(caller, id, hash).then(
        () => true,
        () => false,
      ),
    wait(days: number) {
      nowMs += days * DAY_MS
    },
    async pass(days: number) {
      for (let day = 0; day < days; day += 1) {
        nowMs += DAY_MS
        await files.collect()
      }
    },
  }
}

async function piecesIn(store: FileStore): Promise<number> {
  let count = 0
  for await (const { name } of store.list('')) count += Number(!name.startsWith('joinery-stores/'))
  return count
}

test('a file stays as long as the document refers to it, and 30 days longer', async () => {
  const { send, write, has, pass, store } = start()
  const hash = await send(randomBytes(100))
  // The first reference comes later than the file.
  await pass(29)
  await write({ cover: { hash } })
  await pass(100)
  expect(await has(hash)).toBe(true)
  await write({})
  await pass(29)
  // Undo brings it back.
  await write({ notes: `see files/${hash}` })
  await pass(100)
  expect(await has(hash)).toBe(true)
  await write({})
  await pass(32)
  expect(await has(hash)).toBe(false)
  expect(await piecesIn(store)).toBe(0)
})

test('a reference that comes and goes between two searches restarts the 30 days', async () => {
  const { send, write, has, pass } = start()
  const hash = await send(randomBytes(100))
  await write({})
  await pass(29)
  await write({ hash })
  await write({})
  await pass(29)
  // Other changes do not.
  await write({ title: 'new' })
  expect(await has(hash)).toBe(true)
  await pass(3)
  expect(await has(hash)).toBe(false)
})

test('a reference that precedes the upload counts although it ends before the first search', async () => {
  const { send, write, has, pass, wait } = start()
  const content = randomBytes(100)
  await send(randomBytes(100), 'other')
  await pass(1)
  await write({ hash: createHash('sha256').update(content).digest('hex') })
  const hash = await send(content)
  wait(2)
  await write({})
  await pass(30)
  expect(await has(hash)).toBe(true)
  await pass(2)
  expect(await has(hash)).toBe(false)
})

test('a file that is added again begins anew', async () => {
  const { send, write, has, pass } = start()
  const content = randomBytes(100)
  const hash = await send(content)
  await write({})
  await pass(29)
  await send(content)
  await pass(29)
  expect(await has(hash)).toBe(true)
})

test('deleting a document deletes its files, also those of an earlier incarnation, and no others', async () => {
  const { service, send, write, has, pass, store } = start()
  const [content, other] = [randomBytes(100), randomBytes(100)]
  await write({}, 'other')
  const kept = await send(other, 'other')
  const hash = await send(content)
  await write({ hash })
  await service.remove(caller, 'plan')
  await pass(6)
  await write({ hash })
  await pass(1)
  expect([await has(hash), await piecesIn(store)]).toEqual([false, 4])
  await pass(2)
  expect(await piecesIn(store)).toBe(2)
  expect(await has(kept, 'other')).toBe(true)
})

test('a search finishes what a deletion could not', async () => {
  const { service, send, write, pass, store } = start()
  await write({})
  const hash = await send(randomBytes(100))
  await write({ hash })
  await pass(1)
  const working = store.write
  store.write = () => Promise.reject(new Error('the disk failed'))
  await service.remove(caller, 'plan')
  store.write = working
  await pass(9)
  expect(await piecesIn(store)).toBe(0)
})

test('an upload that is not continued is removed', async () => {
  const { send, pass, store } = start()
  await send(randomBytes(100), 'plan', 0.5)
  await pass(29)
  expect(await piecesIn(store)).toBe(1)
  await pass(3)
  expect(await piecesIn(store)).toBe(0)
})

test('servers that share files look for unused ones in turn', async () => {
  const { service, send, write, pass } = start()
  expect(await service.files?.collectWhenDue()).toBeUndefined()
  await write({ hash: await send(randomBytes(100)) })
  expect(await service.files?.collectWhenDue()).toEqual({ files: 1, removed: 0 })
  expect(await service.files?.collectWhenDue()).toBeUndefined()
  await pass(1)
  expect(await service.files?.collectWhenDue()).toEqual({ files: 1, removed: 0 })
})
