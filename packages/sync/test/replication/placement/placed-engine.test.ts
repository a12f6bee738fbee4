// Integration test: many random inputs.
import type { SchemaDoc } from '@joinery/core'
import type { PlacementRule } from '@joinery/sync/placement'
import { seededRandom } from '@joinery/testing'
import { describe, expect, it } from 'vitest'
import { Signers } from '../signers.ts'
import { adding, Cluster, minting, type TestDoc } from './cluster.ts'

const NODES = ['eu1', 'eu2', 'eu3', 'us1', 'us2']
const NAMES = Array.from({ length: 30 }, (_, i) => `d/${i}`).sort()

/** Returns a cluster in which the rule for `d/*` is in effect, and `d/x` has the tag `first`. */
function placed(rule: Omit<PlacementRule, 'pattern'>, cluster = new Cluster(NODES)): Cluster {
  expect(cluster.place('eu1', { pattern: 'd/*', ...rule })).toBe('admitted')
  cluster.run(5_000)
  expect(cluster.access('eu1', 'd/x', adding('first'))).toBe('admitted')
  cluster.run(1_000)
  return cluster
}

function expectOnOwners(cluster: Cluster): void {
  const engine = cluster.engines.get('eu1')!
  for (const name of NAMES) expect(cluster.holders(name)).toEqual(engine.ownersOf(name)?.toSorted())
  for (const each of cluster.engines.values())
    expect(each.status()).toMatchObject({ receiving: 0, handOver: { remaining: 0 } })
}

describe('a hand-over', () => {
  it('leaves documents and tombstones on exactly their owners, through joins and retirements', () => {
    const cluster = new Cluster(NODES, { loss: 0.1, options: () => ({ limits: { documentsLoadedMax: 4 } }) })
    for (const name of [...NAMES, 'common']) cluster.access('us1', name, adding(name))
    cluster.access('us1', 'd/0', { kind: 'delete' })
    cluster.place('eu1', { pattern: 'd/*', copies: 2, regions: ['eu'] })
    cluster.run()
    expectOnOwners(cluster)
    cluster.start('eu4')
    cluster.change('us2', { kind: 'retire', node: 'eu2' })
    cluster.run(30_000)
    expectOnOwners(cluster)
    expect([...new Set(NAMES.flatMap((name) => cluster.holders(name)))].sort()).toEqual(['eu1', 'eu3', 'eu4'])
    expect(cluster.holders('common')).toHaveLength(6)
    expect(cluster.list('us2')).toEqual({ documents: ['common', ...NAMES.slice(1)], unanswered: [] })
  })

  it('waits for every owner, also across a restart', () => {
    const cluster = placed({ nodes: ['eu1'] })
    cluster.stop('us2')
    cluster.place('eu1', { pattern: 'd/*', nodes: ['us1', 'us2'] })
    cluster.run(60_000)
    expect(cluster.holders('d/x')).toEqual(['eu1', 'us1'])
    expect(cluster.engines.get('eu1')?.status()).toMatchObject({
      rules: [{ underReplicated: 1, unavailable: 0 }],
      handOver: { remaining: 1, done: 0, to: ['us1', 'us2'] },
    })
    cluster.start('eu1')
    cluster.start('us2')
    cluster.run()
    expect(cluster.holders('d/x')).toEqual(['us1', 'us2'])
  })

  it('does not hide a document that has yet to arrive', () => {
    const cluster = placed({ nodes: ['eu1'] })
    cluster.place('us1', { pattern: 'd/*', nodes: ['us1'] })
    expect(cluster.read('us1', 'd/x')).toEqual(['first'])
    cluster.run()
    cluster.change('eu2', { kind: 'unplace', pattern: 'd/*' })
    expect(cluster.engines.get('eu2')?.status()?.receiving).toBe(1)
    expect(cluster.read('eu2', 'd/x')).toEqual(['first'])
    cluster.run(60_000)
    expect(cluster.engines.get('eu2')?.status()?.receiving).toBe(0)
    expect(cluster.holders('d/x')).toEqual(NODES)
  })

  it('refuses writes to a returned shard whose last owner is down, and merges them once it is retired', () => {
    const cluster = placed({ nodes: ['eu1'] })
    cluster.place('eu1', { pattern: 'd/*', nodes: ['us1'] })
    cluster.run()
    cluster.stop('us1')
    cluster.place('eu1', { pattern: 'd/*', nodes: ['eu1'] })
    expect(cluster.read('eu1', 'd/x')).toBe('PLACEMENT_NO_OWNER')
    expect(cluster.list('eu2').unanswered).toEqual(['d/*#all'])
    cluster.start('eu1')
    for (const node of ['eu1', 'eu2']) expect(cluster.access(node, 'd/x', adding('blind'))).toBe('PLACEMENT_NO_OWNER')
    cluster.change('eu1', { kind: 'retire', node: 'us1' })
    cluster.run(60_000)
    expect(cluster.access('eu1', 'd/x', adding('second'))).toBe('admitted')
    cluster.start('us1')
    cluster.run()
    expect(cluster.read('eu1', 'd/x')).toEqual(['first', 'second'])
    expect(cluster.outputs.filter(({ type }) => type === 'forked')).toEqual([])
  })

  it.each([
    [[], 'PLACEMENT_MISSING'],
    [['unseen'], ['first', 'unseen']],
  ])('applies a deletion that a former owner missed (its edits: %j)', (edits, expected) => {
    const cluster = placed({ nodes: ['eu1', 'eu2'] })
    cluster.stop('eu1')
    for (const tag of edits) cluster.access('eu2', 'd/x', adding(tag))
    cluster.stop('eu2')
    cluster.run(1_000)
    cluster.start('eu1')
    cluster.access('eu1', 'd/x', { kind: 'delete' })
    cluster.place('eu1', { pattern: 'd/*', nodes: ['us1'] })
    cluster.run()
    cluster.start('eu2')
    cluster.run()
    expect(cluster.holders('d/x')).toEqual(['us1'])
    expect(cluster.read('us2', 'd/x')).toEqual(expected)
  })

  it('lets an owner create documents while unrelated nodes are down, and after a restart without peers', () => {
    const cluster = placed({ nodes: ['us1'] })
    cluster.place('eu1', { pattern: 'd/*', nodes: ['eu1', 'us1'] })
    cluster.run()
    cluster.stop(...NODES.slice(1))
    cluster.place('eu1', { pattern: 'other/*', nodes: ['eu1'] })
    expect(cluster.access('eu1', 'other/new', adding('a'))).toBe('admitted')
    cluster.change('eu1', { kind: 'unplace', pattern: 'other/*' })
    cluster.run(100)
    cluster.start('eu1')
    expect(cluster.read('eu1', 'd/new')).toBe('PLACEMENT_MISSING')
    expect(cluster.access('eu1', 'd/new', adding('a'))).toBe('admitted')
  })

  it('reads from another owner while a new one cannot reach the data', () => {
    const cluster = placed({ nodes: ['us1'] })
    cluster.network.cut('us1', 'eu2')
    cluster.place('eu1', { pattern: 'd/*', nodes: ['eu2', 'us1'] })
    cluster.run(5_000)
    expect(cluster.read('eu3', 'd/x')).toEqual(['first'])
  })

  it('keeps the data if concurrent retirements leave a rule without nodes', () => {
    const cluster = placed({ regions: ['us'] })
    for (const node of ['us1', 'us2']) expect(cluster.change(node, { kind: 'retire', node })).toBe('admitted')
    cluster.run()
    expect(cluster.read('eu1', 'd/x')).toBe('PLACEMENT_NO_OWNER')
    cluster.change('eu1', { kind: 'declare', node: 'us2' })
    expect(cluster.read('eu1', 'd/x')).toEqual(['first'])
  })
})

