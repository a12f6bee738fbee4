import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { nodeDriver } from '../../../storage/src/sqlite/driver.ts'
import { withStore } from '../data-helpers.ts'
import { joineryHere, temporaryDirectory } from '../joinery.ts'
import { newStore, serveHere } from './stores.ts'
import { testAdministration } from './suite.ts'

const on = (store: string, ...args: string[]) => joineryHere([...args, '--store', store])
const REMOVE = 'DELETE FROM host_values'
const CORRUPT = "UPDATE host_values SET value = x'00'"

describe.each([
  ['an open store', async () => {}],
  ['a running server', (store: string) => serveHere(store)],
])('%s', (_, start) => {
  testAdministration({ address: newStore, start })

  /** Applies a statement to the settings under a prefix. */
  async function damaged(statement: string, prefix: string): Promise<string> {
    const store = newStore()
    const key = (await on(store, 'keys', 'create', '--tenant', 'acme')).stdout.trim()
    const server = await serveHere(store, { key })
    await server.ok('PUT', 'docs/plan', { type: 'lww', value: 1 })
    await server.ok('PUT', 'access/rules', { documents: '*', who: 'user:ann', role: 'writer' })
    await server.ok('POST', 'webhooks', { url: server.url, documents: 'none' })
    await on(store, 'limits', 'set', 'acme', '--connections', '0')
    await server.stop()
    const database = nodeDriver.open(store.slice('sqlite:'.length))
    database.exec(`${statement} WHERE cast(name AS text) LIKE '${prefix}%'`)
    database.close()
    await start(store)
    return store
  }

  test.each([
    ['key/', REMOVE, ['"revokedAt"']],
    ['rules/', REMOVE, ['[]']],
    ['limits/', CORRUPT, []],
    ['own/webhooks/', CORRUPT, []],
  ])('a backup and a repair handle the lost setting %s', async (prefix, statement, replacements) => {
    const [store, file, copy] = [await damaged(statement, prefix), join(temporaryDirectory(), 'backup'), newStore()]
    const reported = { code: 3, stderr: expect.stringContaining(`Left out the damaged setting "${prefix}`) }
    expect(await on(store, 'backup', file)).toMatchObject(reported)
    expect(await on(copy, 'restore', file, '--as-of-backup')).toMatchObject(reported)
    const values = await withStore(copy, (opened) => opened.values(prefix))
    expect(values).toMatchObject(replacements.map((text) => ({ value: expect.stringContaining(text) })))
    expect(await (await serveHere(copy)).statusWithoutKey()).toBe(401)

    expect(await on(store, 'verify')).toMatchObject({ code: 3 })
    expect(await on(store, 'verify', '--repair')).toMatchObject({ code: 0 })
    expect(await on(store, 'verify')).toMatchObject({ code: 0 })
  })
})
