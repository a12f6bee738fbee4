/**
 * Two signed changes, a proof and an end as bytes: for whoever writes a node in another language. The key is that of
 * RFC 8032, 7.1.
 */

import { createHash, createPrivateKey, createPublicKey, sign, verify } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { type ActorId, actorId, Doc, HybridClock, openChange, orSet, replicaId } from '@joinery/core'
import { changeDigest, changeRefusal, decodeProof, forkedFrom, type Signing } from '@joinery/sync/replication'
import { Author } from '@joinery/testing'
import { expect, test } from 'vitest'
import { keepFormat1 } from '../../../core/test/migrations/format-1.ts'
import { readTombstone, signTombstone, tombstoneRefusal } from '../../src/replication/documents/tombstone.ts'
import { claimOf, proofRefusal } from '../../src/replication/forks/quarantine/claim.ts'
import { voidChange } from '../../src/replication/forks/quarantine/void-change.ts'
import { encodeProof } from '../../src/replication/messages/fork-proof.ts'

const SECRET = '9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60'
const incarnation = { document: 'page', incarnation: '1' }
const actor: ActorId = actorId(replicaId('paris'), new Uint8Array(12).fill(1))

const PKCS8 = Buffer.from('302e020100300506032b657004220420', 'hex')
const privateKey = createPrivateKey({
  key: Buffer.concat([PKCS8, Buffer.from(SECRET, 'hex')]),
  format: 'der',
  type: 'pkcs8',
})
const publicKey = createPublicKey(privateKey)
const signing: Signing = {
  hash: (...parts) => new Uint8Array(createHash('sha256').update(Buffer.concat(parts)).digest()),
  sign: (digest) => new Uint8Array(sign(null, digest, privateKey)),
  verify: (_, digest, signature) => verify(null, digest, publicKey, signature),
}

function author(): Author {
  const clock = new HybridClock(() => 1_767_225_600_000)
  return new Author({ actor: { id: actor, clock }, incarnation, signing })
}

function written(): Record<string, string> {
  const add = (to: Author, tag: string) => to.write((doc) => doc.field('tags', orSet<string>()).add(tag))
  const one = add(author(), 'one')
  const two = add(one.copy(), 'three')
  add(one, 'two')
  const [first, second, other] = [...one.changes, ...two.changes.slice(1)].map((bytes) => openChange(bytes))
  const claims = [second, other].map((change) => change && claimOf(signing, change))
  const proof = encodeProof({ actor, claims } as never)
  const tombstone = signTombstone(signing, incarnation, { actor, timeMicros: 1_767_225_600_000_000 })
  const hex = (bytes: Uint8Array | undefined) => Buffer.from(bytes ?? []).toString('hex')
  return {
    secret: SECRET,
    document: incarnation.document,
    first: hex(first?.bytes),
    'digest of first': hex(first && changeDigest(signing, incarnation, first)),
    second: hex(second?.bytes),
    'digest of second': hex(second && changeDigest(signing, incarnation, second)),
    proof: hex(proof),
    void: hex(voidChange(incarnation.incarnation, actor, 2, 0xdeadbeef)),
    tombstone: hex(tombstone),
  }
}

const path = new URL('golden/signed.json', import.meta.url)
const golden = JSON.parse(readFileSync(path, 'utf8')) as Record<string, string>
const bytes = (name: string): Uint8Array => Uint8Array.from(Buffer.from(golden[name] as string, 'hex'))

test('signatures are made as before', () => {
  keepFormat1()
  expect(written()).toEqual(golden)
})

test('old signatures are accepted', () => {
  for (const name of ['first', 'second'])
    expect(changeRefusal(signing, incarnation, openChange(bytes(name)))).toBeUndefined()
  const end = readTombstone(bytes('tombstone'))
  expect(end && tombstoneRefusal(signing, incarnation, end)).toBeUndefined()
  expect(end && tombstoneRefusal(signing, { ...incarnation, incarnation: '2' }, end)).toBe('REPLICATION_SIGNATURE')
  const proof = decodeProof(bytes('proof'))
  expect(proof && [proofRefusal(signing, incarnation, proof), forkedFrom(proof)]).toEqual([undefined, 2])
  expect(proof && proofRefusal(signing, { ...incarnation, document: 'other' }, proof)).toBe('REPLICATION_SIGNATURE')
})

test('a void change follows its predecessor and owns all later dots', () => {
  const clock = new HybridClock(() => 0)
  const doc = new Doc({ actor: { id: actorId(replicaId('b'), new Uint8Array(12)), clock }, incarnation: '1' })
  doc.apply(bytes('first'))
  doc.apply(voidChange('1', actor, 2, doc.checkOf(actor)))
  expect([doc.known(actor), doc.toJSON()]).toEqual([0xffff_ffff, { tags: ['one'] }])
  expect(openChange(bytes('void')).header).toMatchObject({ first: 2, length: 0xffff_fffe, previous: 0xdeadbeef })
})
