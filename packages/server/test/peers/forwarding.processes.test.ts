// Release test: starts many processes.
/** Several servers on one PostgreSQL, connected with each other: each document has a home that stores its writes. */
import { randomBytes } from 'node:crypto'
import { newActor } from '@joinery/core/system'
import { createDatabase, type Database } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { createDocumentService } from '../../src/document-service.ts'
import { preconditionOf } from '../../src/entity-tag.ts'
import { callers, connectedServers, editor, openStore, patient, startServer } from './servers.ts'

let postgres: Database
beforeAll(async () => {
  postgres = await createDatabase()
})
afterAll(() => postgres.remove())

test('changes of sessions at two servers are stored by one of them, and reach everybody', async () => {
  const [here, there] = await connectedServers(postgres.url, patient)
  const [mine, theirs] = callers('sessions')
  const [own, other] = [await editor(here.service, mine, 'plan'), await editor(there.service, theirs, 'plan')]
  const forwarded = (): number => here.forwards.stored + there.forwards.stored
  // Each server has to hear first that clients of the other one follow the document, too.
  let written = 0
  for (; forwarded() === 0; written += 2) await Promise.all([own.write(0), other.write(0)])
  const verdicts = await Promise.all([1, 2, 3, 4, 5].flatMap((n) => [own.write(n), other.write(n)]))
  expect(verdicts.map(({ accepted, refusal }) => [accepted, refusal])).toEqual(Array(10).fill([1, undefined]))
  written += 10
  await expect.poll(() => [own.document.feed.head, other.document.feed.head]).toEqual([written, written])
  expect((await here.service.get(mine, 'plan')).value).toEqual({ here: 5, there: 5 })
  expect([here, there].filter(({ forwards }) => forwards.stored > 0)).toHaveLength(1)
  expect(here.forwards.failed + there.forwards.failed).toBe(0)
})

test('who begins to follow a document hears of what is written at that moment through another server', async () => {
  const [here, there] = await connectedServers(postgres.url, { ...patient, newsMsMax: 60_000 })
  const [mine, theirs] = callers('joining')
  const increment = { type: 'gcounter', ops: [{ type: 'increment' }] } as const
  const joined = Array.from({ length: 20 }, async (_, i) => {
    const id = `clicks-${i}`
    await here.service.ops(mine, id, { ...increment, since: { version: 0 } })
    const wanted = { id, type: 'gcounter', actor: '', from: { by: 'nothing' } } as const
    const [{ document }] = await Promise.all([
      there.service.live.open(theirs, wanted),
      here.service.ops(mine, id, { ...increment, since: { version: 0 } }),
    ])
    await expect.poll(() => document.feed.head).toBe(2)
  })
  await Promise.all(joined)
})

test('a write over HTTP is carried out once, with its conditions and refusals', async () => {
  const [here, there] = await connectedServers(postgres.url, patient)
  const [mine] = callers('http')
  const ids = Array.from({ length: 12 }, (_, i) => `clicks-${i}`)
  for (const id of ids) {
    const put = await here.service.put(mine, id, { type: 'pncounter', value: 1 })
    expect(put).toMatchObject({ created: true, version: 1 })
    const ops = [{ type: 'increment' }] as const
    expect(await there.service.ops(mine, id, { type: 'pncounter', since: { version: 1 }, ops })).toMatchObject({
      snapshot: 2,
      version: 2,
    })
    const precondition = preconditionOf({ ifMatch: undefined, ifNoneMatch: '*' })
    await expect(here.service.put(mine, id, { type: 'pncounter', value: 9, precondition })).rejects.toMatchObject({
      code: 'CONDITION_FAILED',
      status: 412,
    })
    await expect(here.service.put(mine, id, { type: 'lww', value: 9 })).rejects.toMatchObject({
      code: 'TYPE_MISMATCH',
      status: 409,
    })
    expect(await there.service.remove(mine, id)).toMatchObject({ version: 3 })
  }
  expect(here.forwards.stored).toBeGreaterThan(0)
  expect(there.forwards.stored).toBeGreaterThan(0)
  expect(here.forwards.failed + there.forwards.failed).toBe(0)
})

test('a revert to an unknown version is refused alike by the home and through another server', async () => {
  const servers = await connectedServers(postgres.url, patient)
  const [mine] = callers('reverting')
  await servers[0].service.put(mine, 'plan', { type: 'doc', value: { title: { type: 'lww', value: 'Soup' } } })
  for (const { service } of servers) {
    const reverted = service.ops(mine, 'plan', {
      type: 'doc',
      since: { version: 0 },
      ops: [{ type: 'revert', version: 9 }],
    })
    await expect(reverted).rejects.toMatchObject({ code: 'VERSION_UNKNOWN', status: 404 })
  }
  expect(servers[0].forwards.stored + servers[1].forwards.stored).toBeGreaterThan(0)
})

test('large documents are no failure of the other server', async () => {
  const [here, there] = await connectedServers(postgres.url, patient)
  const [mine] = callers('large')
  const value = { one: 'x'.repeat(600_000), two: 'y'.repeat(600_000) }
  for (let i = 0; i < 6; i += 1) {
    // The request is too long for a message, and then the answer.
    await here.service.put(mine, `large-${i}`, { type: 'ormap', value })
    const ops = [{ type: 'set', key: 'title', value: 'Soup' }] as const
    const changed = await here.service.ops(mine, `large-${i}`, { type: 'ormap', since: { version: 1 }, ops })
    expect(changed).toMatchObject({ version: 2, snapshot: { title: 'Soup' } })
  }
  expect(here.forwards).toEqual({ stored: 0, failed: 0 })
  expect((await there.service.get(mine, 'large-0')).version).toBe(2)
})

