// Release test: starts many processes.
/** Stores that lack acknowledged writes, and a LevelDB log that is damaged in the middle. */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createDatabase } from '@joinery/test-servers'
import { describe, expect, onTestFinished, test } from 'vitest'
import { withStore } from './data-helpers.ts'
import { joineryHere, type Serving, serve, temporaryDirectory } from './joinery.ts'

const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'backend', 'Content-Type': 'application/json' }
const WARNING = 'lacks acknowledged writes'
const NOTED = 'the store lacked acknowledged writes'

async function put({ url }: Serving, id: string, value: string): Promise<void> {
  const body = JSON.stringify({ type: 'lww', value })
  expect((await fetch(`${url}/v1/docs/${id}`, { method: 'PUT', headers, body })).ok).toBe(true)
}

async function expectLossUntilAccepted(store: string): Promise<void> {
  const verify = (...flags: string[]) => joineryHere(['verify', '--store', store, ...flags])
  expect(await verify()).toMatchObject({ code: 3, stdout: expect.stringContaining(WARNING) })
  expect((await verify('--repair')).code).toBe(0)
  expect(await verify()).toMatchObject({ code: 0, stdout: expect.not.stringContaining(WARNING) })
}

describe.each([
  ['sqlite', ''],
  ['leveldb', 'joinery-leveldb-1'],
])('%s, with an older copy of its data in place', (kind, inner) => {
  async function rolledBack() {
    const directory = temporaryDirectory()
    const store = `${kind}:${join(directory, 'data')}`
    const [data, older] = [join(directory, 'data', inner), join(directory, 'older')]
    await withStore(store, (opened) => opened.setValue('first', '1'))
    cpSync(data, older, { recursive: true })
    await withStore(store, (opened) => opened.setValue('second', '2'))
    rmSync(data, { recursive: true })
    cpSync(older, data, { recursive: true })
    return { directory, store, run: (...args: string[]) => joineryHere([...args, '--store', store]) }
  }

  test('every command says so, until the loss is accepted', async () => {
    const { directory, store, run } = await rolledBack()
    const warned = { code: 0, stderr: expect.stringContaining(WARNING) }
    const file = join(directory, 'backup.jsonl')
    for (const args of [['backup', file], ['export'], ['compact'], ['keys', 'list'], ['limits', 'ls']]) {
      expect(await run(...args), args[0]).toMatchObject(warned)
    }
    const migrated = await joineryHere(['migrate', '--from', store, '--to', `sqlite:${join(directory, 'migrated')}`])
    expect(migrated).toMatchObject(warned)
    await expectLossUntilAccepted(`sqlite:${join(directory, 'migrated')}`)
    const restored = await joineryHere(['restore', file, '--store', `sqlite:${join(directory, 'restored')}`])
    expect(restored).toMatchObject({ code: 3, stderr: expect.stringContaining(NOTED) })
    await expectLossUntilAccepted(store)
  })

  test.runIf(kind === 'sqlite')('so does a PostgreSQL store that it is migrated to', async () => {
    const { store } = await rolledBack()
    const postgres = await createDatabase()
    onTestFinished(() => postgres.remove())
    expect((await joineryHere(['migrate', '--from', store, '--to', postgres.url])).code).toBe(0)
    await expectLossUntilAccepted(postgres.url)
  })

  test('so does the next server, and commands that go through it', async () => {
    const { store, run } = await rolledBack()
    expect((await run('verify')).code).toBe(3)
    const server = await serve(['--store', store])
    await expect.poll(server.stderr).toContain(WARNING)
    await put(server, 'bill', 'draft')
    const backup = await run('backup', '-')
    expect(backup).toMatchObject({ code: 0, stderr: expect.stringContaining(WARNING) })
    expect(backup.stdout).toContain(NOTED)
    expect((await run('verify', '--repair', '--tenant', 'acme')).code).toBe(3)
    expect((await run('verify', '--repair')).code).toBe(0)
    expect((await run('verify')).code).toBe(0)
    await server.stop()
  })
})

test('a LevelDB store with a damaged log is read past the damage, and stays as it is', async () => {
  const directory = temporaryDirectory()
  const store = `leveldb:${join(directory, 'data')}`
  const server = await serve(['--store', store])
  // Larger than a block of the log.
  const large = 'x'.repeat(70_000)
  await put(server, 'bill', 'draft')
  await put(server, 'bill', 'pay 100')
  await put(server, 'bill', 'paid')
  await put(server, 'letter', large)
  await put(server, 'note', 'hello')
  await server.stop()
  const database = join(directory, 'data', 'joinery-leveldb-1')
  const dataFiles = () => readdirSync(database).filter((name) => !name.startsWith('LOG'))
  const content = () => [...dataFiles(), '../fence'].map((name) => [name, readFileSync(join(database, name), 'latin1')])
  const log = join(database, dataFiles().find((name) => name.endsWith('.log')) as string)
  writeFileSync(log, readFileSync(log, 'latin1').replace('pay 100', 'pay 900'), 'latin1')
  const before = content()

  const [extract, file] = [join(directory, 'readable.jsonl'), join(directory, 'backup.jsonl')]
  const verified = await joineryHere(['verify', '--store', store, '--extract', extract, '--repair'])
  expect(verified).toMatchObject({ code: 3, stdout: expect.stringContaining('damaged document "bill"') })
  expect(JSON.parse(readFileSync(extract, 'utf8'))).toMatchObject({ id: 'bill', lost: 'changes' })
  expect((await joineryHere(['backup', '--store', store, file])).code).toBe(3)
  expect(content()).toEqual(before)

  const restored = `sqlite:${join(directory, 'restored')}`
  const told = { code: 3, stderr: expect.stringContaining('Data may be missing') }
  expect(await joineryHere(['restore', file, '--store', restored])).toMatchObject(told)
  const { stdout } = await joineryHere(['export', '--store', restored])
  for (const value of [large, 'hello']) expect(stdout.includes(`"value":"${value}"`)).toBe(true)
})
