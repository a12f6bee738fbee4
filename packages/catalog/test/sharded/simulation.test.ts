// Integration test: many random histories.
/** A sharded catalog whose rule and nodes change under writes, with an unsharded one as the oracle. */
import { rosterOf, withRemarks } from '@joinery/node'
import { historyRuns, historySeed } from '@joinery/testing'
import { expect, test } from 'vitest'
import {
  type Catalog,
  catalogSharding,
  catalogTokens,
  type EntryKey,
  gatherCatalog,
  type QueryItem,
  type QueryRequest,
} from '../../src/index.ts'
import { codeOf } from '../catalogs.ts'
import { World } from './world.ts'

const SEEDS = Array.from({ length: Math.ceil(historyRuns / 100) }, (_, i) => historySeed + i)
const STEPS = 60
const IDS = 60
/** The time within which a write reaches all connected owners, even under a lazy rule and with lost messages. */
const SPREAD_MS = 60_000
const NODES = ['a', 'b', 'c', 'd', 'e', 'f']

const nameOf = ({ kind, id }: EntryKey): string => `${kind}/${id}`

/** Keeps a copy of the catalog as a client does: it reads everything after each reset, and applies the events. */
class Mirror {
  entries: Map<string, QueryItem['metadata']> | undefined
  /** The events that have arrived since the current reading began. */
  #early: (() => void)[] = []

  constructor(catalog: Catalog) {
    const reset = (): void => void this.#read(catalog)
    gatherCatalog(catalog).watch({
      reset,
      event: ({ metadata, ...key }) => {
        const apply = () => (metadata ? this.entries?.set(nameOf(key), metadata) : this.entries?.delete(nameOf(key)))
        if (this.entries === undefined) this.#early.push(apply)
        else apply()
      },
    })
    reset()
  }

  async #read(catalog: Catalog): Promise<void> {
    const early: (() => void)[] = []
    this.#early = early
    this.entries = undefined
    const { items, incomplete } = await gatherCatalog(catalog).query({ limit: 1_000, partial: true })
    if (this.#early !== early) return
    if (incomplete !== undefined) return void setImmediate(() => this.#early === early && this.#read(catalog))
    this.entries = new Map(items.map((item) => [nameOf(item), item.metadata]))
    for (const apply of early) apply()
  }
}

class History {
  readonly world: World
  readonly oracle: Catalog
  /** Entries that were written once, before any fault. A result that does not say otherwise must have them. */
  readonly #lasting: string[] = []
  /** The token of the last write to each entry. Writes wait for it, so that they are never concurrent. */
  readonly #tokens = new Map<string, string>()
  /** Entries with a write that may or may not have happened. */
  readonly unsure: Set<string> = new Set()
  /** The number of answers after a restart that were not marked, and so were compared with the oracle. */
  checked = 0
  #down: string | undefined
  #joined = 4

  constructor(world: World, oracle: Catalog) {
    this.world = world
    this.oracle = oracle
  }

  #metadata(): object {
    const { random } = this.world
    const status = this.world.pick(['ready', 'failed', 'creating'])
    return { status, ...(random.below(4) > 0 && { size: random.below(8) }), note: `word${random.below(3)}` }
  }

