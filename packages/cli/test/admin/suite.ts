/** The commands that administer a store. They must behave alike, whichever way they reach it. */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { withAdmin } from '../../src/admin/open-admin.ts'
import { storeOrObject } from '../../src/admin/stores.ts'
import type { Environment } from '../../src/process/environment.ts'
import { joineryHere, temporaryDirectory } from '../joinery.ts'
import { newStore, serveHere } from './stores.ts'

export interface Host {
  readonly variables?: Record<string, string>
  /** Returns the address of an empty store for a tenant. */
  address(tenant: string): string
  /** Called once the store is filled. */
  start?(address: string): Promise<unknown>
}

const PICTURE = 'a picture'
const PICTURE_PATH = `docs/plan/files/${createHash('sha256').update(PICTURE).digest('hex')}`
const newFile = () => join(temporaryDirectory(), 'archive')
const linesOf = (text: string) =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))

export function testAdministration(host: Host): void {
  const { variables = {} } = host
  let tenants = 0

  async function runOn(store: string, ...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await joineryHere([...args, '--store', store], variables)
    expect(code, stderr).toBe(0)
    return stdout.trim()
  }

  /** Restores a tenant with a key, a webhook, an identity, a document, a kept version and a file into the host. */
  async function filled() {
    const [tenant, origin, backup] = [`tenant-${++tenants}`, newStore(), newFile()]
    const key = await runOn(origin, 'keys', 'create', '--tenant', tenant)
    const server = await serveHere(origin, { tenant, key })
    for (const value of [1, 2]) await server.ok('PUT', 'docs/plan', { type: 'lww', value })
    await server.ok('POST', 'docs/plan/versions', { name: 'Approved' })
    await server.ok('PUT', PICTURE_PATH, PICTURE)
    await server.ok('POST', 'identities/node:test', { at: 0, entries: ['first'] })
    // No document matches, so nothing is ever sent.
    await server.ok('POST', 'webhooks', { url: server.url, documents: 'none' })
    await server.stop()
    const totals = await runOn(origin, 'backup', backup, '--webhooks')
    const address = host.address(tenant)
    expect(await runOn(address, 'restore', backup, '--webhooks')).toBe(totals)
    await host.start?.(address)
    const attempt = (...args: string[]) => joineryHere([...args, '--store', address], variables)
    return { tenant, key, totals, address, attempt, run: (...args: string[]) => runOn(address, ...args) }
  }

  test('keys are created, listed and revoked', async () => {
    const { tenant, run, attempt } = await filled()
    const { id } = JSON.parse(await run('keys', 'create', '--tenant', tenant, '--role', 'reader', '--json'))
    expect(await run('keys', 'list')).toMatch(new RegExp(`${id}.*valid\\trole reader`))
    await run('keys', 'revoke', id)
    expect(await run('keys', 'list', '--tenant', tenant)).toMatch(new RegExp(`${id}.*revoked`))
    expect(await attempt('keys', 'revoke', 'absent')).toMatchObject({ code: 2 })
  })

  test('limits are set, listed and shown with their usage', async () => {
    const { tenant, run } = await filled()
    await run('limits', 'set', tenant, '--documents', '5')
    expect(await run('limits', 'ls')).toBe(`${tenant}\tdocuments=5`)
    expect(await run('limits', 'show', tenant)).toContain('documents\t1\tof 5')
  })

  test('a backup has the content of the original, and restores a server that requires its key', async () => {
    const { tenant, key, totals, run, attempt } = await filled()
    const [file, copy] = [newFile(), newStore()]
    expect((await attempt('backup', newFile(), '--no-files')).stderr).toContain('1 webhook is not included')
    expect(await run('backup', file, '--webhooks')).toBe(totals)
    expect(linesOf(readFileSync(file, 'utf8'))[0]).toMatchObject({ format: 4, files: true })
    await runOn(copy, 'restore', file, '--webhooks', '--as-of-backup')
    const server = await serveHere(copy, { tenant, key })
    expect(await server.ok('GET', PICTURE_PATH)).toBe(PICTURE)
    expect(JSON.parse(await server.ok('GET', 'webhooks')).webhooks).toHaveLength(1)
    expect(await server.statusWithoutKey()).toBe(401)
  })

  test('an export tells documents from kept versions, and an import reads both', async () => {
    const { tenant, run, attempt } = await filled()
    const [file, copy] = [newFile(), newStore()]
    await run('export', file)
    const lines = linesOf(readFileSync(file, 'utf8'))
    expect(lines.filter(({ kind }) => kind === 'document')).toMatchObject([{ tenant, id: 'plan', value: 2 }])
    await runOn(copy, 'import', file)
    const server = await serveHere(copy, { tenant })
    expect(await server.ok('GET', 'docs/plan/versions')).toContain('Approved')
    expect(await server.ok('GET', PICTURE_PATH)).toBe(PICTURE)
    expect((await attempt('export', '--tenant', tenant, '--id', 'absent')).stderr).toContain('DATA_NOT_FOUND')
  })

  test('a compacted store is intact', async () => {
    const { run } = await filled()
    expect(await run('compact', '--keep', '0')).toBe('1 of 1 documents compacted')
    expect(JSON.parse(await run('verify', '--json'))).toMatchObject({ files: 1 })
  })

  test('identities and the records of files are read', async () => {
    const { tenant, address } = await filled()
    const environment = { variables, nowMs: Date.now } as Environment
    const url = storeOrObject({ store: address }, environment)
    await withAdmin({ url, access: 'read' }, environment, async (admin) => {
      expect(await admin.identity(tenant, 'node:test')).toEqual(['first'])
      expect(await admin.listedFiles({ tenant })).toMatchObject([{ document: 'plan' }])
      expect(await admin.filesOwner()).toMatchObject({ hasWritten: true })
      expect(await admin.filesPlace()).toBeUndefined()
    })
  })
}
