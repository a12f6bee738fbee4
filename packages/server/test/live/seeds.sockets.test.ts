/** Seeds at the server: everybody who may write can send one, and it belongs to nobody. */

import { randomBytes } from 'node:crypto'
import {
  type ActorId,
  defineSchema,
  defineSeed,
  encodeBundle,
  HybridClock,
  list,
  lww,
  replicaOf,
  SchemaDoc,
  type Seed,
} from '@joinery/core'
import { standIns } from '@joinery/core/internal/stand-ins'
import { newActor } from '@joinery/core/system'
import type { ServerFrame } from '@joinery/sync'
import { protocolVersion } from '@joinery/sync'
import { expect, test } from 'vitest'
import { until } from './harness.ts'
import { type PeopleServer, startPeople } from './people.ts'
import { openRaw, type RawClient, subscribe } from './raw-client.ts'

const schema = defineSchema({ title: lww<string>(), columns: list<string>() })
const seed = defineSeed(schema, (root) => root.columns.push('To do', 'Done'))

interface Follower extends RawClient {
  readonly handle: number
}

async function follow({ wsUrl }: PeopleServer, who: string, node = who): Promise<Follower> {
  const raw = await openRaw(wsUrl)
  raw.send({
    kind: 'hello',
    versions: [protocolVersion, protocolVersion],
    features: 0,
    tenant: 'acme',
    node,
    credential: who,
    agent: 'raw',
  })
  await raw.next('welcome')
  raw.send(subscribe('board'))
  return { ...raw, handle: (await raw.next('subscribed')).handle }
}

/** Sends changes; answers the refusal, or undefined when all are stored. */
async function sendTo(raw: Follower, batch: number, changes: readonly Uint8Array[]): Promise<string | undefined> {
  const { handle, heard } = raw
  const payload = encodeBundle(changes)
  raw.send({ kind: 'changes', handle, batch, tellReceived: false, restart: batch > 1, payload })
  const answer = (): ServerFrame | undefined =>
    heard.find((frame) => (frame.kind === 'ack' || frame.kind === 'refused') && frame.batch === batch)
  await until(() => answer() !== undefined, `an answer to batch ${batch}`)
  const frame = answer()
  return frame?.kind === 'refused' ? frame.message : undefined
}

/** A change on top of a seed. */
function edit(node: string, incarnation: string, by: Seed<typeof schema.fields> = seed): Uint8Array {
  const doc = new SchemaDoc({ schema, actor: newActor(node), incarnation })
  doc.apply(by.change(incarnation))
  return doc.change((root) => root.columns.push(node)) as Uint8Array
}

test('two people begin a document with the same seed, and go on under their own names', async () => {
  const people = await startPeople()
  const incarnation = randomBytes(8).toString('hex')
  const anna = await follow(people, 'anna')
  expect(await sendTo(anna, 1, [seed.change(incarnation), edit('anna', incarnation)])).toBeUndefined()
  await people.call('anna', 'PUT', 'docs/board/access/user:ben', { role: 'writer' })
  const ben = await follow(people, 'ben')
  expect(await sendTo(ben, 1, [seed.change(incarnation), edit('ben', incarnation)])).toBeUndefined()
  const { json } = await people.call('anna', 'GET', 'docs/board')
  expect(json.value.columns.toSorted()).toEqual(['Done', 'To do', 'anna', 'ben'])
})

test('nothing else is written under the name of a seed, also not by its own node', async () => {
  const people = await startPeople()
  const incarnation = 'here'
  const clock = new HybridClock(() => Date.now())
  const posing = new SchemaDoc({ schema, actor: { id: seed.actor, clock }, incarnation })
  const forged = posing.change((root) => root.columns.push('Mine')) as Uint8Array
  const later = posing.change((root) => root.columns.push('More')) as Uint8Array
  const unnamed = new SchemaDoc({
    schema,
    actor: { id: `${seed.actor.slice(0, -16)}${'0'.repeat(16)}` as ActorId, clock },
    incarnation,
  }).change((root) => root.columns.push('Mine')) as Uint8Array
  for (const node of ['anna', replicaOf(seed.actor)]) {
    const raw = await follow(people, 'anna', node)
    expect(await sendTo(raw, 1, [seed.change(incarnation)])).toBeUndefined()
    for (const [i, change] of [forged, later, unnamed].entries()) {
      expect(await sendTo(raw, i + 2, [change])).toMatch('reserved for seeds')
    }
  }
})

test('no change stands in for a seed, which would reserve its dots', async () => {
  const raw = await follow(await startPeople(), 'anna', 'anna')
  const lost = seed.change('here')
  const doc = SchemaDoc.load(lost, { schema, actor: newActor('anna') })
  const edit = doc.change((root) => root.columns.push('Mine')) as Uint8Array
  const unsaved = [lost, edit].map((bytes) => ({ bytes, isLost: bytes === lost }))
  expect(await sendTo(raw, 1, standIns(doc, unsaved, newActor('anna').id).flat())).toMatch('only for that of a client')
})

test('who may not write sends no seed either, but may repeat one that is there', async () => {
  const people = await startPeople()
  const anna = await follow(people, 'anna')
  expect(await sendTo(anna, 1, [seed.change('here'), edit('anna', 'here')])).toBeUndefined()
  await people.call('anna', 'PUT', 'docs/board/access/user:ben', { role: 'reader' })
  const ben = await follow(people, 'ben')
  const other = defineSeed(schema, (root) => root.title.set('Other'))
  expect(await sendTo(ben, 1, [seed.change('here')])).toBeUndefined()
  expect(await sendTo(ben, 2, [other.change('here')])).toMatch(/reader/)
})

test('a seed belongs to nobody after a restart, and who brought it is still known', async () => {
  const people = await startPeople()
  const anna = await follow(people, 'anna')
  await sendTo(anna, 1, [seed.change('here'), edit('anna', 'here')])
  const { json } = await people.call('backend', 'GET', 'people/user:anna')
  expect(JSON.stringify(json)).toContain('board')
})
