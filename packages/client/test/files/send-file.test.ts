import { sendPart as request } from '@joinery/http-client/file-requests'
import { expect, test, vi } from 'vitest'
import { FileLedger } from '../../src/files/ledger.ts'
import { type Sending, sendFile } from '../../src/files/send-file.ts'
import { type KeptFile, memoryFileStorage } from '../../src/files/storage.ts'
import { hashOf } from './world.ts'

vi.mock('@joinery/http-client/file-requests', () => ({ sendPart: vi.fn() }))

/** A queued file of two parts. */
async function start() {
  const hash = hashOf('ab')
  const file = { hash, size: 2, type: '', name: '' }
  const kept: KeptFile = { scope: 's', document: 'd', hash, file, usedMs: 0, upload: { addedMs: 0 } }
  const ledger = new FileLedger(memoryFileStorage(), async () => {})
  await ledger.put(kept, () => kept, new Blob(['ab']))
  const send = (sendPart: unknown) => {
    vi.mocked(request).mockImplementation(sendPart as typeof request)
    const sending = {
      ledger,
      transfer: { partBytes: 1, request: (_: number, run: () => unknown) => run() },
      owner: { scope: async () => 's' },
      onProgress() {},
    }
    return sendFile(kept, sending as unknown as Sending)
  }
  return { kept, ledger, send }
}

test('an upload names the incarnation as soon as the device has synced the document', async () => {
  const { kept, ledger, send } = await start()
  const named: (string | undefined)[] = []
  const sendPart = async ({ incarnation }: { readonly incarnation?: string }) => {
    named.push(incarnation)
    await ledger.update(kept, (now) => ({ ...now, incarnation: 'first' }))
    return { received: named.length - 1, complete: named.length === 3 }
  }
  await send(sendPart)
  expect(named).toEqual([undefined, 'first', 'first'])
})

test('no further part of a discarded file is sent', async () => {
  const { kept, ledger, send } = await start()
  let received = 0
  await send(async (_: unknown, part?: object) => {
    if (part !== undefined) {
      received += 1
      await ledger.remove(kept)
    }
    return { received, complete: received === 2 }
  })
  expect(received).toBe(1)
})
