/** `joinery access closed` and `reopen`. */
import { join } from 'node:path'
import { Doc } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { sqliteStore } from '@joinery/storage/sqlite'
import { expect, test } from 'vitest'
import { joineryHere, temporaryDirectory } from './joinery.ts'
import { serveHere } from './start-here.ts'

const suspended = { 'user:ben': 'writer', 'user:cleo': 'reader', rules: 'none' }
const documents = {
  'plans/a': { access: { 'user:ann': 'owner', rules: 'none' }, suspended },
  salaries: { access: { 'user:ben': 'reader' }, suspended: {} },
  unowned: { access: { 'user:ben': 'writer', rules: 'none' }, suspended: { rules: 'none' } },
  solo: { access: { 'user:ann': 'owner' }, suspended: {} },
  shared: { access: { 'user:ann': 'owner' } },
}

async function fill(path: string): Promise<void> {
  const store = await sqliteStore({ path })
  for (const [id, roles] of Object.entries(documents)) {
    const doc = new Doc({ actor: newActor('ann'), incarnation: 'one' })
    const change = doc.change(() => {}, { evenIfEmpty: true }) as Uint8Array
    const entries = [{ change, attributes: JSON.stringify({ node: 'ann', time: '', op: { type: 'change' } }) }]
    const attributes = JSON.stringify({ type: 'doc', base: 0, ...roles })
    await store.commit({
      key: { tenant: 'acme', id },
      expectedVersion: 0,
      kind: 'begin',
      incarnation: 'one',
      attributes,
      entries,
    })
  }
  await store.close()
}

test('closed documents are listed and reopened', async () => {
  const path = join(temporaryDirectory(), 'store')
  await fill(path)
  const server = await serveHere(['--store', `sqlite:${path}`])
  const access = async (...args: string[]) => {
    const finished = await joineryHere(['access', ...args, '--url', server.url, '--tenant', 'acme'])
    return finished.code === 0 ? finished.stdout : `${finished.code} ${finished.stderr}`
  }
  const unowned = await joineryHere(['access', 'reopen', 'unowned', '--url', server.url, '--tenant', 'acme'])
  expect(unowned).toMatchObject({ code: 0, stderr: 'warning: unowned has no owner grant\n' })
  expect(await access('reopen', 'solo')).toBe('solo\tuser:ann=owner\n')
  expect(await access('closed')).toBe(
    'plans/a\tuser:ann=owner\tsuspended: user:ben=writer user:cleo=reader rules\nsalaries\tuser:ben=reader\tsuspended: -\n',
  )
  await access('set', 'pl*', 'user:ben', 'reader')
  await access('set', 'other/*', 'user:ben', 'reader')
  expect(await access('reopen', 'plans/*', '--grant', 'user:ben=none')).toMatch(
    /^2 .*rule for pl\* would give user:ben/,
  )
  expect(await access('explain', 'user:cleo', 'read', 'plans/a')).toMatch(/^no/)
  await access('rm', 'pl*', 'user:ben')
  expect(await access('reopen', 'plans/*', '--grant', 'user:ben=none')).toBe(
    'plans/a\tuser:ben=none user:cleo=reader rules\n',
  )
  expect(await access('explain', 'user:ben', 'read', 'plans/a')).toMatch(/^no/)
  expect(await access('explain', 'user:cleo', 'read', 'plans/a')).toMatch(/^yes/)
  expect(await access('reopen', '*')).toMatch(/^2 [\s\S]*stay closed: salaries/)
  await access('set', 'salaries', '*', 'reader')
  const given = ['--grant', 'user:ann=owner', '--grant', 'user:dan=none']
  expect(await joineryHere(['access', 'reopen', '*', ...given, '--url', server.url, '--tenant', 'acme'])).toMatchObject(
    {
      stdout: 'salaries\tuser:ann=owner user:dan=none\n',
      stderr: expect.stringContaining('user:dan can still read salaries'),
    },
  )
  expect(await access('closed')).toBe('')
  expect(await access('reopen', '*')).toMatch(/^2 [\s\S]*no closed document/)
  expect(await server.stop()).toBe(0)
})