  async fill(): Promise<void> {
    for (let i = 0; i < IDS; i += 1) {
      const [entry, metadata] = [{ kind: 'images', id: `old${i}` } as const, this.#metadata()]
      await this.world.finish(
        Promise.all([this.oracle.add(entry, metadata), this.world.host('a').add(entry, metadata)]),
      )
      this.#lasting.push(nameOf(entry))
    }
    const digests = () => new Set(this.world.hosts.map(({ node }) => node.status().replication.digest))
    await this.world.until(() => digests().size === 1, 'all nodes have the first entries')
  }

  async step(): Promise<void> {
    const { world } = this
    const choice = world.random.below(20)
    if (choice < 10) await this.#write()
    else if (choice < 14) await this.#readLasting()
    else if (choice < 16) await this.changeRule()
    else if (choice < 18) await this.#stopOrStart()
    else if (choice < 19 && this.#joined < NODES.length) await world.start(NODES[this.#joined++] as string)
    else await world.pass(world.random.below(5_000))
  }

  /** Nodes that have yet to learn that there is a catalog say so in their roster, not in their results. */
  #synced(): Catalog {
    return this.world.pick(this.world.hosts.filter((catalog) => catalogSharding(catalog).status() !== undefined))
  }

  async #write(): Promise<void> {
    const { world, oracle } = this
    const entry = { kind: world.pick(['images', 'snapshots'] as const), id: `snap${world.random.below(IDS / 6)}` }
    const [name, metadata] = [nameOf(entry), this.#metadata()]
    if (this.unsure.has(name)) return
    const verb = oracle.get(entry) === undefined ? 'add' : world.pick(['add', 'update', 'remove'] as const)
    const write = (to: Pick<Catalog, typeof verb>) => (verb === 'remove' ? to.remove(entry) : to[verb](entry, metadata))
    const code = await codeOf(async () => {
      const { value, token } = await this.#inOrder(entry, write)
      expect(value.created).toBe((await world.finish(write(oracle))).created)
      if (token.startsWith('incomplete')) this.unsure.add(name)
      else this.#tokens.set(name, token)
    })
    if (code === 'PLACEMENT_UNCONFIRMED') this.unsure.add(name)
    else expect([undefined, 'PLACEMENT_NO_OWNER', 'TOKEN_TIMEOUT']).toContain(code)
    if (this.unsure.has(name)) return
    const unread = await codeOf(async () => {
      expect((await this.#inOrder(entry, (from) => from.get(entry))).value).toEqual(oracle.get(entry))
    })
    expect([undefined, 'PLACEMENT_NO_OWNER', 'TOKEN_TIMEOUT']).toContain(unread)
  }

  #inOrder<T>(entry: EntryKey, use: (catalog: ReturnType<typeof gatherCatalog>) => Promise<T>) {
    const catalog = this.#synced()
    const options = { after: this.#tokens.get(nameOf(entry)), scope: [entry] }
    return this.world.finish(catalogTokens(catalog).run((context) => use(gatherCatalog(catalog, context)), options))
  }

  async #readLasting(): Promise<void> {
    const query = gatherCatalog(this.#synced()).query({ q: 'id:old*', limit: 1_000, partial: true })
    const { items, incomplete } = await this.world.finish(query)
    if (incomplete === undefined) expect(items.map(nameOf).sort()).toEqual(this.#lasting.toSorted())
    else expect(items.length).toBe(new Set(items.map(nameOf)).size)
  }

  /** Restarts a node, with its disk or without, after it has missed writes. No answer may then be outdated. */
  async restart(): Promise<void> {
    const { world } = this
    await this.heal()
    await world.settled()
    await world.pass(SPREAD_MS)
    const node = world.pick([...world.running.keys()].filter((each) => each !== 'a'))
    const hasCopies = catalogSharding(world.host('a')).status()?.rules[0]?.copies !== 1
    await world.stop(node)
    if (hasCopies && world.random.below(4) === 0) world.loseDisk(node)
    for (let i = 0; i < 6; i += 1) await this.#write()
    await world.pass(SPREAD_MS)
    await world.start(node)
    for (let i = 0; i < 6; i += 1) {
      await world.finish(Promise.all(world.hosts.map((catalog) => this.#checkAnswer(catalog))))
      await world.pass(world.random.below(300))
    }
  }

  async #checkAnswer(catalog: Catalog): Promise<void> {
    const request = { q: 'id:snap*', limit: 1_000, partial: true }
    const remarks = { isBehind: rosterOf(catalog.node).state !== 'synced' }
    const { items, incomplete } = await withRemarks(remarks, () => gatherCatalog(catalog).query(request))
    if (remarks.isBehind || incomplete !== undefined) return
    const sure = (all: readonly QueryItem[]) => all.filter((item) => !this.unsure.has(nameOf(item)))
    expect(sure(items)).toEqual(sure(this.oracle.query(request).items))
    this.checked += 1
  }

  async changeRule(isFirst = false): Promise<void> {
    const { world } = this
    const catalog = isFirst ? world.host('a') : this.#synced()
    const sharding = catalogSharding(catalog)
    const isRemoved = !isFirst && sharding.status()?.rules.length === 1 && world.random.below(4) === 0
    const rule = { copies: 1 + world.random.below(3), lazy: world.random.below(4) === 0 }
    await world.finish(sharding.change(isRemoved ? { kind: 'unplace' } : { kind: 'place', rule }))
  }

  /** The node of the mirror keeps running. */
  async #stopOrStart(): Promise<void> {
    if (this.#down !== undefined) return await this.heal()
    this.#down = this.world.pick([...this.world.running.keys()].filter((node) => node !== 'a'))
    await this.world.stop(this.#down)
  }

  async heal(): Promise<void> {
    if (this.#down !== undefined) await this.world.start(this.#down)
    this.#down = undefined
  }
}

function randomQuery(world: World): QueryRequest {
  return {
    kind: world.pick([undefined, undefined, 'images', 'snapshots'] as const),
    q: world.pick(['', 'status:ready', 'size>3', 'word1', 'id:snap1', 'id:old7', 'status:gone']),
    sort: world.pick([undefined, '-id', 'size', '-size', 'note']),
    natural: world.random.below(2) === 0,
    limit: world.pick([1, 7, 30, 1_000]),
    fields: world.pick([undefined, ['status']]),
  }
}

test.each(SEEDS)('all nodes of a sharded catalog answer like an unsharded one (seed %i)', async (seed) => {
  const world = new World(seed)
  for (const node of NODES.slice(0, 4)) await world.start(node)
  await world.settled()
  const history = new History(world, await world.unsharded())
  const { oracle } = history
  const mirror = new Mirror(world.host('a'))
  await history.fill()
  await history.changeRule(true)
  world.loss = world.pick([0, 5, 15])
  for (let i = 1; i <= STEPS; i += 1) await (i % 20 === 0 ? history.restart() : history.step())
  expect(history.checked).toBeGreaterThan(0)
  world.loss = 0
  await history.heal()
  await world.settled()

  const first = gatherCatalog(world.host('a'))
  await world.until(async () => {
    const all = await world.finish(
      Promise.all(world.hosts.map((each) => gatherCatalog(each).totals({ partial: true }))),
    )
    return new Set(all.map((totals) => JSON.stringify(totals))).size === 1 && all[0]?.incomplete === undefined
  }, 'all nodes see the same versions')
  for (const name of history.unsure) {
    const [kind, id] = name.split('/') as [EntryKey['kind'], string]
    for (const from of [first, oracle]) await world.finish(from.add({ kind, id }, { status: '', size: 0, note: '' }))
  }
  await world.pass(60_000)

  for (const catalog of world.hosts) {
    const gathered = gatherCatalog(catalog)
    expect((await world.finish(gathered.totals())).entries).toEqual(oracle.status().entries)
    for (let i = 0; i < 4; i += 1) {
      const request = randomQuery(world)
      let cursor: string | undefined
      do {
        const page = await world.finish(gathered.query({ ...request, cursor }))
        expect(page, JSON.stringify(request)).toEqual(oracle.query({ ...request, cursor }))
        cursor = page.cursor
      } while (cursor !== undefined)
    }
  }
  const { items } = oracle.query({ limit: 1_000 })
  expect(mirror.entries).toEqual(new Map(items.map((item) => [nameOf(item), item.metadata])))
})