describe('a node that does not own a document', () => {
  it.each([false, true])(
    'writes, deletes and recreates it with one actor, and stores nothing (signed: %s)',
    (signs) => {
      const signers = new Signers()
      const options = (node: string) => (signs ? { signing: signers.of(node) } : {})
      const cluster = placed({ regions: ['us'] }, new Cluster(NODES, { options }))
      for (const tag of ['a', 'b']) cluster.access('eu1', 'd/x', adding(tag))
      expect(cluster.read('eu2', 'd/x', (doc) => doc.chain().length)).toBe(1)
      expect(cluster.access('eu2', 'd/x', { kind: 'delete' })).toBe('admitted')
      expect(cluster.read('eu1', 'd/x')).toBe('PLACEMENT_MISSING')
      cluster.access('eu1', 'd/x', adding('again'))
      expect(cluster.read('eu2', 'd/x')).toEqual(['again'])
      expect(cluster.holders('d/x')).toEqual(['us1', 'us2'])
    },
  )

  it('exchanges content of several messages over a lossy link', () => {
    const cluster = placed({ nodes: ['us1'] }, new Cluster(NODES, { loss: 0.2 }))
    const large = Array.from({ length: 90_000 }, (_, i) => (i * 7_919).toString(36)).join('')
    const write = (doc: SchemaDoc) => (doc as TestDoc).change(({ body }) => body.set(large))
    expect(cluster.access('eu1', 'd/x', { kind: 'edit', write })).toBe('admitted')
    expect(cluster.read('eu2', 'd/x', (doc) => doc.toJSON().body === large)).toBe(true)
  })

  it('turns to another owner, and fails clearly without one', () => {
    const cluster = placed({ regions: ['us'] })
    const [first, second] = cluster.engines.get('eu1')!.ownersOf('d/x')!
    cluster.stop(first!)
    expect(cluster.access('eu1', 'd/x', adding('a'))).toBe('admitted')
    const write = (doc: SchemaDoc) => {
      cluster.stop(second!)
      return adding('unconfirmed').write(doc)
    }
    expect(cluster.access('eu1', 'd/x', { kind: 'edit', write })).toBe('PLACEMENT_UNCONFIRMED')
    expect(cluster.access('eu1', 'd/x', adding('refused'))).toBe('PLACEMENT_NO_OWNER')
    cluster.start(first!)
    expect(cluster.access('eu1', 'd/x', adding('b'))).toBe('admitted')
    cluster.start(second!)
    cluster.run()
    expect(cluster.read('us1', 'd/x')).toEqual(['a', 'b', 'first'])
    expect(cluster.outputs.filter(({ type }) => type === 'forked')).toEqual([])
  })

  it('neither reads nor lists it outside a confined region', () => {
    const cluster = placed({ regions: ['eu'], copies: 1, confined: true })
    expect(NODES.map((node) => cluster.read(node, 'd/x'))).toEqual([
      ['first'],
      ['first'],
      ['first'],
      'PLACEMENT_CONFINED',
      'PLACEMENT_CONFINED',
    ])
    expect(cluster.list('us1')).toEqual({ documents: [], unanswered: [] })
  })
})

