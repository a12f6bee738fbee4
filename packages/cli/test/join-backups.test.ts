/** `joinery restore` with `--tenant`, `--webhooks` and several backups. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { withStore } from './data-helpers.ts'
import { joineryHere, temporaryDirectory } from './joinery.ts'

async function archiveOf(values: Record<string, string>, command = ['backup']): Promise<string> {
  const file = join(temporaryDirectory(), 'backup')
  await withStore(`sqlite:${file}.sqlite`, async (store) => {
    for (const [name, value] of Object.entries(values)) await store.setValue(name, value)
  })
  expect(await joineryHere([...command, file, '--store', `sqlite:${file}.sqlite`])).toMatchObject({ code: 0 })
  return file
}

async function restore(...args: string[]) {
  const path = join(temporaryDirectory(), 'store')
  const { stderr } = await joineryHere(['restore', ...args, '--store', `sqlite:${path}`])
  if (!existsSync(path)) return { stderr }
  const values = await withStore(`sqlite:${path}`, (store) => store.values(''))
  const named = (pattern: RegExp) =>
    Object.fromEntries(values.filter(({ name }) => pattern.test(name)).map(({ name, value }) => [name, value]))
  return { stderr, settings: named(/^(?!own\/)/), places: named(/^own\/webhook-places/) }
}

test('a tenant gets its own and the shared settings, and still requires a key', async () => {
  const own = { 'rules/a': '[]', 'identity/a/0f': '[]', 'limits/': '{}', 'sign-out/x': '1' }
  const others = { 'rules/a/b': '[]', 'identity/a/b/0f': '[]', 'key/1': '{"tenant":"b"}', 'key/2': '{"tenant":""}' }
  const { settings } = await restore(await archiveOf({ ...own, ...others }), '--tenant', 'a')
  expect(settings).toEqual({ ...own, 'key/0000000000000000': expect.stringContaining('revokedAt') })
})

test('joined tenants keep their limits and the latest sign-outs', async () => {
  const a = await archiveOf({ 'limits/': '{"documents":1,"bytes":2}', 'limits/a': '{"bytes":3}', 'sign-out/x': '9' })
  const b = await archiveOf({ 'rules/b': '[]', 'sign-out/x': '10' })
  const expected = { 'limits/a': '{"documents":1,"bytes":3}', 'rules/b': '[]', 'sign-out/x': '10' }
  expect((await restore(a, b)).settings).toEqual(expected)
})

test('backups that cannot be joined create no store', async () => {
  const a = await archiveOf({ 'rules/a': '[]', custom: '1' })
  const refused = (words: string) => ({ stderr: expect.stringContaining(words) })
  expect(await restore(a, a)).toEqual(refused('more than one backup'))
  expect(await restore(a, await archiveOf({ custom: '2' }))).toEqual(refused('different values'))
  expect(await restore(a, await archiveOf({}, ['export']))).toEqual(refused('DATA_NOT_BACKUP'))
})

test('webhooks are restored on request, and never start beyond the end of the log', async () => {
  const hook = (id: string) => ({ [`own/webhooks/${id}`]: JSON.stringify({ id, tenant: id, after: 7 }) })
  const file = await archiveOf({ 'rules/a': '[]', ...hook('a'), ...hook('b') }, ['backup', '--webhooks'])
  expect((await restore(file)).places).toEqual({})
  const { places } = await restore(file, '--webhooks', '--tenant', 'a')
  expect(places).toEqual({ 'own/webhook-places/a': '{"position":0}' })
})
