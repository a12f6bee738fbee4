/** People's encryption identities in `joinery export` and `joinery import`. */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { sqliteStore } from '@joinery/storage/sqlite'
import type { Store } from '@joinery/sync'
import { expect, onTestFinished, test } from 'vitest'
import { expectBody, ID, startDevice, startPeople, write } from '../../client/test/encrypted/support.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

const nameOf = (who: string, tenant = 'acme') => `identity/${tenant}/${createHash('sha256').update(who).digest('hex')}`

/** Ann has written "one" in the store `from`, and has a recovery code. */
async function start() {
  const directory = temporaryDirectory()
  const path = (name: string) => join(directory, name)
  async function inStore<T>(name: string, work: (store: Store) => Promise<T>): Promise<T> {
    const store = await sqliteStore({ path: path(name) })
    return work(store).finally(() => store.close())
  }
  const code = await inStore('from', async (store) => {
    await store.setValue(nameOf('user:eve', 'acme/other'), '["entry"]')
    const at = await startPeople({ store })
    const ann = await startDevice(at, 'ann')
    for (const id of [ID, 'plain']) await write(await ann.open(id), 'one')
    const created = await ann.keys.createRecoveryCode()
    await ann.client.close()
    await at.sync.close()
    return created
  })
  async function run(command: string, file: string, ...args: string[]): Promise<string> {
    const store = `sqlite:${path(command === 'export' ? 'from' : 'to')}`
    const result = await joineryHere([command, path(file), '--store', store, '--tenant', 'acme', ...args])
    expect(result).toMatchObject({ code: 0 })
    return result.stderr
  }
  await run('export', 'tenant')
  return { code, path, run, inStore, imported: () => inStore('to', (store) => store.values('identity/')) }
}

test('a recovery code opens a tenant that has moved', async () => {
  const { code, path, run } = await start()
  expect(readFileSync(path('tenant'), 'utf8')).not.toContain('acme/other')
  expect(await run('import', 'tenant')).toContain('Imported 1 encryption identities')
  expect(await run('import', 'tenant', '--existing', 'skip')).not.toContain('identities')
  const store = await sqliteStore({ path: path('to') })
  onTestFinished(() => store.close())
  const phone = await startDevice(await startPeople({ store }), 'ann')
  await phone.keys.recover(code)
  await expectBody(await phone.open(), 'one')
})

test('a single document has no identities, and a tenant in use takes them only on request', async () => {
  const { path, run, imported } = await start()
  await run('export', 'single', '--id', ID)
  expect(readFileSync(path('single'), 'utf8')).not.toContain('identity/')
  await run('import', 'tenant', '--id', 'plain', '--identities')
  expect(await run('import', 'tenant', '--existing', 'skip')).toContain('--identities')
  expect(await imported()).toEqual([])
  await run('import', 'tenant', '--existing', 'skip', '--identities')
  expect(await imported()).toMatchObject([{ name: nameOf('user:ann') }])
})

test('an identity in the store is neither replaced nor extended', async () => {
  const { run, inStore, imported } = await start()
  const name = nameOf('user:ann')
  const list: string[] = JSON.parse((await inStore('from', (store) => store.value(name))) ?? '')
  const value = JSON.stringify(list.slice(0, 1))
  await inStore('to', (store) => store.setValue(name, value))
  expect(await run('import', 'tenant', '--identities')).toContain('differ from those in the store')
  expect(await imported()).toEqual([{ name, value }])
})
