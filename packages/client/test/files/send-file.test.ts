import { expect, test } from 'vitest'
import { FileLedger } from '../../src/files/ledger.ts'
import { type Sending, sendFile } from '../../src/files/send-file.ts'
import { type KeptFile, memoryFileStorage } from '../../src/files/storage.ts'
import { hashOf } from './world.ts'

test('an upload names the incarnation as soon as the device has synced the document', async () => {
  const hash = hashOf('ab')
  const kept = { scope: 's', document: 'd', hash, file: { hash, size: 2, type: '' }, usedMs: 0 } as KeptFile
  const ledger = new FileLedger(memoryFileStorage(), async () => {})
  await ledger.put(kept, () => kept, new Blob(['ab']))
  const named: (string | undefined)[] = []
  const sendPart = async ({ incarnation }: { readonly incarnation?: string }) => {
    named.push(incarnation)
    await ledger.update(kept, (now) => ({ ...now, incarnation: 'first' }))
    return { received: named.length - 1, complete: named.length === 3 }
  }
  const request = (_: number, run: (requests: object) => Promise<unknown>) => run({ sendPart })
  const sending = { ledger, transfer: { partBytes: 1, request }, owner: { scope: async () => 's' }, onProgress() {} }
  await sendFile(kept, sending as unknown as Sending)
  expect(named).toEqual([undefined, 'first', 'first'])
})