test('limits of the tenant count once, whichever server stores a document', async () => {
  const [here, there] = await connectedServers(postgres.url, patient)
  const [mine] = callers('limited')
  await here.quotas.admin.set({ tenant: 'limited', settings: { documents: 6 } })
  await there.quotas.refresh()
  const put = (i: number) => here.service.put(mine, `limited-${i}`, { type: 'lww', value: 1 }).catch((error) => error)
  const answers = []
  for (let i = 0; i < 12; i += 1) answers.push(await put(i))
  expect(answers.filter(({ created }) => created)).toHaveLength(6)
  expect(answers.filter(({ code }) => code === 'QUOTA_EXCEEDED')).toHaveLength(6)
  expect(here.forwards.stored).toBeGreaterThan(0)
})

test('what the home does not answer in time is stored here, once', async () => {
  // No server answers this fast, so that each write is carried out by both.
  const [here, there] = await connectedServers(postgres.url, { answerMsMax: 0, busyMsMax: 0, restMs: 0 })
  const [mine, theirs] = callers('late')
  const ops = [{ type: 'increment' }] as const
  for (let i = 0; i < 10; i += 1) {
    for (const { service } of [here, there])
      await service.ops(mine, `clicks-${i}`, { type: 'gcounter', since: { version: 0 }, ops })
  }
  expect(here.forwards.failed + there.forwards.failed).toBeGreaterThan(0)
  for (let i = 0; i < 10; i += 1) {
    await expect.poll(() => here.service.get(mine, `clicks-${i}`)).toMatchObject({ value: 2, version: 2 })
  }
  const [own, other] = [await editor(here.service, mine, 'plan'), await editor(there.service, theirs, 'plan')]
  for (let n = 1; n <= 20; n += 1) {
    const verdicts = await Promise.all([own.write(n), other.write(n)])
    expect(verdicts).toMatchObject([{ accepted: 1 }, { accepted: 1 }])
  }
  const shown = { value: { here: 20, there: 20 }, version: 40 }
  for (const { service } of [here, there]) await expect.poll(() => service.get(mine, 'plan')).toMatchObject(shown)
})

test('a server that stops leaves its documents to the others at once', async () => {
  const [here, there] = await connectedServers(postgres.url)
  const [mine, theirs] = callers('stopped')
  const [own, other] = [await editor(here.service, mine, 'plan'), await editor(there.service, theirs, 'plan')]
  await own.write(1)
  await other.write(1)
  const writing = Array.from({ length: 20 }, (_, n) => own.write(n))
  await there.network.close()
  for (const verdict of await Promise.all(writing)) expect(verdict).toMatchObject({ accepted: 1 })
  expect(await own.write(21)).toMatchObject({ accepted: 1 })
  expect((await here.service.get(mine, 'plan')).value).toEqual({ here: 21, there: 1 })
})

test('servers that cannot connect with each other store what they receive themselves', async () => {
  const [here, there] = [await startServer(postgres.url), await startServer(postgres.url, { secret: randomBytes(32) })]
  const apart = { running: 1, unreachable: 1 }
  await expect.poll(() => [here.known, there.known]).toEqual([apart, apart])
  const [mine, theirs] = callers('apart')
  const [own, other] = [await editor(here.service, mine, 'plan'), await editor(there.service, theirs, 'plan')]
  for (let n = 1; n <= 20; n += 1) {
    expect(await Promise.all([own.write(n), other.write(n)])).toMatchObject([{ accepted: 1 }, { accepted: 1 }])
  }
  const shown = { value: { here: 20, there: 20 }, version: 40 }
  for (const { service } of [here, there]) await expect.poll(() => service.get(mine, 'plan')).toMatchObject(shown)
  expect([here.forwards, there.forwards]).toEqual(Array(2).fill({ stored: 0, failed: 0 }))
})

test('a server without connections works beside connected ones', async () => {
  const [here, there] = await connectedServers(postgres.url, patient)
  const alone = createDocumentService({
    store: await openStore(postgres.url),
    actor: newActor('server'),
    newIncarnation: () => randomBytes(16).toString('base64url'),
    nowMs: () => Date.now(),
  })
  const [mine, theirs] = callers('upgrade')
  const editors = [
    await editor(here.service, mine, 'plan'),
    await editor(there.service, { ...mine, node: 'there' }, 'plan'),
    await editor(alone, { ...theirs, node: 'beside' }, 'plan'),
  ]
  for (let n = 1; n <= 20; n += 1) {
    const verdicts = await Promise.all(editors.map((each) => each.write(n)))
    expect(verdicts).toMatchObject(Array(3).fill({ accepted: 1 }))
  }
  const shown = { value: { here: 20, there: 20, beside: 20 }, version: 60 }
  for (const service of [here.service, there.service, alone]) {
    await expect.poll(() => service.get(mine, 'plan')).toMatchObject(shown)
  }
  for (const { document } of editors) await expect.poll(() => document.feed.head).toBe(60)
})
