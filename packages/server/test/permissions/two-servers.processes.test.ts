/** Permissions where two servers share one PostgreSQL. */
import { randomBytes } from 'node:crypto'
import { Doc, defineSchema, encodeBundle, lww } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import type { From } from '@joinery/sync'
import { createDatabase, type Database } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { openRuleBook } from '../../src/permissions/rule-book.ts'
import type { Caller } from '../../src/types.ts'
import { callers, connectedServers, editor, openStore, patient, type Server } from '../peers/servers.ts'

let postgres: Database
beforeAll(async () => {
  postgres = await createDatabase()
})
afterAll(() => postgres.remove())

test('simultaneous changes of rules are all kept', async () => {
  const open = async () => openRuleBook({ store: await openStore(postgres.url), random: randomBytes })
  const [here, there] = [await open(), await open()]
  const ruleOf = (name: string) => ({ documents: '*', who: `user:${name}`, role: 'reader' }) as const
  const numbers = [...Array(10).keys()]
  for (const n of numbers) await here.set('rules', ruleOf(`old${n}`))
  await Promise.all(
    numbers.flatMap((n) => [here.remove('rules', ruleOf(`old${n}`)), there.set('rules', ruleOf(`new${n}`))]),
  )
  await here.refresh()
  expect(here.of('rules')).toEqual(numbers.map((n) => ruleOf(`new${n}`)))
})

const schema = defineSchema({ notes: lww<string>() })
const personOf = (tenant: string, name: string): Caller => ({ tenant, node: name, subject: `user:${name}` })

async function follow({ service }: Server, caller: Caller, id: string, from: From) {
  const { document } = await service.live.open(caller, { id, type: 'doc', actor: '', from, deflates: false })
  document.feed.follow({ wake() {}, ended() {} })
  return document
}

/** A device's copy of a document that was shared after the backup: the grant is an empty change of a server. */
function sharedCopy() {
  const doc = new Doc({ schema, actor: newActor('ann'), incarnation: 'life' })
  const change = doc.change(({ notes }) => notes.set('secret')) as Uint8Array
  const server = new Doc({ actor: newActor('server'), incarnation: 'life' })
  server.apply(change)
  doc.apply(server.change(() => {}, { evenIfEmpty: true }) as Uint8Array)
  const entries = [doc.actor.id, server.actor.id].map((actor) => [actor, doc.known(actor)] as const)
  const from: From = { by: 'vector', incarnation: 'life', entries, owns: true }
  return { from, snapshot: doc.snapshot(), changes: encodeBundle([change]) }
}

/** Resolves when `here` has heard of all documents that are followed `there`: notes arrive in order. */
async function untilHeard(here: Server, there: Server, tenant: string): Promise<void> {
  const [mine, theirs] = callers(tenant)
  for (let n = 0; here.forwards.stored === 0; n += 1) {
    await editor(there.service, theirs, `probe-${n}`)
    const own = await editor(here.service, mine, `probe-${n}`)
    for (const value of [1, 2, 3]) await own.write(value)
  }
}

test.each(['snapshot', 'changes'] as const)(
  'a lost document that comes back as %s is closed on both',
  async (way) => {
    const [here, there] = await connectedServers(postgres.url, patient)
    const [ann, cleo] = [personOf(way, 'ann'), personOf(way, 'cleo')]
    // Each server is the home of some of them.
    const ids = Array.from({ length: 16 }, (_, n) => `plan-${n}`)
    const watched = await Promise.all(ids.map((id) => follow(there, cleo, id, { by: 'nothing' })))
    await untilHeard(here, there, way)
    for (const id of ids) {
      const copy = sharedCopy()
      const document = await follow(here, ann, id, copy.from)
      const submission = { principal: ann, source: {}, type: 'doc', payload: copy[way], mayRecover: way === 'snapshot' }
      expect(await document.submit(submission)).toEqual({ accepted: 1, version: 1 })
      for (const { service } of [here, there]) {
        expect((await service.get(ann, id)).value).toEqual({ notes: 'secret' })
        await expect(service.get(cleo, id)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' })
      }
    }
    await expect.poll(() => watched.map(({ access }) => access.of(cleo).role)).toEqual(ids.map(() => 'none'))
  },
  60_000,
)
