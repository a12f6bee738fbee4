/** Nothing is granted without its line in the audit log. Revocations do not wait for theirs. */
import { randomBytes } from 'node:crypto'
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readStore } from '@joinery/storage/archive'
import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { expect, onTestFinished, test } from 'vitest'
import { closedUrl } from '../../../../scripts/vitest/closed-port.ts'
import { checkAuditFile, openAuditFile, openKeyRing } from '../../src/index.ts'
import { startPeople } from '../live/people.ts'

const PLAN = 'docs/plan'
const hook = { url: `${closedUrl}/secret-path`, documents: 'none/*' }

async function started() {
  const folder = mkdtempSync(join(tmpdir(), 'joinery-audit-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'audit.jsonl')
  const audit = await openAuditFile({ path, nowMs: Date.now })
  onTestFinished(() => audit.close())
  const store = memoryStore()
  const at = await startPeople({ store, audit, privateWebhooks: true })
  await at.call('ann', 'PUT', PLAN, { type: 'lww', value: 1 })
  await at.call('ann', 'PUT', `${PLAN}/access/user:ben`, { role: 'writer' })
  const lines = () =>
    readFileSync(path, 'utf8')
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line))
  return { ...at, store, audit, path, lines }
}

/** Everything stored, except the places that webhooks save in the background. */
async function contentOf(store: Store): Promise<unknown[]> {
  const items: unknown[] = []
  for await (const item of readStore(store, { content: 'everything' })) {
    if (item.type !== 'value' || !item.name.includes('place')) items.push(item)
  }
  return items
}

test('while the log cannot be written, nothing is granted and the server is not ready', async () => {
  const { call, url, store, audit, path, lines } = await started()
  const rule = { documents: '*', who: 'user:ben' }
  await call('backend', 'PUT', 'access/rules', { ...rule, role: 'reader' })
  const restriction = { documents: 'pl*', who: 'user:ben' }
  await call('backend', 'PUT', 'access/rules', { ...restriction, role: 'none', fields: { title: 'owner' } })
  const { token } = (await call('ann', 'POST', `${PLAN}/invitations`, { role: 'reader' })).json
  const keys = await openKeyRing({ store, audit, random: randomBytes, now: Date.now })
  const before = await contentOf(store)
  renameSync(path, `${path}.away`)
  mkdirSync(path)
  const requests: Parameters<typeof call>[] = [
    ['ann', 'PUT', `${PLAN}/access/user:cleo`, { role: 'reader' }],
    ['ann', 'PUT', `${PLAN}/access/user:ben`, { role: 'owner' }],
    ['ann', 'POST', `${PLAN}/invitations`, { role: 'reader' }],
    ['cleo', 'POST', `${PLAN}/access`, { invitation: token }],
    ['backend', 'PUT', 'access/rules', { ...rule, role: 'owner' }],
    ['backend', 'DELETE', `access/rules?${new URLSearchParams(restriction)}`],
    ['backend', 'POST', 'webhooks', hook],
  ]
  const refused = { status: 503, json: { title: 'The audit log cannot be written' } }
  for (const request of requests) expect(await call(...request), request.join(' ')).toMatchObject(refused)
  await expect(keys.create({ tenant: 'acme', name: 'second' })).rejects.toThrow('audit log')
  expect(await contentOf(store)).toEqual(before)
  const ready = await fetch(`${url}/readyz`)
  expect({ status: ready.status, json: await ready.json() }).toMatchObject(refused)
  expect((await call('ann', 'PUT', PLAN, { type: 'lww', value: 2 })).status).toBe(200)

  rmSync(path, { recursive: true, force: true })
  await expect.poll(async () => (await fetch(`${url}/readyz`)).status).toBe(200)
  expect(lines()).toMatchObject([{ event: 'log resumed', previous: (await checkAuditFile(`${path}.away`)).last }])
})

test('access is taken away while the log cannot be written, and recorded afterwards', async () => {
  const { call, url, path, lines, logged } = await started()
  const rule = { documents: '*', who: 'user:dora' }
  await call('backend', 'PUT', 'access/rules', { ...rule, role: 'writer' })
  await call('ann', 'PUT', `${PLAN}/access/user:eve`, { role: 'reader' })
  const { invitation } = (await call('ann', 'POST', `${PLAN}/invitations`, { role: 'reader' })).json
  const { id } = (await call('backend', 'POST', 'webhooks', hook)).json
  renameSync(path, `${path}.away`)
  mkdirSync(path)
  const requests: Parameters<typeof call>[] = [
    ['ann', 'PUT', `${PLAN}/access/user:ben`, { role: 'reader' }],
    ['ann', 'DELETE', `${PLAN}/access/user:ben`],
    ['ann', 'DELETE', `${PLAN}/invitations?id=${invitation.id}`],
    ['backend', 'PUT', 'access/rules', { ...rule, role: 'reader' }],
    ['backend', 'DELETE', `access/rules?${new URLSearchParams(rule)}`],
    ['backend', 'DELETE', `webhooks?id=${id}`],
    ['backend', 'DELETE', 'people/user:fred/tokens'],
    ['backend', 'DELETE', 'people/user:eve'],
  ]
  for (const request of requests) expect((await call(...request)).status, request.join(' ')).toBe(200)
  for (const who of ['ben', 'dora', 'eve']) expect((await call(who, 'GET', PLAN)).status, who).toBe(403)
  expect((await call('ann', 'GET', `${PLAN}/invitations`)).json.invitations).toEqual([])
  const inServerLog = logged.flatMap((line) => JSON.parse(line).audit ?? [])
  expect(inServerLog.map(({ event }) => event).join(', ')).toBe(
    'grant, grant, invitation removed, rule, rule removed, webhook removed, signed out, erasure begun, person erased',
  )

  rmSync(path, { recursive: true })
  await expect.poll(async () => (await fetch(`${url}/readyz`)).status).toBe(200)
  expect(lines().filter(({ event }) => event !== 'log resumed')).toMatchObject(inServerLog)
  expect((await checkAuditFile(path)).isBroken).toBe(false)
})

test('webhooks are recorded with their author and without their path', async () => {
  const { call, lines } = await started()
  await call('backend', 'PUT', 'access/rules', { documents: '*', who: 'user:ann', role: 'owner' })
  const { id } = (await call('ann', 'POST', 'webhooks', hook)).json
  await call('ann', 'DELETE', `webhooks?id=${id}`)
  const about = { webhook: { id, origin: closedUrl }, by: { subject: 'user:ann' } }
  expect(lines()).toMatchObject([
    { event: 'grant', who: 'user:ben' },
    { event: 'rule' },
    { event: 'webhook added', ...about },
    { event: 'webhook removed', ...about },
  ])
  expect(JSON.stringify(lines())).not.toContain('secret-path')
})

test('an action that fails after its line gets a second one', async () => {
  const { call, store, lines } = await started()
  store.commit = () => Promise.reject(new Error('the disk has failed'))
  expect((await call('ann', 'PUT', `${PLAN}/access/user:cleo`, { role: 'reader' })).status).toBe(500)
  const [, grant, failed] = lines()
  expect([grant, failed]).toMatchObject([{ who: 'user:cleo' }, { event: 'failed', line: failed.previous }])
})