describe('rules', () => {
  it('leave lazy changes to anti-entropy, unless the writer waits for a second copy', () => {
    const cluster = placed({ nodes: ['eu1', 'us1'], lazy: true })
    expect(cluster.holders('d/x')).toEqual(['eu1'])
    for (const node of ['eu1', 'eu2']) {
      cluster.access(node, `d/${node}`, { ...adding('now'), replicated: true })
      cluster.run(500)
      expect(cluster.outputs.some((each) => each.type === 'replicated' && each.life.document === `d/${node}`)).toBe(
        true,
      )
    }
    cluster.run(40_000)
    expect(cluster.holders('d/x')).toEqual(['eu1', 'us1'])
  })

  it.each([
    { pattern: '' },
    { pattern: 'a*b' },
    { pattern: 'a'.repeat(300) },
    { pattern: '*', copies: 0 },
    { pattern: '*', copies: 2, nodes: ['eu1'] },
    { pattern: '*', regions: ['EU'] },
    { pattern: '*', region: 'eu' },
    { pattern: '*', nodes: ['eu1', 'eu9'] },
    { pattern: '*', nodes: [] },
    { pattern: '*', confined: true },
  ])('refuse an invalid rule (%#), and store nothing', (rule) => {
    const cluster = new Cluster(['eu1'])
    expect(cluster.place('eu1', rule)).toBe('PLACEMENT_INVALID')
    expect(cluster.disks.get('eu1')?.size).toBe(0)
  })

  it('are fetched again before any access if they are unreadable', () => {
    const cluster = placed({ regions: ['eu'] })
    const disk = cluster.disks.get('us1')!
    for (const [name, write] of disk) disk.set(name, { ...write, parts: [Uint8Array.of(1, 2, 3)] })
    cluster.start('us1')
    expect(cluster.access('us1', 'd/x', adding('lost'))).toBe('REPLICATION_DAMAGED')
    cluster.run()
    expect(cluster.read('us1', 'd/x')).toEqual(['first'])
    expect(cluster.holders('d/x')).toEqual(['eu1', 'eu2', 'eu3'])
  })
})

it('survives corrupted placement messages', () => {
  const cluster = placed({ nodes: ['eu2'] })
  cluster.access('eu2', 'd/stock', minting)
  cluster.handle('eu2', { type: 'watch', document: 'd/x', isWatched: true })
  cluster.place('eu1', { pattern: 'd/*', nodes: ['us1'] })
  cluster.run(3_000)
  cluster.access('eu2', 'd/x', adding('first'))
  cluster.place('eu1', { pattern: 'd/*', nodes: ['eu2', 'us1'] })
  cluster.run()
  const random = seededRandom(3)
  const messages = cluster.outputs
    .filter((each) => each.type === 'send')
    .filter(({ bytes }) => [19, 20, 21].includes(bytes[1]!))
  for (let i = 0; i < 5_000; i += 1) {
    const { to, bytes } = messages[random.below(messages.length)]!
    cluster.handle(to, {
      type: 'message',
      from: to === 'eu2' ? 'us1' : 'eu2',
      bytes: bytes.with(2 + random.below(bytes.length - 2), random.below(256)),
    })
    cluster.run(10)
  }
  expect(cluster.outputs.some(({ type }) => type === 'peer-refused')).toBe(true)
  expect(cluster.read('us2', 'd/x')).toEqual(['first'])
})
