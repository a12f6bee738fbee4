/**
 * An upload leaves alone what it has no right to replace: a held file, and everything in the place of another store.
 */
import { migrate } from '@joinery/storage/archive'
import { memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { caller, type FileServer, fileServer, hashOf, namesIn } from './file-server.ts'

const file = Buffer.from('three short pieces')
const wrong = Buffer.alloc(file.length)

async function start() {
  const clock = { nowMs: 1_800_000_000_000 }
  const [store, copied, files] = [memoryStore(), memoryStore(), memoryFiles(() => clock.nowMs)]
  const limits = { filePieceBytesMax: 8 }
  const owner = fileServer({ store, files, clock, limits })
  await owner.add('plan', file)
  await migrate({ from: store, to: copied, nowMs: clock.nowMs })
  const names = async () => (await namesIn(files)).filter((name) => !name.startsWith('joinery-stores/'))
  return { owner, copy: fileServer({ store: copied, files, clock, limits }), files, names }
}

async function recreate(server: FileServer): Promise<void> {
  await server.service.remove(caller, 'plan')
  await server.write('plan', [file])
}

function sendRest(server: FileServer, id: string, from: number) {
  const content = (async function* () {
    yield file.subarray(from)
  })()
  return server.files.upload(caller, id, { hash: hashOf(file), size: file.length, from, content })
}

test.each(['owner', 'copy'] as const)('a held file stays while it is sent to the %s again', async (who) => {
  const { names, ...servers } = await start()
  const server = servers[who]
  const before = await names()
  await recreate(server)
  await expect(server.send('plan', file, [wrong])).rejects.toMatchObject({ code: 'FILE_DIFFERS' })
  expect(await server.send('plan', file, [file.subarray(0, 10)])).toMatchObject({ received: 10, complete: false })
  await expect(server.read('plan', file)).rejects.toMatchObject({ code: 'FILE_UNKNOWN' })
  expect(await servers[who === 'copy' ? 'owner' : 'copy'].read('plan', file)).toEqual(file)
  expect(await sendRest(server, 'plan', 10)).toMatchObject({ complete: true })
  for (const each of [servers.owner, servers.copy]) expect(await each.read('plan', file)).toEqual(file)
  expect(await names()).toEqual(before)
})

test('an upload continues after the held file has been removed', async () => {
  const { owner } = await start()
  await recreate(owner)
  await owner.send('plan', file, [file.subarray(0, 10)])
  await owner.pass(8)
  await sendRest(owner, 'plan', 10)
  expect(await owner.read('plan', file)).toEqual(file)
})

test('wrong bytes that are sent to a copy leave an upload of the owner alone', async () => {
  const { owner, copy, names } = await start()
  await owner.write('trip', [file])
  await owner.send('trip', file, [file.subarray(0, 10)])
  const before = await names()
  await expect(copy.send('trip', file, [wrong])).rejects.toMatchObject({ code: 'FILE_DIFFERS' })
  expect(await names()).toEqual(before)
})

test.each(['-2', '/record'])('a copy repairs damage to "%s" without removing anything', async (ending) => {
  const { owner, copy, files, names } = await start()
  const before = await names()
  await files.write(before.find((name) => name.endsWith(ending))!, Buffer.from('??'))
  await copy.send('plan', file, [])
  expect(await names()).toEqual(before)
  await copy.send('plan', file)
  expect(await owner.read('plan', file)).toEqual(file)
})
