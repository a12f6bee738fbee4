/** `joinery access`: rules of a tenant, on a running server. */
import { expect, test } from 'vitest'
import { joineryHere } from './joinery.ts'
import { serveHere } from './start-here.ts'

test('rules are set, listed, explained and removed', async () => {
  const server = await serveHere(['--store', 'memory:'])
  const access = async (...args: string[]) => {
    const { code, stdout, stderr } = await joineryHere(['access', ...args, '--url', server.url, '--tenant', 'acme'])
    return code === 0 ? stdout : `${code} ${stderr}`
  }
  expect(await access('ls')).toBe('')
  const fields = ['--field', 'settings=owner', '--field', 'comments=commenter']
  const line = 'plans/*\tgroup:design\twriter\tsettings=owner\tcomments=commenter\n'
  expect(await access('set', 'plans/*', 'group:design', 'writer', ...fields)).toBe(line)
  expect(await access('set', '*', 'user:ann', 'owner')).toBe(`${line}*\tuser:ann\towner\n`)
  expect(await access('explain', 'user:ben', 'write', 'plans/a', '--groups', 'design')).toBe(
    'yes\ta rule for plans/* gives it to group:design\n',
  )
  expect(await access('explain', 'user:ben', 'read', 'plans/a')).toMatch(/^no\tno access to this document/)
  expect(await access('rm', 'plans/*', 'group:design')).toBe('*\tuser:ann\towner\n')
  expect(JSON.parse(await access('ls', '--json'))).toEqual([{ documents: '*', who: 'user:ann', role: 'owner' }])
  expect(await access('set', '*', 'ann', 'owner')).toMatch(/^[12] [\s\S]*"ann" is not user:ID/)
  expect(await access('set', '*', 'user:ann', 'boss')).toMatch(/^[12] [\s\S]*BODY_INVALID/)
  expect(await access('set', '*', 'user:ann', 'owner', '--field', 'x')).toMatch(/^2 [\s\S]*such as settings=owner/)
  expect(await server.stop()).toBe(0)
})

test('what names a person is shown and erased', async () => {
  const server = await serveHere(['--store', 'memory:'])
  const access = async (...args: string[]) => {
    const { code, stdout, stderr } = await joineryHere(['access', ...args, '--url', server.url, '--tenant', 'acme'])
    return code === 0 ? stdout : `${code} ${stderr}`
  }
  await access('set', 'plans/*', 'user:ben', 'writer')
  expect(await access('person', 'show', 'user:ben')).toBe('rule\tplans/*\twriter\n')
  expect(await access('person', 'erase', 'user:ben')).toMatch(
    /^erased\troles\t0\n[\s\S]*erased\trules\t1\n[\s\S]*remains\t/,
  )
  expect(await access('person', 'show', 'user:ben')).toBe('')
  expect(JSON.parse(await access('person', 'erase', 'user:ben', '--json'))).toMatchObject({ erased: { rules: 0 } })
  expect(await access('sign-out', 'user:ben')).toMatch(/^signed out\tuser:ben\t\d{4}-/)
  expect(JSON.parse(await access('sign-out', 'user:ben', '--token', 't1', '--json'))).toMatchObject({ token: 't1' })
  expect(await access('sign-out', 'node:kiosk')).toMatch(/^2 [\s\S]*joinery keys revoke/)
  expect(await access('person', 'show', 'ben')).toMatch(/^2 [\s\S]*user:ID, node:NAME or key:ID/)
  expect(await server.stop()).toBe(0)
})
