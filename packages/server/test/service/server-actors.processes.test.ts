/**
 * Servers on one store write under actors of their own, also in the eyes of the others: no client can write as one of
 * them.
 */
import { randomBytes } from 'node:crypto'
import { Doc, defineSchema, encodeBundle, HybridClock, openChange, orSet } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { postgresStore } from '@joinery/storage/postgres'
import type { Principal, SessionRefusal, Store } from '@joinery/sync'
import { createDatabase, type Database } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import type { DocumentService } from '../../src/document-service.ts'
import { createDocumentService } from '../../src/document-service.ts'
import { serverActor, serverActors } from '../../src/documents/server-actor.ts'
import type { OpsRequest } from '../../src/types.ts'

let postgres: Database
beforeAll(async () => {
  postgres = await createDatabase()
})
afterAll(() => postgres.remove())

const schema = defineSchema({ items: orSet<string>() })
const tenant = 'acme'
const phone: Principal = { tenant, node: 'phone' }

interface Started {
  readonly store: Store
  readonly service: DocumentService
}

async function start(): Promise<Started> {
  const store = await postgresStore({ url: postgres.url })
  onTestFinished(() => store.close())
  const actor = await serverActor({ store, clock: new HybridClock(Date.now), epoch: () => randomBytes(12) })
  const newIncarnation = () => randomBytes(16).toString('base64url')
  const servers = await serverActors(store)
  return { store, service: createDocumentService({ store, actor, servers, newIncarnation, nowMs: Date.now }) }
}

const adding = (elem: string): OpsRequest => ({
  type: 'doc',
  since: { version: 0 },
  ops: [{ path: ['items'], of: 'orset', type: 'add', elem }],
})

/** What becomes of the document between the change of the server and the client's. */
const meanwhile = {
  'in its history': async () => {},
  'in a snapshot': async ({ service }: Started) => void (await service.compact({ scope: {}, keepVersions: 0 })),
  'in a snapshot of an earlier version': async ({ store, service }: Started, id: string) => {
    await service.compact({ scope: {}, keepVersions: 0 })
    const key = { tenant, id }
    const [head, snapshot] = [await store.head(key), await store.snapshot(key)]
    const attributes = snapshot!.attributes.replaceAll(',"server"]', ']')
    expect(attributes).not.toBe(snapshot!.attributes)
    await store.compact(key, { ...snapshot!, attributes }, head!.compactedVersion)
  },
}

const people = [undefined, 'user:eve'].flatMap((subject) =>
  Object.entries(meanwhile).map(([name, pass]) => ({ name, pass, subject })),
)

test.each(people)('no client can write as another server, $name: $subject', async ({ pass, subject, name }) => {
  const here = await start()
  const id = `${name} ${subject}`
  await here.service.ops(phone, id, adding('bread'))
  const [entry] = await here.store.log({ tenant, id }, { after: 0, limit: 1 })
  const { change } = entry!
  await pass(here, id)
  const there = await start()
  const { actor } = openChange(change).header
  const imposter = Doc.load([change], { schema, actor: { ...newActor('server'), id: actor } })
  const forged = imposter.change(({ items }) => items.add('poison')) as Uint8Array
  const eve: Principal = { tenant, node: 'server', ...(subject !== undefined && { subject, role: 'writer' }) }
  const { document } = await there.service.live.open(eve, { id, type: 'doc', actor, from: { by: 'nothing' } })
  const submission = { principal: eve, source: {}, type: 'doc', payload: encodeBundle([forged]), mayRecover: false }
  const verdict = await document.submit(submission)
  document.release()
  expect((verdict.refusal as SessionRefusal | undefined)?.code).toBe('permission_denied')
  expect((await there.service.get(phone, id)).value).toEqual({ items: ['bread'] })
  // A device may have this name, and writes under actors of its own.
  const device = new Doc({ schema, actor: newActor('server'), incarnation: document.incarnation })
  const payload = encodeBundle([device.change(({ items }) => items.add('milk')) as Uint8Array])
  const { document: again } = await there.service.live.open(eve, {
    id,
    type: 'doc',
    actor: '',
    from: { by: 'nothing' },
  })
  expect(await again.submit({ ...submission, payload })).toMatchObject({ accepted: 1 })
  again.release()
})
