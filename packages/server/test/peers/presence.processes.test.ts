// Release test: starts PostgreSQL for one scenario.
/** Who is present, and who may read, holds across connected servers. */
import { type HostedDocument, PresenceBoard } from '@joinery/sync'
import { createDatabase, type Database } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { callers, connectedServers, editor, type Server } from './servers.ts'

let postgres: Database
beforeAll(async () => {
  postgres = await createDatabase()
})
afterAll(() => postgres.remove())

const state = (text: string): Uint8Array => new Uint8Array(Buffer.from(text))

/** Somebody in a document, who sees the others. */
function visitor({ presence }: HostedDocument, session: string) {
  const others = new Map<string, string>()
  const events: string[] = []
  const leave = presence.watch({
    session,
    event: ({ who, payload }) => events.push(`${who}: ${Buffer.from(payload)}`),
    peers(peers) {
      for (const peer of peers) {
        if (peer.state.length === 0) others.delete(peer.node)
        else others.set(peer.node, Buffer.from(peer.state).toString())
      }
    },
  })
  const send = (text: string) =>
    PresenceBoard.broadcast(presence, { session, node: session, who: `user:${session}`, payload: state(text) })
  return {
    leave,
    events,
    send,
    say: (text: string) => presence.set(session, session, state(text)),
    others: () => [...others],
  }
}

async function visitors(
  tenant: string,
): Promise<[Server, Server, ReturnType<typeof visitor>, ReturnType<typeof visitor>]> {
  const [here, there] = await connectedServers(postgres.url)
  const [mine, theirs] = callers(tenant)
  const anna = visitor((await editor(here.service, mine, 'plan')).document, 'anna')
  anna.say('line 1')
  // He comes later, and finds her.
  const ben = visitor((await editor(there.service, theirs, 'plan')).document, 'ben')
  ben.say('line 7')
  return [here, there, anna, ben]
}

test('people at another server are seen, also those who came before, and leave', async () => {
  const [, , anna, ben] = await visitors('present')
  await expect.poll(() => [anna.others(), ben.others()]).toEqual([[['ben', 'line 7']], [['anna', 'line 1']]])
  anna.say('line 2')
  await expect.poll(ben.others).toEqual([['anna', 'line 2']])
  anna.leave()
  await expect.poll(ben.others).toEqual([])
  expect(anna.others()).toEqual([['ben', 'line 7']])
})

test('events reach people at another server once, and do not come back', async () => {
  const [, , anna, ben] = await visitors('events')
  await expect.poll(() => [anna.others().length, ben.others().length]).toEqual([1, 1])
  anna.send('ping')
  await expect.poll(() => ben.events).toEqual(['user:anna: ping'])
  ben.send('pong')
  await expect.poll(() => anna.events).toEqual(['user:ben: pong'])
  anna.send('end')
  await expect.poll(() => ben.events).toEqual(['user:anna: ping', 'user:anna: end'])
})

test('the last one at another server leaves with the document', async () => {
  const [here, there] = await connectedServers(postgres.url)
  const [mine, theirs] = callers('last')
  const anna = visitor((await editor(here.service, mine, 'plan')).document, 'anna')
  const { document } = await editor(there.service, theirs, 'plan')
  const ben = visitor(document, 'ben')
  ben.say('line 7')
  await expect.poll(anna.others).toEqual([['ben', 'line 7']])
  // As a session does it: in one turn.
  ben.leave()
  document.release()
  await expect.poll(anna.others).toEqual([])
})

test('people leave when their server does', async () => {
  const [, there, anna] = await visitors('gone')
  await expect.poll(anna.others).toEqual([['ben', 'line 7']])
  await there.network.close()
  await expect.poll(anna.others).toEqual([])
})

test('a role that is taken away through one server counts at the other at once', async () => {
  const [here, there] = await connectedServers(postgres.url)
  const [backend] = callers('revoked')
  const ben = { ...callers('revoked')[1], subject: 'user:ben' }
  await here.service.put(backend, 'plan', { type: 'doc', value: {} })
  await here.service.access?.set(backend, 'plan', { who: 'user:ben', role: 'writer' })
  const { document } = await there.service.live.open(ben, {
    id: 'plan',
    type: 'doc',
    actor: '',
    from: { by: 'nothing' },
  })
  expect(document.access?.of(ben)).toMatchObject({ role: 'writer' })
  await here.service.access?.set(backend, 'plan', { who: 'user:ben', role: 'none' })
  await expect.poll(() => document.access?.of(ben)).toMatchObject({ role: 'none' })
})
