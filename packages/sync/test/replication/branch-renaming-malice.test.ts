/**
 * What a member that is up to no good can do with histories that there never were: cost something, and lose nothing.
 */
import { type ActorId, readChange } from '@joinery/core'
import { isRenamedFrom, type Message, MessageCodec } from '@joinery/sync/replication'
import { Author } from '@joinery/testing'
import { describe, expect, test } from 'vitest'
import { encodeChained } from '../../src/replication/documents/chained-snapshot.ts'
import { renamedActor } from '../../src/replication/forks/rename/renamed-actors.ts'
import { chainChangesMax, renamedActorsMax } from '../../src/replication/limits.ts'
import type { ChainMessage } from '../../src/replication/messages/messages.ts'
import { incarnation, Nodes } from './nodes.ts'
import { add, authorOf, push, Signers } from './signers.ts'

const codec = new MessageCodec()
const nobody = 'a~----------------' as ActorId

function say(nodes: Nodes, to: string, message: Message): void {
  nodes.handle(to, { type: 'message', from: 'm', bytes: codec.encode(message) })
}

function chainOf(actor: ActorId, more: Partial<ChainMessage> = {}): ChainMessage {
  return { kind: 'chain', life: incarnation, actor, boundaries: [{ counter: 0, check: 0 }], heirs: [], ...more }
}

const codes = (nodes: Nodes, node: string): string[] => nodes.outputs('peer-refused', node).map(({ code }) => code)

/**
 * So many changes of one author, and what a liar says of the one at an index: another one, which would keep the name.
 */
function written(count: number) {
  const tags = Array.from({ length: count }, (_, i) => `${i}`)
  const { changes, actor } = add(authorOf(undefined, { node: 'x' }), ...tags)
  const boundaries = [{ counter: 0, check: 0 }]
  for (const bytes of changes) {
    const { header, check } = readChange(bytes)
    boundaries.push({ counter: header.first + header.length - 1, check })
  }
  const lie = (index: number): ChainMessage => {
    const counter = boundaries[index + 1]?.counter ?? 0
    return chainOf(actor.id, { boundaries: [...boundaries.slice(index, index + 1), { counter, check: 0 }] })
  }
  return { tags: tags.sort(), changes, actor: actor.id, boundaries, lie }
}

describe('a member without signatures', () => {
  test('that claims a fork which never happened causes a renaming, and no loss', () => {
    const nodes = new Nodes(['a', 'b', 'c'])
    const { changes, lie, tags } = written(3)
    push(nodes, 'a', changes)
    nodes.run(3_000)
    say(nodes, 'b', lie(1))
    nodes.run(60_000)
    expect(new Set([...nodes.engines.values()].map((engine) => engine.status().digest)).size).toBe(1)
    for (const name of nodes.engines.keys()) expect(nodes.tags(name)).toEqual(tags)
  })

  test(`makes up ${renamedActorsMax} heirs in a document, and not one more`, () => {
    const nodes = new Nodes(['a'])
    const { changes, actor, lie, tags } = written(renamedActorsMax + 1)
    push(nodes, 'a', changes)
    nodes.run(1_000)
    const renamedActors = () =>
      nodes.engines
        .get('a')
        ?.document(incarnation)
        ?.chain()
        .filter((entry) => isRenamedFrom(entry.actor, actor))
    for (let index = renamedActorsMax; index > 0; index -= 1) {
      say(nodes, 'a', lie(index))
      nodes.run(50)
    }
    expect(renamedActors()?.length).toBe(renamedActorsMax)
    say(nodes, 'a', lie(0))
    nodes.run(50)
    expect(renamedActors()?.length).toBe(renamedActorsMax)
    expect(nodes.tags('a')).toEqual(tags)
  })

  test('that names renamed actors without branches causes no rewrite', () => {
    const nodes = new Nodes(['a'])
    const { changes, actor, boundaries } = written(3)
    push(nodes, 'a', changes)
    nodes.run(1_000)
    const before = nodes.stores.get('a')?.length
    const renamedActors = Array.from({ length: renamedActorsMax }, (_, i) =>
      renamedActor(actor, { counter: i, check: i }),
    )
    say(nodes, 'a', chainOf(actor, { boundaries, heirs: renamedActors }))
    nodes.run(10_000)
    expect(nodes.stores.get('a')?.length).toBe(before)
    expect(nodes.outputs('renewed')).toEqual([])
  })

  test('that names renamed actors missing in its snapshot does not stop other changes', () => {
    const nodes = new Nodes(['a', 'b'])
    nodes.edit('a', 'one')
    nodes.run(1_000)
    const heir = renamedActor(nobody, { counter: 1, check: 5 })
    const snapshot = add(authorOf(undefined), 'two').snapshot()
    const chains = [[heir, [{ counter: 1, check: 5 }]]] as const
    push(nodes, 'b', [encodeChained({ chains, snapshot: snapshot.slice(0, -1) }), encodeChained({ chains, snapshot })])
    nodes.edit('a', 'three')
    nodes.run(300)
    expect(codes(nodes, 'b')).toEqual(['CORE_DECODE_INVALID'])
    expect(nodes.tags('b')).toEqual(['one', 'three', 'two'])
  })

  test('that writes as a renamed actor is refused', () => {
    const nodes = new Nodes(['a'])
    const author = authorOf(undefined)
    const heir = renamedActor(author.actor.id, { counter: 1, check: 1 })
    const impostor = new Author({ actor: { ...author.actor, id: heir }, incarnation })
    push(nodes, 'a', add(impostor, 'evil').changes)
    nodes.run(1_000)
    expect(codes(nodes, 'a')).toEqual(['REPLICATION_MALFORMED'])
    expect(nodes.tags('a')).toBeUndefined()
  })

  test.each([
    [
      `${chainChangesMax} checks`,
      chainChangesMax,
      (count: number) =>
        chainOf(nobody, { boundaries: Array.from({ length: count }, (_, i) => ({ counter: i, check: i })) }),
    ],
    [
      `${renamedActorsMax} heirs`,
      renamedActorsMax,
      (count: number) =>
        chainOf(nobody, {
          heirs: Array.from({ length: count }, (_, i) => renamedActor(nobody, { counter: 1, check: i })),
        }),
    ],
  ])('says %s in one message, and no more', (_, max, message) => {
    expect(codec.decode(codec.encode(message(max)))).toEqual(message(max))
    expect(() => codec.decode(codec.encode(message(max + 1)))).toThrow(
      expect.objectContaining({ code: 'REPLICATION_MALFORMED' }),
    )
  })
})

