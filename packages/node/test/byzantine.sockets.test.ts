/**
 * The malicious member of the simulator, over real sockets and with real keys: it is on the list, answers as a node
 * does, and beside that sends whatever might do harm. What it sends is refused, and the others have what they wrote.
 */

import { randomBytes } from 'node:crypto'
import { replicaOf } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { type IncarnationKey, replicationLimits } from '@joinery/sync/replication'
import { Intruder, seededRandom } from '@joinery/testing'
import { nodeCompression } from '@joinery/transport/deflate'
import { type AllowList, generateIdentity, keyAuthentication, type NodeTransport } from '@joinery/transport/nodes'
import { tcpTransport } from '@joinery/transport/tcp'
import { expect, test } from 'vitest'
import { REQUEST, RESPONSE } from '../../sync/src/replication/placement/wire.ts'
import { clusterKeys, type JoineryNode, type NodeObserver, type NodeSigning, signingWith } from '../src/index.ts'
import { converged, increment, scheduler, set, startTestNode, until, value } from './nodes.ts'

const HONEST = ['a', 'b', 'c']
const DOCUMENTS = ['ledger', 'notes']
const HARMS = 150

const identities = new Map([...HONEST, 'mallory'].map((node) => [node, generateIdentity()]))
const list: AllowList = new Map([...identities].map(([node, { publicKey }]) => [publicKey, node]))

function signingOf(node: string): NodeSigning {
  return { identity: identities.get(node) ?? generateIdentity(), signers: () => list }
}

function transportOf(node: string): NodeTransport {
  const { cluster } = clusterKeys('test')
  const authentication = keyAuthentication({ identity: signingOf(node).identity, allow: () => list })
  const listen = 'tcp://127.0.0.1:0'
  return tcpTransport({ node, region: 'r', cluster, authentication, scheduler, randomBytes, listen })
}

/** Puts a malicious member between a transport and its node. */
function intrude(transport: NodeTransport, incarnations: readonly IncarnationKey[]): Intruder {
  const open = transport.open.bind(transport)
  let answer: (from: string, bytes: Uint8Array) => void = () => {}
  const intruder = new Intruder({
    name: 'mallory',
    answer: (from, bytes) => answer(from, bytes),
    random: seededRandom(1),
    signing: signingWith(signingOf('mallory')),
    compression: nodeCompression,
    digestKey: clusterKeys('test').digestKey,
    victims: HONEST,
    incarnations,
    send(to, bytes) {
      // What is larger our transport does not send; its own tests have a peer that does.
      if (bytes.length <= replicationLimits.messageBytesMax) transport.send(to, bytes)
    },
    newActor: () => newActor('mallory'),
  })
  transport.open = (events) => {
    answer = events.message
    const isCall = (bytes: Uint8Array) => bytes[1] === REQUEST || bytes[1] === RESPONSE
    return open({
      ...events,
      message: (from, bytes) => (isCall(bytes) ? answer(from, bytes) : intruder.handle(from, bytes)),
    })
  }
  return intruder
}

test('a malicious member is refused, and does no harm', async () => {
  const refused = new Map<string, Set<string>>()
  const incarnations: IncarnationKey[] = []
  const noting: NodeObserver = {
    output(output) {
      if (output.type !== 'peer-refused') return
      refused.set(output.from, (refused.get(output.from) ?? new Set()).add(output.code))
    },
  }
  const learning: NodeObserver = {
    output(output) {
      if (output.type !== 'changed') return
      const { life: incarnation } = output
      if (!incarnations.some(({ document }) => document === incarnation.document)) incarnations.push(incarnation)
    },
  }
  const start = (node: string, transport: NodeTransport, observer: NodeObserver) =>
    startTestNode({ node, transports: [transport], signing: signingOf(node), observer })
  const honest = await Promise.all(HONEST.map((node) => start(node, transportOf(node), noting)))
  const transport = transportOf('mallory')
  const intruder = intrude(transport, incarnations)
  const mallory = await start('mallory', transport, learning)
  const [first, ...others] = honest as [JoineryNode, ...JoineryNode[]]
  for (const node of [...others, mallory]) node.join(first.status().address)
  for (const node of others) mallory.join(node.status().address)

  let written = 0
  const write = async () => {
    const node = honest[written % honest.length] as JoineryNode
    for (const document of DOCUMENTS) await set(node, document, increment('count'))
    written += 1
  }
  await write()
  await until(() => incarnations.length === DOCUMENTS.length, 'it knows all documents')
  await until(() => HONEST.every((node) => transport.reaches(node)), 'it is connected to all')

  for (let i = 0; i < HARMS; i += 1) {
    intruder.act()
    await write()
  }
  await until(() => honest.every((node) => node.status().forks.length > 0), 'all know that it forked')
  await mallory.stop()

  for (const document of DOCUMENTS) {
    await converged(honest, document)
    expect(await value(first, document)).toMatchObject({ count: written })
  }
  expect([...refused.keys()]).toEqual(['mallory'])
  expect([...(refused.get('mallory') ?? [])]).toEqual(
    expect.arrayContaining(['REPLICATION_UNSIGNED', 'REPLICATION_SIGNATURE']),
  )
  const forks = honest.flatMap((node) => node.status().forks)
  expect(new Set(forks.map(({ actor }) => replicaOf(actor)))).toEqual(new Set(['mallory']))
})
