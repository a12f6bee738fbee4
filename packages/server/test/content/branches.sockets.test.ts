/** A request with `branch` has seen `since` and the earlier requests of that branch, and nothing else. */
import { openChange } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { type Operation, StoreError } from '@joinery/sync'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { SyncServerOptions } from '../../src/index.ts'
import { startTeam } from '../live/team.ts'

const KEY = { tenant: 'acme', id: 'd' }
const insert = (index: number, text: string) => ({ path: ['line'], of: 'text', type: 'insert', index, text })
const save = (values: Operation) => ({ path: ['cards', 0], of: 'record', type: 'set', values })

async function start(options: SyncServerOptions = {}) {
  const store = memoryStore()
  let server = await startTeam({ store, ...options })
  const post = async (who: string, body: object) =>
    (await server.call(who, 'POST', 'docs/d/ops', { type: 'doc', ...body })).json
  const cards = { type: 'rga', value: [{ notes: 'Leak.', votes: 1 }], types: { notes: 'text', votes: 'pncounter' } }
  await server.call('backend', 'PUT', 'docs/d', { type: 'doc', value: { line: { type: 'text', value: '[]' }, cards } })
  return {
    store,
    post,
    queued: (...ops: Operation[]) => post('backend', { since: 1, branch: 'queue', ops }),
    other: (...ops: Operation[]) => post('ben', { ops }),
    compact: (keepVersions: number) => server.sync.service.compact({ scope: {}, keepVersions }),
    async restart() {
      await server.sync.close()
      server = await startTeam({ store, ...options })
    },
    actors: async () =>
      new Set((await store.log(KEY, { after: 0, limit: 100 })).map(({ change }) => openChange(change).header.actor)),
  }
}

test('successive whole values keep the edits of others, also across a restart', async () => {
  const { queued, other, restart } = await start()
  await queued(save({ notes: 'Leak. Seen.', votes: 2 }))
  await other(save({ notes: 'Urgent! Leak. Seen.', votes: 12 }))
  await queued(save({ notes: 'Leak. Seen. Ordered.', votes: 3 }))
  await restart()
  const { snapshot } = await queued(save({ notes: 'Leak. Seen. Ordered. Fixed.', votes: 4 }))
  expect(snapshot.cards).toEqual([{ notes: 'Urgent! Leak. Seen. Ordered. Fixed.', votes: 14 }])
})

test('a removal takes the own addition, but not one that arrived before it', async () => {
  const { queued, other } = await start()
  const tag = (type: string, elem: string) => ({ path: ['tags'], of: 'orset', type, elem })
  await other(tag('add', 'both'))
  await queued(tag('add', 'both'), tag('add', 'own'))
  expect((await queued(tag('remove', 'both'), tag('remove', 'own'))).snapshot.tags).toEqual(['both'])
})

test('since can advance within a branch, but not return', async () => {
  const { post, queued, other } = await start()
  await other(insert(0, 'x'))
  await queued(insert(1, 'a'))
  await other(insert(0, 'y'))
  expect((await post('backend', { since: 2, branch: 'queue', ops: [insert(3, 'b')] })).snapshot.line).toBe('yx[ab]')
  expect((await queued(insert(0, 'c'))).code).toBe('SINCE_UNKNOWN')
})

test('callers do not share a name', async () => {
  const { post, queued, other } = await start()
  await other(insert(0, 'x'))
  await queued(insert(1, 'a'))
  await post('ben', { since: 1, branch: 'queue', ops: [insert(2, '!')] })
  expect((await queued(insert(2, 'b'))).snapshot.line).toBe('x[ab]!')
})

test('refused and failed requests leave nothing in the branch', async () => {
  const { store, queued, other } = await start()
  await other(insert(0, 'x'))
  await queued(insert(1, 'a'))
  expect((await queued(insert(0, 'refused'), insert(99, '?'))).code).toBe('POSITION_INVALID')
  vi.spyOn(store, 'commit').mockRejectedValueOnce(new StoreError('STORE_IO', 'not now'))
  expect((await queued(insert(0, 'failed'))).code).toBe('STORE_UNAVAILABLE')
  expect((await queued(insert(2, 'b'))).snapshot.line).toBe('x[ab]')
})

test('a branch takes no actor while it is alone, and then only one', async () => {
  const { queued, other, actors } = await start()
  for (const letter of 'abc') await queued(insert(1, letter))
  expect((await actors()).size).toBe(1)
  for (const letter of 'def') await other(insert(0, 'x')).then(() => queued(insert(1, letter)))
  expect((await actors()).size).toBe(2)
})

test('a branch outlasts the compaction of its version while it is cached', async () => {
  const { store, queued, other, restart } = await start({
    serviceLimits: { historyVersionsMin: 4, compactionMsMin: 1 },
  })
  await other(insert(0, 'x'))
  let length = 0
  while ((await store.head(KEY))!.compactedVersion < 3) await queued(insert(++length, 'a'))
  expect((await queued(insert(length + 1, 'b'))).snapshot.line).toBe(`x[${'a'.repeat(length)}b]`)
  await restart()
  expect((await queued(insert(1, 'c'))).code).toBe('SINCE_COMPACTED')
})

