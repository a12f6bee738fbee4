import { openFileStore } from '@joinery/storage/files'
import { expect, test } from 'vitest'
import { folderOfFile } from '../../src/features/files/pieces.ts'
import { DAMAGED, encodeRecord, RECORD, readRecord } from '../../src/features/files/record.ts'

const folder = folderOfFile({ tenant: 'acme', id: 'plän' }, '0'.repeat(64))
const record = {
  ...{ tenant: 'acme', document: 'plän', size: 7, pieces: [4, 3], imageType: 'image/png' },
  ...{ incarnation: 'new', version: 3, boundMs: 1e21, others: [{ incarnation: 'old', version: 1 }], unusedSinceMs: 5 },
}

async function read(bytes: Uint8Array) {
  const files = await openFileStore({ kind: 'memory' })
  await files.write(folder + RECORD, bytes)
  return await readRecord(files, folder)
}

test('every flipped bit of a record is noticed', async () => {
  const bytes = encodeRecord(record)
  expect(await read(bytes)).toEqual(record)
  for (let bit = 0; bit < bytes.length * 8; bit += 1) {
    const flipped = bytes.map((byte, at) => (at === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte))
    expect(await read(flipped), `bit ${bit}`).toBe(DAMAGED)
  }
})

test('a record that an earlier release has written or changed is read', async () => {
  expect(await read(Buffer.from(JSON.stringify(record)))).toEqual(record)
  const changes = { incarnation: 'other', unusedSinceMs: 9 }
  const changed = JSON.stringify({ ...JSON.parse(encodeRecord(record).toString()), ...changes })
  expect(await read(Buffer.from(changed))).toEqual({ ...record, ...changes })
})
