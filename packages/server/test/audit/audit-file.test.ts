/** The file of an audit log after crashes, and files that are none. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { checkAuditFile } from '../../src/audit/audit-chain.ts'
import { openAuditFile } from '../../src/audit/audit-file.ts'

let folder: string
let path: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'joinery-audit-'))
  path = join(folder, 'audit.jsonl')
})
afterEach(() => rmSync(folder, { recursive: true }))

async function record(document: string): Promise<void> {
  const file = await openAuditFile({ path, nowMs: () => 0 })
  await file.record({ event: 'grant', tenant: 'acme', document, who: 'user:ben', role: 'writer' })
  await file.close()
}

it.each([0, 1, 9, 60])('goes on after a crash that left %i bytes of an entry, also of the first', async (bytes) => {
  await record('one')
  const [line] = readFileSync(path, 'utf8').split('\n')
  const unfinished = line!.slice(0, bytes)
  writeFileSync(path, unfinished)
  await record('one')
  writeFileSync(path, unfinished, { flag: 'a' })
  await record('two')
  expect(await checkAuditFile(path)).toMatchObject({ lines: 2, isBroken: false })
})

it.each(['notes', 'notes\nmore notes', 'notes\n', '{"time":"x"}\nnotes'])(
  'leaves a file with %j as it is',
  async (text) => {
    writeFileSync(path, text)
    await expect(record('one')).rejects.toThrow('is not an audit log')
    expect(readFileSync(path, 'utf8')).toBe(text)
  },
)

it('leaves a log as it is that ends with something else', async () => {
  await record('one')
  writeFileSync(path, 'notes', { flag: 'a' })
  const before = readFileSync(path, 'utf8')
  await expect(record('two')).rejects.toThrow('line 2')
  expect(readFileSync(path, 'utf8')).toBe(before)
})
