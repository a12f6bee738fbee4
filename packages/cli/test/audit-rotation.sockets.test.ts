/** An audit log is rotated, and `joinery audit` checks its files together. */
import { copyFileSync, readFileSync, renameSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { type AuditFile, openAuditFile } from '@joinery/server'
import { expect, test } from 'vitest'
import { joineryHere, temporaryDirectory } from './joinery.ts'

const open = (path: string): Promise<AuditFile> => openAuditFile({ path, nowMs: () => 0 })
const record = (file: AuditFile): Promise<unknown> =>
  file.record({ event: 'signed out', tenant: 'acme', who: 'user:ben' })
const check = (...paths: string[]) => joineryHere(['audit', ...paths])

function copyAndTruncate(path: string, to: string): void {
  copyFileSync(path, to)
  truncateSync(path)
}

test.each([renameSync, copyAndTruncate])('the chain continues across rotations and restarts (%#)', async (rotate) => {
  const path = join(temporaryDirectory(), 'audit.jsonl')
  const [older, newer] = [`${path}.2`, `${path}.1`]
  const first = await open(path)
  await record(first)
  rotate(path, older)
  await record(first)
  await first.close()
  const second = await open(path)
  await record(second)
  rotate(path, newer)
  await second.close()
  const third = await open(path)
  const last = await record(third)
  await third.close()
  writeFileSync(`${older}.gz`, gzipSync(readFileSync(older)))

  const stdout = `4 lines, unchanged; the last has the hash ${last}\n`
  expect(await check(newer, path, `${older}.gz`)).toMatchObject({ code: 0, stdout })
  expect(await check(path)).toMatchObject({ code: 0, stdout: expect.stringContaining('an earlier file') })
  expect(await check(path, older)).toMatchObject({ code: 1, stdout: expect.stringContaining('one chain') })
  writeFileSync(newer, readFileSync(newer, 'utf8').replace(/^.*\n/, ''))
  expect(await check(newer)).toMatchObject({ code: 1, stdout: expect.stringContaining('line 1 ') })
})

test('a file that an earlier release filled with zero bytes after a rotation is continued', async () => {
  const path = join(temporaryDirectory(), 'audit.jsonl')
  const file = await open(path)
  await record(file)
  await record(file)
  await file.close()
  writeFileSync(
    path,
    readFileSync(path, 'utf8').replace(/^.*\n/, (line) => '\0'.repeat(line.length)),
  )
  const again = await open(path)
  await record(again)
  await again.close()
  expect(await check(path)).toMatchObject({ code: 0, stdout: expect.stringContaining('2 lines') })
})
