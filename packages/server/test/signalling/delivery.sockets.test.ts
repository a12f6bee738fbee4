import { createHmac } from 'node:crypto'
import { Doc, decodeUtf8, defineSchema, encodeUtf8, lww } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { encodeFrame, type Frame, type Hello } from '@joinery/sync'
import { deliveryChannel } from '@joinery/sync/internal'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { SyncServerOptions } from '../../src/index.ts'
import { identityOf, type PeopleServer, startPeople } from '../live/people.ts'
import { hello, openRaw, subscribe } from '../live/raw-client.ts'

const schema = defineSchema({ title: lww<string>() })

async function connect(at: PeopleServer, who: string, document = 'doc', credential = who) {
  const raw = await openRaw(at.wsUrl)
  onTestFinished(() => raw.socket.terminate())
  raw.send({ ...(hello(who, identityOf(who).tenant) as Hello), credential }, subscribe(document))
  const { handle, incarnation } = await raw.next('subscribed')
  const heard = () =>
    (raw.heard as Frame[]).flatMap((frame) =>
      frame.kind === 'extension' ? [JSON.parse(decodeUtf8(frame.payload))] : [],
    )
  function send(request: unknown): void {
    const payload = encodeUtf8(JSON.stringify(request))
    raw.socket.send(encodeFrame({ kind: 'request-extension', handle, channel: deliveryChannel, payload }))
  }
  async function ask(request: object): Promise<string> {
    const id = heard().length
    const outcome = () => heard().find((message) => message.id === id)?.outcome
    send({ id, ...request })
    await expect.poll(outcome).toBeDefined()
    return outcome()
  }
  function sign(title: string, node = who) {
    const { key, ticket } = heard().findLast(({ kind }) => kind === 'key')
    const change = new Doc({ schema, actor: newActor(node), incarnation }).change((root) => root.title.set(title))!
    const signature = createHmac('sha256', Buffer.from(key, 'base64')).update(change).digest().toString('base64', 0, 16)
    return { kind: 'deliver', ticket, changes: [[Buffer.from(change).toString('base64'), signature]] } as const
  }
  await ask({ kind: 'key' })
  return { raw, send, ask, sign }
}

const grant = (at: PeopleServer, user: string, role: string) =>
  at.call('backend', 'PUT', `docs/doc/access/user:${user}`, { role })
const titleAt = async (at: PeopleServer) => (await at.call('backend', 'GET', 'docs/doc')).json.value.title

async function start(options?: SyncServerOptions) {
  const at = await startPeople(options)
  await at.call('backend', 'PUT', 'docs/doc', { type: 'doc', value: {} })
  for (const [user, role] of Object.entries({ cal: 'owner', ann: 'writer', ben: 'reader' })) await grant(at, user, role)
  return { at, ann: await connect(at, 'ann'), ben: await connect(at, 'ben') }
}

it("stores a change under its author's name, once, also from a reader and after a restart", async () => {
  const medium = memoryMedium()
  const store = memoryStore({ medium })
  const before = await start({ store })
  const signed = before.ann.sign('hers')
  await before.at.sync.close()
  await store.close()
  const at = await startPeople({ store: memoryStore({ medium }) })
  const ben = await connect(at, 'ben')
  expect([await ben.ask(signed), await ben.ask(signed), await titleAt(at)]).toEqual(['done', 'done', 'hers'])
  expect(JSON.stringify((await at.call('backend', 'GET', 'docs/doc/history')).json)).toContain('"who":"user:ann"')
})

it("applies the author's present role, not the courier's", async () => {
  const { at, ann } = await start()
  await grant(at, 'ann', 'reader')
  expect(await (await connect(at, 'cal')).ask(ann.sign('hers'))).toBe('refused')
})

it('takes only what the holder of the ticket has signed, as its own node', async () => {
  const { at, ann, ben } = await start()
  const [signed, other] = [ann.sign('hers'), ben.sign('his', 'ann')]
  const [[change, signature]] = signed.changes
  for (const altered of [
    { changes: other.changes },
    { changes: [[other.changes[0][0], signature]] },
    { changes: [[change, '']] },
    { ticket: signed.ticket.slice(4) },
    { ticket: '' },
  ]) {
    expect(await ben.ask({ ...signed, ...altered })).toBe('undeliverable')
  }
  expect([await ben.ask(ann.sign('as Cal', 'cal')), await titleAt(at)]).toEqual(['refused', undefined])
  ben.send({ ...signed, changes: 1 })
  expect(await ben.raw.next('goodbye')).toMatchObject({ code: 'malformed' })
})

it.each([
  ['document', 'ben', 'second'],
  ['tenant', 'other:ben', 'doc'],
])('takes no ticket of another %s', async (_, who, id) => {
  const { at, ann } = await start()
  await at.call(who, 'PUT', `docs/${id}`, { type: 'doc', value: {} })
  expect(await (await connect(at, who, id)).ask(ann.sign('hers'))).toBe('undeliverable')
})

it('ends a ticket when its holder revokes it or is signed out', async () => {
  const { at, ann, ben } = await start()
  const withdrawn = ann.sign('withdrawn')
  await ann.ask({ kind: 'revoke' })
  expect([await ben.ask(withdrawn), await ben.ask(ann.sign('next'))]).toEqual(['undeliverable', 'done'])
  await at.call('backend', 'DELETE', 'people/user:ann/tokens')
  expect(await ben.ask(ann.sign('late'))).toBe('undeliverable')
})

it('ends a ticket after a day', async () => {
  const { now } = Date
  let hours = 0
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + hours * 3_600_000)
  onTestFinished(() => clock.mockRestore())
  const { at, ann } = await start()
  const [first, second] = [ann.sign('first'), ann.sign('second')]
  hours = 23
  expect(await (await connect(at, 'ben')).ask(first)).toBe('done')
  hours = 25
  expect(await (await connect(at, 'ben')).ask(second)).toBe('undeliverable')
})
