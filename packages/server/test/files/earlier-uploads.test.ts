/** Whatever was sent under a hash before, the right content is accepted and takes only its own room. */
import { memoryStore } from '@joinery/storage/memory'
import { expect, test } from 'vitest'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { type Random, seeded, seeds } from './file-model.ts'
import { caller, fileServer, hashOf } from './file-server.ts'

const ROOM = 100

async function start(file: Buffer, isHeld = false) {
  const clock = { nowMs: 1_800_000_000_000 }
  const limits = { filePieceBytesMax: 8, filesTenantBytesMax: ROOM }
  const server = fileServer({ store: memoryStore(), files: memoryFiles(() => clock.nowMs), clock, limits })
  if (isHeld) {
    await server.add('plan', file)
    await server.service.remove(caller, 'plan')
  }
  await server.write('plan', [file])
  const sendPart = (size: number, from: number | undefined, ...chunks: Uint8Array[]) => {
    const content = (async function* () {
      yield* chunks
    })()
    return server.files.upload(caller, 'plan', { hash: hashOf(file), size, from, content })
  }
  return { ...server, sendPart }
}

/** The beginning of an upload whose size or bytes may be wrong. */
function abandoned(file: Buffer, random: Random): { readonly size: number; readonly bytes: Buffer } {
  const size = random(3) === 0 ? file.length : 1 + random(60)
  const bytes = Buffer.concat([file, Buffer.alloc(60)]).subarray(0, random(size))
  if (random(2) === 0) bytes.fill(0xff, random(bytes.length + 1))
  return { size, bytes }
}

test.each(seeds(2))('a correct upload succeeds after abandoned ones, seed %i', async (seed) => {
  const random = seeded(`${seed}`)
  for (let round = 0; round < 50; round += 1) {
    const file = Buffer.from(Array.from({ length: [0, 5, 16, 30][random(4)]! }, () => random(255)))
    const { sendPart, send, read } = await start(file, random(4) === 0)
    for (let count = 1 + random(3); count > 0; count -= 1) {
      const { size, bytes } = abandoned(file, random)
      await sendPart(size, 0, bytes)
    }
    if (random(2) === 0) expect((await sendPart(file.length, undefined)).received).toBeLessThanOrEqual(file.length)
    let [from, isComplete] = [0, false]
    do {
      const part = file.subarray(from, from + 1 + random(40))
      const cut = random(part.length + 1)
      isComplete = (await sendPart(file.length, from, part.subarray(0, cut), part.subarray(cut))).complete
      from += part.length
    } while (from < file.length)
    expect(isComplete).toBe(true)
    expect(await read('plan', file)).toEqual(file)
    expect(await send('plan', Buffer.alloc(ROOM - file.length))).toMatchObject({ complete: true })
    await expect(send('plan', Buffer.alloc(1))).rejects.toMatchObject({ code: 'FILES_FULL' })
  }
})

test('pieces beyond the size make room for the file', async () => {
  const file = Buffer.alloc(60, 1)
  const { sendPart, send } = await start(file)
  await sendPart(ROOM, 0, Buffer.alloc(ROOM - 1, 1))
  expect(await send('plan', file)).toMatchObject({ complete: true })
})

test('repeating a part, or asking with another size, keeps what has arrived', async () => {
  const file = Buffer.from('three short pieces')
  const { sendPart } = await start(file)
  await sendPart(file.length, 0, file.subarray(0, 17))
  await sendPart(5, undefined)
  expect(await sendPart(file.length, 3, file.subarray(3, 10))).toMatchObject({ received: 17 })
})
