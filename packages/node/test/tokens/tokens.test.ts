/** Consistency tokens between real nodes. */
import { type Doc, lww } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { type Store, setBoundValue } from '@joinery/sync'
import { generateIdentity } from '@joinery/transport/nodes'
import { describe, expect, test } from 'vitest'
import { type JoineryNode, type NodeOptions, nodeTokens, placementOf, tokenLimits } from '../../src/index.ts'
import { closing, converged, testNetwork, until } from '../nodes.ts'
import { inEurope, settled, storeWith, threeNodes } from '../placement/cluster.ts'

const timeoutMs = tokenLimits.tokenWaitMsMax
const name = (doc: Doc) => doc.field('name', lww<string>())
const put = (node: JoineryNode, document: string, value: string, after?: string) =>
  nodeTokens(node).edit(document, (doc) => name(doc).set(value), { after, timeoutMs })

/** Returns the value or the error code. */
function get(node: JoineryNode, document: string, after: string, waitMs: number = timeoutMs): Promise<unknown> {
  const read = nodeTokens(node).read(document, (doc) => name(doc).value, { after, timeoutMs: waitMs })
  return read.then(
    ({ value }) => value,
    (error) => error.code ?? error,
  )
}

/** Two nodes that have not met. */
async function pair(options: (node: string) => Partial<NodeOptions> = () => ({})) {
  const network = testNetwork()
  const a = await network.start({ node: 'a', ...options('a') })
  const b = await network.start({ node: 'b', ...options('b') })
  return { network, a, b, connect: () => b.join(a.status().address) }
}

/** Delivers one document by hand. */
async function deliver(from: JoineryNode, to: JoineryNode, document: string): Promise<void> {
  await to.submit(document, [await from.read(document, (doc) => doc.snapshot())])
}

test('a read waits for the write and for documents that were read before it', async () => {
  const { a, b, connect } = await pair()
  await put(a, 'customer', 'Ada')
  const token = await put(a, 'order', 'Tea', (await nodeTokens(a).read('customer', name)).token)
  await deliver(a, b, 'order')
  expect(await get(b, 'order', token, 20)).toBe('TOKEN_TIMEOUT')
  const refused = nodeTokens(b).edit('customer', (doc) => name(doc).set('x'), { after: token, timeoutMs: 0 })
  await expect(refused).rejects.toThrow('changes to "customer"')
  expect(b.documents()).toEqual(['order'])
  const waiting = get(b, 'order', token)
  connect()
  expect(await waiting).toBe('Tea')
  expect(b.documents()).toEqual(['customer', 'order'])
})

test('joined tokens wait for both writers, and shrink again', async () => {
  const { a, b, connect } = await pair()
  const tokens = [await put(a, 'd', 'a'), await put(b, 'd', 'b')]
  for (const node of [a, b]) expect(await get(node, 'd', tokens.join(', '), 0)).toBe('TOKEN_TIMEOUT')
  connect()
  const token = await put(a, 'd', 'last', tokens.join())
  expect(token.length).toBe(tokens[0]?.length)
  expect(await get(b, 'd', token)).toBe('last')
})

test.each([false, true])('deletion and re-creation (signed: %s)', async (isSigned) => {
  const signers = new Map<string, string>()
  const { a, b, connect } = await pair((node) => {
    const identity = generateIdentity()
    signers.set(identity.publicKey, node)
    return isSigned ? { signing: { identity, signers: () => signers } } : {}
  })
  const written = await put(a, 'd', 'old')
  const deleted = await nodeTokens(a).delete('d', { after: written })
  expect(await get(b, 'd', deleted, 0)).toBe('TOKEN_TIMEOUT')
  connect()
  for (const token of [deleted, written]) expect(await get(b, 'd', token)).toBe('NODE_DOCUMENT_MISSING')
  const again = await put(b, 'd', 'new', deleted)
  for (const token of [again, deleted, written]) expect(await get(a, 'd', token)).toBe('new')
})

test('a later incarnation does not satisfy a write until it has been carried over', async () => {
  const { a, b, connect } = await pair()
  const token = await put(a, 'd', 'concurrent')
  for (const value of ['first', 'second']) {
    await put(b, 'd', value)
    expect(await get(b, 'd', token, 0)).toBe('TOKEN_TIMEOUT')
    await b.delete('d')
    expect(await get(b, 'd', token, 0)).toBe('TOKEN_TIMEOUT')
  }
  connect()
  expect(await get(b, 'd', token)).toBe('concurrent')
})

test('tombstones are read from the store after a restart', async () => {
  const store = closing(memoryStore())
  const { network, a } = await pair((node) => (node === 'a' ? { store } : {}))
  const token = await put(a, 'kept', 'here', await put(a, 'gone', 'x'))
  await a.delete('gone')
  await a.stop()
  expect(await get(await network.start({ node: 'a', store }), 'kept', token, 0)).toBe('here')
})

test('the other branch of a fork does not satisfy a token, and a renamed one does', async () => {
  const { network, a, b, connect } = await pair()
  const first = await put(a, 'd', 'one')
  connect()
  await get(b, 'd', first)
  const medium = memoryMedium()
  const store = memoryStore({ medium })
  await setBoundValue(store, 'own/node/actor', a.status().actor)
  await Promise.all([store.close(), a.stop()])
  b.isIsolated = true
  const clone = await network.start({ node: 'a', store: closing(memoryStore({ medium })) })
  const second = await put(clone, 'd', 'two')
  await put(clone, 'd', 'three')
  expect([await get(clone, 'd', first, 0), await get(b, 'd', second, 0)]).toEqual(['TOKEN_TIMEOUT', 'TOKEN_TIMEOUT'])
  b.isIsolated = false
  clone.join(b.status().address)
  await converged([clone, b], 'd')
  expect(await get(b, 'd', `${first},${second}`, 0)).toBe(await b.read('d', (doc) => name(doc).value))
})