test.each(['move', 'copy'])('a %s does not bring back an element that others have removed', async (op) => {
  const { post, other } = await start()
  const patch = (...steps: Operation[]) => ({ path: ['data'], of: 'ormap', type: 'patch', patch: steps })
  const { version } = await other(patch({ op: 'add', path: '/a', value: [1] }, { op: 'add', path: '/a/-', value: 2 }))
  await other(patch({ op: 'remove', path: '/a/0' }))
  const request = { since: version, ops: [patch({ op, from: '/a/0', path: '/b' })] }
  const { code } = await post('backend', request)
  expect(code).toBeDefined()
  expect(await post('backend', { ...request, branch: 'queue' })).toMatchObject({ code })
})

/** A branch holds version 1 of a document whose log is otherwise cut at four versions. */
async function holding() {
  const server = await start({ serviceLimits: { historyVersionsMin: 4, compactionMsMin: 1 } })
  const hold = async (since: number) => server.post('backend', { since, branch: 'queue', hold: true, ops: [] })
  await hold(1)
  /** Resolves to the compacted version. Closing the server finishes its compactions. */
  const type = async (keys: number) => {
    await server.other(...Array.from({ length: keys }, () => insert(0, 'x')))
    await server.restart()
    return (await server.store.head(KEY))!.compactedVersion
  }
  return { ...server, hold, type }
}

test('a held version outlasts typing and restarts, until the branch holds a later one', async () => {
  const { queued, hold, type } = await holding()
  await type(60)
  await queued(insert(1, 'a'))
  await type(60)
  const { snapshot, version } = await queued(insert(2, 'b'))
  expect(snapshot.line).toBe(`${'x'.repeat(120)}[ab]`)
  await hold(version)
  expect(await type(10)).toBeGreaterThan(100)
})

test('a hold adds no version', async () => {
  const { hold } = await holding()
  expect([(await hold(1)).version, (await hold(1)).version]).toEqual([1, 1])
})

test('a hold ends when the log is fifty times as long as usual', async () => {
  const { type } = await holding()
  expect([await type(190), await type(20)]).toEqual([0, 207])
})

test('a hold ends after 30 days', async () => {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const { type } = await holding()
  const typeAfter = (days: number) => {
    vi.setSystemTime(Date.now() + days * 86_400_000)
    return type(20)
  }
  expect([await typeAfter(30), await typeAfter(1)]).toEqual([0, 37])
})

test.each([
  ['earlier', -60_000, 'theirs'],
  ['later', 60_000, 'own'],
])('madeAtMs decides against a concurrent edit if it is %s', async (_, offsetMs, winner) => {
  const { post, other } = await start()
  const tree = { path: ['tree'], of: 'tree' }
  const { version } = await other(...['own', 'theirs', 'card'].map((id) => ({ ...tree, type: 'create', id })))
  const edits = (name: string) => [save({ state: name }), { ...tree, type: 'move', id: 'card', parent: name }]
  await other(...edits('theirs'))
  const request = { since: version, branch: 'queue', madeAtMs: Date.now() + offsetMs }
  const { snapshot } = await post('backend', { ...request, ops: edits('own') })
  expect(snapshot.cards[0].state).toBe(winner)
  expect(snapshot.tree).toContainEqual(expect.objectContaining({ id: winner, children: [expect.anything()] }))
})

test('a write replaces what its author saw, however early its time', async () => {
  const { post, other } = await start()
  const body = (markdown: string) => ({ path: ['body'], of: 'richtext', type: 'set', markdown })
  const { version } = await other(save({ state: 'seen' }), body('# **One** two'))
  await other(insert(0, 'x'))
  const ops = [save({ state: 'own' }), body('## One *two*')]
  const answer = await post('backend', { since: version, branch: 'queue', madeAtMs: 1, ops })
  expect(answer.snapshot.cards[0].state).toBe('own')
  expect((await other(body('## One *two*'))).version).toBe(answer.version)
})

test.each([
  [1, { snapshot: { line: 'xxx[a]' } }],
  [0, { code: 'SINCE_COMPACTED' }],
])('compacting by hand to %i versions answers the queue with %j', async (keepVersions, expected) => {
  const { compact, post, other, queued } = await start()
  await post('backend', { since: 1, branch: 'queue', hold: true, ops: [] })
  for (let i = 0; i < 3; i += 1) await other(insert(0, 'x'))
  await compact(keepVersions)
  expect(await queued(insert(1, 'a'))).toMatchObject(expected)
})

test('an index in a path is refused once its version is compacted, instead of finding another record', async () => {
  const { compact, post, other } = await start()
  await other({ path: ['cards'], of: 'rga', type: 'create', index: 0, values: { notes: 'New.' } })
  await compact(0)
  const edit = { ...insert(0, 'Big '), path: ['cards', 0, 'notes'] }
  expect((await post('backend', { since: 1, ops: [edit] })).code).toBe('SINCE_COMPACTED')
})
