/** Two people type in one list, while the pages, disk, network and power of one of them fail at random. */
import { StoreError } from '@joinery/sync'
import { type SeededRandom, seededRandom } from '@joinery/testing'
import { expect, vi } from 'vitest'
import { pace } from '../../../../scripts/vitest/pace.ts'
import { startServer } from '../../../server/test/live/harness.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { Computer, type ListDoc, type Page, type Sdk, schema, today } from './computer.ts'
import { client, until } from './support.ts'

const ROUNDS = 8
const firstSeed = Number(process.env.JOINERY_FIRST_SEED ?? 1)
const seedCount = Number(process.env.JOINERY_SEEDS ?? (process.env.JOINERY_SOAK ? 300 : 6))
export const seeds = Array.from({ length: seedCount }, (_, i) => firstSeed + i)

/** @param other the SDK of every other page. */
export async function cutPowerAtRandom(seed: number, other: Sdk = today): Promise<void> {
  const { server } = await startServer()
  const line = await startProxy(server.port)
  const ben = client(server.url, 'ben').open('doc', schema)
  await ben.loaded
  ben.change(({ items }) => items.push('first'))
  await ben.saved()
  const computer = new Computer(line.url, 'doc', 60)
  try {
    await new History({ random: seededRandom(seed), computer, line, ben, other }).run()
  } finally {
    computer.crash()
    await line.close()
    vi.unstubAllGlobals()
  }
}

interface World {
  readonly random: SeededRandom
  readonly computer: Computer
  readonly line: CuttableLine
  readonly ben: ListDoc
  readonly other: Sdk
}

const lackingIn = (doc: ListDoc, items: Iterable<string>): string[] => {
  const shown = new Set(doc.root.items)
  return [...items].filter((item) => !shown.has(item))
}

class History {
  readonly #world: World
  /** Edits that a page has reported as durable or saved. */
  readonly #durable = new Set<string>()
  /** Edits that only a loss of power may take. */
  readonly #kept = new Set<string>()
  #edits = 0
  /** The other person makes one in so many edits. */
  #quietness = 1
  #isDiskFlaky = false

  constructor(world: World) {
    this.#world = world
    world.computer.onWrite = async () => {
      if (this.#oneIn(3)) await pace(world.random.below(4))
      if (this.#isDiskFlaky && this.#oneIn(8)) throw new StoreError('STORE_IO', 'not now')
    }
  }

  #oneIn(count: number): boolean {
    return this.#world.random.below(count) === 0
  }

  async run(): Promise<void> {
    const { computer, line, ben } = this.#world
    for (let round = 0; round < ROUNDS; round += 1) await this.#round()
    line.restore()
    const { doc } = await computer.open()
    await expect.poll(() => lackingIn(ben, [...this.#durable, ...this.#kept]), { message: 'lost' }).toEqual([])
    await Promise.all([doc.saved(), ben.saved()])
    await until(() => `${[...doc.root.items]}` === `${[...ben.root.items]}`, 'both show the same')
    expect(new Set(doc.root.items).size).toBe(doc.root.items.length)
    expect([doc.refused.list, ben.refused.list]).toEqual([[], []])
  }

  async #round(): Promise<void> {
    const { computer, line, random } = this.#world
    const page = await computer.open()
    line.restore()
    await until(() => page.doc.status.connection === 'live', 'the page is connected')
    await page.doc.durable()
    expect(page.doc.refused.list).toEqual([])
    expect((await computer.record()).generation, 'times that the copy was replaced after a fork').toBe(0)
    this.#quietness = this.#oneIn(2) ? 2 : 30
    let isAlone = true
    for (let steps = 5 + random.below(50); steps > 0; steps -= 1) {
      await pace(this.#oneIn(80) ? 130 : random.below(4))
      await this.#step()
      isAlone &&= computer.pages.size === 1
    }
    await this.#restart(isAlone && !computer.isLocalStorageFull ? page : undefined)
  }

  async #step(): Promise<void> {
    const { computer, line, ben, random, other } = this.#world
    const pages = [...computer.pages]
    const page = pages[random.below(pages.length)] as Page
    if (this.#oneIn(100)) line.silence()
    if (this.#oneIn(150)) computer.isLocalStorageFull = true
    if (this.#oneIn(100)) this.#isDiskFlaky = true
    // A released tab that leads another one never sends a change that reaches it before its dependencies.
    const mayOpen = !this.#isDiskFlaky && pages.every(({ sdk }) => sdk === today)
    if (this.#oneIn(60) && mayOpen) await computer.open(other)
    else if (pages.length > 1 && this.#oneIn(4)) pages[0]?.crash()
    else if (this.#oneIn(this.#quietness)) this.#push(ben, 'ben')
    else this.#edit(page)
  }

  #push(doc: ListDoc, name: string): string {
    this.#edits += 1
    const item = `${name} ${this.#edits}`
    doc.change(({ items }) => items.push(item))
    return item
  }

  #edit(page: Page): void {
    const { computer } = this.#world
    const { doc } = page
    const item = this.#push(doc, 'anna')
    if (!computer.isLocalStorageFull) this.#kept.add(item)
    const report = () => computer.pages.has(page) && this.#durable.add(item)
    if (this.#oneIn(40)) void (this.#oneIn(2) ? doc.durable() : doc.saved()).then(report)
    doc.onStatus(() => doc.status.durable === 0 && report())
  }

  /** Ends all pages, and edits in a new one without a connection. @param only the page, if it had all to itself. */
  async #restart(only: Page | undefined): Promise<void> {
    const { computer, line, random, other } = this.#world
    const shown = [...(only?.doc.root.items ?? [])]
    const expected = this.#end(shown)
    line.cut()
    this.#isDiskFlaky = false
    computer.isLocalStorageFull = false
    const sdk = random.below(2) === 0 ? today : other
    const wasInBurst = (await computer.record()).epoch === 'ahead'
    const page = await computer.open(sdk)
    expect(lackingIn(page.doc, this.#durable), 'durable, and not shown offline').toEqual([])
    if (sdk === today) expect(lackingIn(page.doc, expected), 'not shown offline').toEqual([])
    // Outside a burst, the released client continues the actor of edits that it could not load, and overwrites them.
    const wouldOverwrite = sdk !== today && !wasInBurst && lackingIn(page.doc, this.#kept).length > 0
    if (!wouldOverwrite) await this.#visit(page)
    this.#end([])
  }

  async #visit(page: Page): Promise<void> {
    if (this.#oneIn(2)) this.#edit(page)
    if (this.#oneIn(2)) await page.doc.durable()
    if (this.#oneIn(3)) await this.#editOnline(page)
  }

  async #editOnline(page: Page): Promise<void> {
    this.#world.line.restore()
    await until(() => ['live', 'refused'].includes(page.doc.status.connection), 'the page is connected')
    this.#edit(page)
    await page.doc.durable()
  }

  /** Returns which of these items the next page has to show. */
  #end(shown: readonly string[]): readonly string[] {
    const { computer, random } = this.#world
    if (this.#oneIn(2)) {
      computer.cutPower((count) => count - 1 - random.below(this.#oneIn(2) ? count : Math.min(count, 8)))
      this.#kept.clear()
      return []
    }
    if (this.#oneIn(2)) {
      computer.leave()
      return shown
    }
    computer.crash()
    return shown.filter((item) => this.#kept.has(item))
  }
}