test('a read issues no token for a change that a crash could still lose', async () => {
  let isFlushing = false
  const store = storeWith((real) => ({
    async commit(...request: Parameters<Store['commit']>) {
      await until(() => isFlushing, 'the store may flush')
      return await real.commit(...request)
    },
  }))
  const a = await testNetwork().start({ node: 'a', store })
  const writing = a.edit('d', (doc) => name(doc).set('x'))
  const flushSoon = () =>
    setImmediate(() => {
      isFlushing = true
    })
  await nodeTokens(a).read('d', flushSoon)
  expect(isFlushing).toBe(true)
  await writing
})

test('waiters are bounded, can be cancelled, and end with the node', async () => {
  const { a, b } = await pair()
  const after = await put(a, 'd', 'x')
  const controller = new AbortController()
  const cancelled = nodeTokens(b).read('d', name, { after, timeoutMs, signal: controller.signal })
  setImmediate(() => controller.abort(new Error('cancelled')))
  await expect(cancelled).rejects.toThrow('cancelled')
  await expect(nodeTokens(b).read('d', name, { timeoutMs: timeoutMs + 1 })).rejects.toThrow(RangeError)
  const all = Array.from({ length: tokenLimits.tokenWaitersMax + 1 }, () => get(b, 'd', after))
  expect(await Promise.race(all)).toBe('TOKEN_BUSY')
  expect(await get(b, 'own', await put(b, 'own', 'x'))).toBe('x')
  await b.stop()
  expect((await Promise.all(all)).filter((code) => code !== 'NODE_STOPPED')).toEqual(['TOKEN_BUSY'])
})

test('a write whose token would be too long succeeds, and its token is refused', async () => {
  const { a } = await pair()
  let token = await put(a, 'd', 'x')
  let count = 1
  for (; token.startsWith('j1.'); count += 1) token = await put(a, `${count}`.padEnd(256, 'x'), 'x', token)
  expect([token, a.documents().length]).toEqual(['incomplete.TOO_LARGE', count])
  expect(await get(a, 'd', token)).toBe('TOKEN_INCOMPLETE')
})

describe('with placement', () => {
  test('tokens follow a handover, and non-owners check writes, deletions and re-creations', async () => {
    const { paris, berlin, tokyo, all } = await threeNodes()
    const early = await put(tokyo, 'eu/d', 'early')
    await until(() => paris.status().members.length === 3, 'the nodes have met')
    await placementOf(paris).place(inEurope)
    await settled(all)
    expect(await get(tokyo, 'eu/d', early)).toBe('early')
    const borrowed = await put(tokyo, 'eu/d', 'borrowed', early)
    for (const node of all) expect(await get(node, 'eu/d', borrowed)).toBe('borrowed')
    const deleted = await nodeTokens(tokyo).delete('eu/d', { after: borrowed, timeoutMs })
    for (const node of all) expect(await get(node, 'eu/d', `${deleted},${borrowed}`)).toBe('NODE_DOCUMENT_MISSING')
    const again = await put(berlin, 'eu/d', 'again', deleted)
    expect(await get(tokyo, 'eu/d', `${again},${early}`)).toBe('again')
    expect(tokyo.documents()).toEqual([])
  })

  test('a deletion covers its token even if the owner fails right after the check', async () => {
    let onChecked = (): void => {}
    const { paris, berlin, tokyo, all } = await threeNodes({
      observer: { output: ({ type }) => void (type === 'admitted' && onChecked()) },
    })
    await until(() => paris.status().members.length === 3, 'the nodes have met')
    await placementOf(paris).place(inEurope)
    await settled(all)
    const [first, second] = placementOf(tokyo).owners('eu/d')?.[0] === 'paris' ? [paris, berlin] : [berlin, paris]
    await get(second, 'eu/d', await put(first, 'eu/d', 'old'))
    second.isIsolated = true
    const after = await put(first, 'eu/d', 'new')
    onChecked = () => {
      first.isIsolated = true
      second.isIsolated = false
    }
    const deleted = await nodeTokens(tokyo).delete('eu/d', { after, timeoutMs })
    onChecked = () => {}
    first.isIsolated = false
    for (const node of all) expect(await get(node, 'eu/d', `${after},${deleted}`)).toBe('NODE_DOCUMENT_MISSING')
  })

  test('a non-owner does not serve the copy of an owner that lags', async () => {
    const { paris, berlin, tokyo, all } = await threeNodes()
    await until(() => paris.status().members.length === 3, 'the nodes have met')
    await placementOf(paris).place(inEurope)
    await settled(all)
    const old = await put(paris, 'eu/d', 'old')
    await get(berlin, 'eu/d', old)
    const writer = placementOf(tokyo).owners('eu/d')?.[0] === 'paris' ? berlin : paris
    writer.isIsolated = true
    const token = await put(writer, 'eu/d', 'new')
    expect(await get(tokyo, 'eu/d', token, 0)).toBe('TOKEN_TIMEOUT')
    const waiting = get(tokyo, 'eu/d', token)
    writer.isIsolated = false
    expect(await waiting).toBe('new')
  })
})
