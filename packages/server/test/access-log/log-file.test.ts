// Integration test: a log of many records.
/** The size of an access log. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { LogWriter, RESERVATIONS_MAX, readLog, writeLog } from '../../src/access-log/log-file.ts'
import type { DocumentRecord } from '../../src/access-log/records.ts'

const shared = (id: number): DocumentRecord => ({
  key: { tenant: 't', id: String(id) },
  incarnation: 'i',
  deleted: false,
  type: 'doc',
  sharing: {},
})

test('a compaction drops the oldest reservations, and no change of access', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'joinery-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'log')
  await writeLog(path, { records: [], continuation: undefined }, [])
  const [writer] = await LogWriter.open({ path, nowMs: () => 0, onWarning: expect.unreachable }, undefined)
  for (let id = 0; id < RESERVATIONS_MAX + 2; id += 1) writer.reserve(shared(id))
  await writer.append(shared(0))
  await writer.close()
  const { records } = await readLog(path)
  expect([records.length, ...records.slice(0, 2)]).toEqual([
    RESERVATIONS_MAX + 1,
    shared(0),
    { ...shared(2), isReservation: true },
  ])
})