describe('where changes are signed', () => {
  test('messages about unsigned branches are ignored', () => {
    const signers = new Signers()
    for (const name of ['a', 'm']) signers.of(name)
    const nodes = new Nodes(['a'], { signing: signers.of('a') })
    nodes.edit('a', 'x')
    nodes.run(1_000)
    const document = nodes.engines.get('a')?.document(incarnation)
    const [own] = document?.chain() ?? []
    const snapshot = add(authorOf(signers.of('m')), 'evil').snapshot()
    push(nodes, 'a', [encodeChained({ chains: [[nobody, [{ counter: 1, check: 1 }]]], snapshot })])
    const lie = [
      { counter: 0, check: 0 },
      { counter: 1, check: 0 },
    ]
    say(
      nodes,
      'a',
      chainOf(own?.actor as ActorId, { boundaries: lie, heirs: [renamedActor(own?.actor as ActorId, own as never)] }),
    )
    nodes.run(10_000)
    expect(codes(nodes, 'a')).toEqual(['REPLICATION_UNSIGNED'])
    expect(nodes.engines.get('a')?.document(incarnation)).toBe(document)
    expect([nodes.tags('a'), nodes.outputs('renewed').length]).toEqual([['x'], 0])
  })

  test.each([
    ['a log', undefined],
    ['a snapshot', { limits: { foldBytesMin: 1 } }],
  ])('%s of before is neither written nor shared', (_, options) => {
    const before = new Nodes(['a'], options)
    for (const tag of ['old', 'older']) before.edit('a', tag)
    before.run(1_000)
    const signers = new Signers()
    const nodes = new Nodes(['a', 'b'], (name) => ({ signing: signers.of(name) }))
    nodes.restart('a', before.stored('a'))
    expect(nodes.outcome(nodes.edit('a', 'new'))).toBe('REPLICATION_UNSIGNED')
    nodes.run(10_000)
    expect([nodes.tags('a'), nodes.tags('b')]).toEqual([['old', 'older'], undefined])
  })
})

test('a submitted change that depends on another history is refused', () => {
  const nodes = new Nodes(['a'])
  const other = new Nodes(['b'])
  const author = add(authorOf(undefined, { node: 'x' }), 'before')
  const copy = author.copy()
  push(nodes, 'a', add(author, 'one').changes)
  push(other, 'b', add(copy, 'two').changes)
  other.run(1_000)
  other.edit('b', 'after two')
  other.run(1_000)
  const last = other.stored('b').at(-1) as Uint8Array
  nodes.handle('a', { type: 'submit', life: incarnation, ticket: 99, changes: [last] })
  nodes.run(1_000)
  expect(nodes.outcome(99)).toBe('REPLICATION_MALFORMED')
  expect(nodes.tags('a')).toEqual(['before', 'one'])
})

test('signed content is accepted where changes are no longer signed', () => {
  const nodes = new Nodes(['a'])
  push(nodes, 'a', add(authorOf(new Signers().of('m')), 'one', 'two', 'three').changes)
  nodes.run(1_000)
  expect(nodes.tags('a')).toEqual(['one', 'three', 'two'])
})
