import { Writable } from 'node:stream'
import { expect, test } from 'vitest'
import { CORKED_SOCKETS_MAX, corkForTick } from '../src/corking.ts'

/** A socket that records the frames of each system call. */
function recordingSocket() {
  const calls: string[][] = []
  const socket = new Writable({
    decodeStrings: false,
    writev(chunks, done) {
      calls.push(chunks.map(({ chunk }) => chunk))
      done()
    },
  })
  const send = (frame: string) => {
    corkForTick(socket)
    socket.write(frame)
  }
  return { calls, send }
}

const nextTick = () => new Promise((resolve) => process.nextTick(resolve))

test('a broadcast reaches its first sockets before it ends, and each socket in one call', async () => {
  const sockets = Array.from({ length: 2 * CORKED_SOCKETS_MAX + 1 }, recordingSocket)
  for (const { send } of sockets) for (const frame of ['a', 'b']) send(frame)
  expect(sockets[0]?.calls).toEqual([['a', 'b']])
  expect(sockets.at(-1)?.calls).toEqual([])
  await nextTick()
  for (const { calls } of sockets) expect(calls).toEqual([['a', 'b']])
})
