/** The vectors of format 2 in docs/protocol/encryption.md, which must never change. */
import { readFileSync } from 'node:fs'
import { SchemaDoc } from '@joinery/core'
import { expect, it } from 'vitest'
import { carrierSchema, envelopeAt, envelopeIds, keyRecords, saltsOf } from '../../src/encrypted/content/carrier.ts'
import { inspect, isAccepted } from '../../src/encrypted/content/inspect.ts'
import { replay } from '../../src/encrypted/content/replay.ts'
import { toBytes } from '../../src/encrypted/crypto/base64url.ts'
import { recoveryKeyOf, unlock } from '../../src/encrypted/identity/identity-log.ts'
import { DocumentKeys } from '../../src/encrypted/keys/document-keys.ts'
import { headsOf } from '../../src/encrypted/keys/key-log.ts'
import { Membership } from '../../src/encrypted/keys/membership.ts'
import { unconfirmedTakeover } from '../../src/encrypted/keys/takeover.ts'
import { actorOf, currentOf, newAuthor } from './records.ts'

const golden = JSON.parse(readFileSync(new URL('format-2.golden.json', import.meta.url), 'utf8'))
const keys = await unlock(await currentOf(golden.identity, golden.who), recoveryKeyOf(golden.recoveryCode))
const carrier = new SchemaDoc({
  actor: actorOf('reader'),
  schema: carrierSchema,
  copies: true,
  incarnation: golden.incarnation,
}).resume(toBytes(golden.carrierSnapshot)).root
const held = await new DocumentKeys(golden.document).read(keyRecords(carrier), saltsOf(carrier), keys)
const membership = new Membership(held, headsOf(held.log)[0])

it('verifies the takeover, and asks an earlier member to confirm it', () => {
  const { node, by } = unconfirmedTakeover(membership, undefined) ?? {}
  expect({ hash: node?.hash, ...by }).toEqual(golden.takeover)
  expect(unconfirmedTakeover(membership, golden.takeover.hash)).toBeUndefined()
  const members = membership.head?.members.map(({ id, role }) => `${membership.names.get(id)} ${role}`)
  expect([members, held.log.rejected]).toEqual([['user:ben owner', 'user:cat writer'], 0])
})

it('recognizes the marker, and decrypts what was written before and after it', async () => {
  const inspected = await Promise.all(
    envelopeIds(carrier).map((id) => inspect(membership, envelopeAt(carrier, id) ?? '')),
  )
  expect(inspected.filter((each) => !isAccepted(each))).toMatchObject([{ verdict: 'marker', text: golden.marker }])
  const { steps } = replay(inspected.filter(isAccepted).map(({ part }) => part))
  const doc = newAuthor('reader').doc.resume(steps.map(({ bytes }) => bytes))
  expect(doc.toJSON()).toEqual(golden.content)
})
