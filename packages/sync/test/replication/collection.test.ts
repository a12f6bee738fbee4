/** The races of a collection that are too narrow for the simulator to find. */
import { seededRandom } from '@joinery/testing'
import { expect, it } from 'vitest'
import { abandon, promise, propose, readStamp, stamp } from '../../src/replication/collection/wire.ts'
import { decodeMessage } from '../../src/replication/messages/codec.ts'
import { encode, REQUEST, request } from '../../src/replication/placement/wire.ts'
import { adding, Cluster } from './placement/cluster.ts'

/** The first node removes tombstones at once. */
function clusterOf(...nodes: readonly string[]): Cluster {
  const keepDeleted = { keepMs: 0, wallMs: () => Date.now() + 86_400_000 }
  const cluster = new Cluster(nodes, { options: (node) => (node === nodes[0] ? { keepDeleted } : {}) })
  cluster.run()
  return cluster
}

/** Returns whether a message has content or a tombstone of an incarnation of `doc`. */
function carries(bytes: Uint8Array, incarnation: string): boolean {
  const { message } = readStamp(bytes)
  if (message.length === 0 || (message[1] as number) >= REQUEST) return false
  const decoded = decodeMessage(message)
  const lives = decoded.kind === 'changes' ? decoded.lives : []
  return (
    decoded.kind === 'short-changes' ||
    lives.some((each) => each.document === 'doc' && each.incarnation === incarnation)
  )
}

it('ignores messages from before a collection', () => {
  const cluster = clusterOf('eu1', 'eu2')
  const sent: Uint8Array[] = []
  cluster.loses = (from, _, bytes) => from === 'eu1' && sent.push(bytes) < 0
  cluster.access('eu1', 'doc', adding('old'))
  cluster.run(1_000)
  const late = sent.filter((bytes) => carries(bytes, '1'))
  cluster.access('eu1', 'doc', { kind: 'delete' })
  cluster.run()
  for (const bytes of late) cluster.handle('eu2', { type: 'message', from: 'eu1', bytes })
  cluster.run(100)
  expect([late.length > 0, cluster.holders('doc')]).toEqual([true, []])
})

it('keeps a tombstone that a member lacks, and removes the others', () => {
  const cluster = clusterOf('eu1', 'eu2')
  for (const name of ['doc', 'other']) cluster.access('eu1', name, adding('old'))
  cluster.run()
  cluster.access('eu1', 'other', { kind: 'delete' })
  cluster.run(200)
  cluster.loses = (from, _, bytes) => from === 'eu1' && carries(bytes, '1')
  cluster.access('eu1', 'doc', { kind: 'delete' })
  cluster.run(60_000)
  expect([cluster.holders('other'), cluster.read('eu1', 'doc')]).toEqual([[], 'PLACEMENT_MISSING'])
  cluster.loses = () => false
  cluster.run(60_000)
  expect(cluster.holders('doc')).toEqual([])
})

it('keeps the tombstone of a document whose content a node still tries to push', () => {
  const cluster = clusterOf('eu1')
  // The last two changes share a push, which is retried for the sake of `kept`.
  for (const name of ['first', 'kept', 'doc']) cluster.access('eu1', name, adding('old'))
  cluster.run(200)
  cluster.access('eu1', 'doc', { kind: 'delete' })
  cluster.run(60_000)
  cluster.start('eu2')
  cluster.run(60_000)
  expect([cluster.holders('kept'), cluster.holders('doc')]).toEqual([['eu1', 'eu2'], []])
})

it('stores an incarnation only after the one before, once tombstones can be missing', () => {
  const cluster = clusterOf('eu1', 'eu2')
  cluster.access('eu1', 'other', adding('old'))
  cluster.access('eu1', 'other', { kind: 'delete' })
  cluster.run()
  cluster.loses = (_, to, bytes) => to === 'eu2' && carries(bytes, '1')
  for (const access of [adding('old'), { kind: 'delete' } as const, adding('new')]) {
    cluster.access('eu1', 'doc', access)
    cluster.run(100)
  }
  cluster.run(3_000)
  expect(cluster.holders('doc')).toEqual(['eu1'])
  cluster.loses = () => false
  cluster.run(60_000)
  expect(cluster.read('eu2', 'doc')).toEqual(['new'])
})

it('encodes stamps and calls as the protocol specifies', () => {
  const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')
  const [message, hash] = [Uint8Array.of(1, 9), { low: 4, high: 5 }]
  expect([0, 300].map((epoch) => hex(stamp({ epoch, message })))).toEqual(['0109', '02ac020109'])
  const proposal = { epoch: 7, members: hash, version: 'a', candidates: [{ document: 'd', sum: hash }] }
  expect(hex(encode(propose.argument, proposal))).toBe('07040000000500000001610101640400000005000000')
  expect(hex(encode(promise.argument, { epoch: 7, excluded: [hash] }))).toBe('07010400000005000000')
})

it('survives random stamps and calls', () => {
  const cluster = clusterOf('eu1', 'eu2')
  const random = seededRandom(1)
  for (let call = 0; call < 1_000; call += 1) {
    const bytes = Uint8Array.from({ length: random.below(24) }, () => random.below(random.below(2) ? 4 : 256))
    const procedure = [propose, promise, abandon][call % 3]!.code
    const piece = { procedure, received: 0, call, turn: 1, total: bytes.length, offset: 0, bytes }
    for (const each of [encode(request, piece, REQUEST), Uint8Array.of(2, ...bytes)])
      cluster.handle('eu1', { type: 'message', from: 'eu9', bytes: each })
  }
  cluster.access('eu1', 'doc', adding('old'))
  cluster.access('eu1', 'doc', { kind: 'delete' })
  cluster.run(60_000)
  expect([cluster.holders('doc'), cluster.stateOf('eu1')]).toEqual([[], 'synced'])
})
