/**
 * What users of a browser do with one document: tabs are opened, edited in and closed, over a storage that is slow and
 * fails now and then.
 */
import { defineSchema, list } from '@joinery/core'
import { memoryStore } from '@joinery/storage/memory'
import { type Store, StoreError } from '@joinery/sync'
import { type SeededRandom, seededRandom } from '@joinery/testing'
import { expect } from 'vitest'
import { pace } from '../../../../scripts/vitest/pace.ts'
import type { Client, LiveDoc } from '../../src/index.ts'
import { newOrigin, type Origin } from './origin.ts'

export const schema = defineSchema({ items: list<string>() })
const TABS_MAX = 4

export interface Tab {
  readonly name: string
  readonly client: Client
  readonly doc: LiveDoc<(typeof schema)['fields']>
  edits: number
}

/** A storage that takes a moment, and does not always do what it is asked. */
function moody(store: Store, random: SeededRandom, mood: { isWell: boolean }): Store {
  return new Proxy(store, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name, target)
      if (typeof value !== 'function') return value
      const call = value.bind(target) as (...args: unknown[]) => unknown
      if (name !== 'commit' && name !== 'setValue') return call
      return async (...args: unknown[]) => {
        await pace(random.below(3))
        const fails = !mood.isWell && random.below(12) === 0
        // What fails may have been done all the same.
        const answer = fails && random.below(2) === 0 ? undefined : await call(...args)
        if (fails) throw new StoreError('STORE_IO', 'not now')
        return answer
      }
    },
  })
}

export class TabHistory {
  readonly random: SeededRandom
  readonly origin: Origin
  /** Edits that survive whatever happens to their tabs. */
  readonly durable: Set<string> = new Set()
  tabs: Tab[] = []
  readonly #id: string
  /** A tab that finds no storage at its start goes on without one, and says so. */
  readonly #mood = { isWell: true }
  readonly #closing: Promise<void>[] = []
  #opened = 0

  constructor(seed: number, url?: string) {
    this.random = seededRandom(seed)
    this.origin = newOrigin(url)
    this.#id = `doc-${seed}`
  }

  /** Begins with one tab, and goes on until so many things were done. */
  async run(steps: number, step: () => unknown = () => this.step()): Promise<void> {
    const first = this.openTab()
    await first.doc.ready
    this.edit(first)
    await first.doc.durable()
    this.#mood.isWell = false
    for (let left = steps; left > 0; left -= 1) {
      await step()
      if (this.random.below(3) === 0) await pace(this.random.below(6))
    }
    this.#mood.isWell = true
    await Promise.all(this.tabs.map(({ doc }) => doc.ready.then(() => doc.durable())))
    await Promise.all(this.#closing)
  }

  step(): void {
    const tab = this.tabs[this.random.below(Math.max(1, this.tabs.length))]
    const action = this.random.below(10)
    if (tab === undefined || (action === 0 && this.tabs.length < TABS_MAX)) this.openTab()
    else if (action === 1) this.#close(tab)
    else this.edit(tab)
  }

  openTab(): Tab {
    this.#opened += 1
    const { medium } = this.origin
    const openStore = async () => moody(memoryStore({ medium }), this.random, this.#mood)
    const client = this.origin.openTab({ openStore })
    const tab = { name: `tab ${this.#opened}`, client, doc: client.open(this.#id, schema), edits: 0 }
    this.tabs.push(tab)
    return tab
  }

  #close(tab: Tab): void {
    this.tabs = this.tabs.filter((other) => other !== tab)
    this.#closing.push(tab.client.close())
  }

  edit(tab: Tab): void {
    if (!tab.doc.isReady) return
    tab.edits += 1
    const edit = `${tab.name}: ${`${tab.edits}`.padStart(2, '0')}`
    tab.doc.change((root) => root.items.push(edit))
    if (this.random.below(2) === 0) {
      tab.doc.durable().then(
        () => tab.client.status.storage.durable && this.durable.add(edit),
        () => {},
      )
    }
  }

  /** What a tab shows, where nothing is twice, and what each tab wrote is in order. */
  itemsOf({ doc }: Pick<Tab, 'doc'>): readonly string[] {
    const items = [...doc.root.items] as string[]
    expect(new Set(items).size, 'nothing is there twice').toBe(items.length)
    for (const tab of new Set(items.map((item) => item.split(':')[0]))) {
      const own = items.filter((item) => item.startsWith(`${tab}:`))
      expect(own, 'in order').toEqual(own.toSorted())
    }
    return items
  }
}
