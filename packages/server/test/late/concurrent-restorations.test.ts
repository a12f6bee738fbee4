// Release test: many random histories.
/** Several people restore one record concurrently. Every edit must reach the winning copy exactly once. */
import { defineSchema, list, pnCounter, struct, text } from '@joinery/core'
import { nextRound } from '@joinery/core/internal/forward-rounds'
import { historyRuns, seededRandom } from '@joinery/testing'
import { describe, expect, test } from 'vitest'
import { Device, Hub } from './hub.ts'

const schema = defineSchema({ cards: list(struct({ title: text(), votes: pnCounter(), tags: list() })) })
type Person = Device<typeof schema.fields>

interface Relay {
  readonly log: readonly { readonly change: Uint8Array }[]
  commit(changes: readonly Uint8Array[]): Promise<void>
  repair?(person: Person): void
}

/** The log of an encrypted document, in which edits are forwarded only when a device submits a round. */
class Rounds implements Relay {
  readonly log: { change: Uint8Array }[] = []

  async commit(changes: readonly Uint8Array[]): Promise<void> {
    this.log.push(...changes.map((change) => ({ change })))
  }

  repair({ doc }: Person): void {
    const work = nextRound({
      like: doc,
      parts: [],
      changes: this.log.map(({ change }) => change),
      incarnation: doc.incarnation,
      clock: doc.actor.clock,
      epoch: new Uint8Array(12).fill(this.log.length),
      onError(error) {
        throw error
      },
    })
    let step = work.next()
    while (!step.done) step = work.next()
    this.log.push(...step.value.changes.map((change) => ({ change })))
  }
}

class History {
  /** If copies conflict, that of the earlier person wins. */
  readonly people = ['ann', 'ben', 'cat'].map((name) => new Device(name, schema)) as [Person, Person, Person]
  readonly #relay: Relay
  readonly #typed: string[] = []
  readonly #removed = new Set<unknown>()

  constructor(relay: Relay) {
    this.#relay = relay
  }

  async start(): Promise<this> {
    this.people[0].edit(({ cards }) => void cards.create(0))
    this.edit(this.people[0])
    for (const person of this.people) await this.sync(person)
    return this
  }

  edit(person: Person): void {
    const card = person.doc.root.cards.get(0)
    if (card === undefined) return
    const token = String.fromCharCode(0x4e00 + this.#typed.length)
    person.edit(() => void [card.title.append(token), card.tags.push(token), card.votes.increment()])
    this.#typed.push(token)
  }

  removeTag(person: Person): void {
    const tags = person.doc.root.cards.get(0)?.tags
    if (!tags?.length) return
    this.#removed.add(tags.get(tags.length - 1))
    person.edit(() => void tags.delete(tags.length - 1))
  }

  restore(person: Person): void {
    if (person.doc.root.cards.length === 0) return
    person.edit(({ cards }) => void cards.delete(0))
    person.step('undo')
  }

  sendOne({ unsent }: Person): Promise<void> {
    return this.#relay.commit(unsent.splice(0, 1))
  }

  async sync({ doc, unsent }: Person): Promise<void> {
    await this.#relay.commit(unsent.splice(0))
    for (const { change } of this.#relay.log) doc.apply(change)
  }

  repair(person: Person): void {
    this.#relay.repair?.(person)
  }

  async expectEveryEdit(message?: string): Promise<void> {
    for (const person of this.people) await this.sync(person)
    const typed = this.#typed
    const wanted = { title: typed, votes: typed.length, tags: typed.filter((token) => !this.#removed.has(token)) }
    for (const person of this.people) {
      this.repair(person)
      await this.sync(person)
      const cards = person.doc.root.cards.toJSON()
      const found = cards.map(({ title = '', votes, tags = [] }) => ({
        title: [...title].sort(),
        votes,
        tags: tags.toSorted(),
      }))
      expect(found, message).toEqual([wanted])
    }
  }
}

const ACTIONS = [
  'edit',
  'edit',
  'removeTag',
  'restore',
  'restore',
  'sendOne',
  'sync',
  'sync',
  'repair',
  'repair',
] as const

describe.each([
  { name: 'a server', relay: (): Relay => new Hub() },
  { name: 'rounds', relay: (): Relay => new Rounds() },
])('forwarding by $name', ({ relay }) => {
  test('an edit of the original is forwarded again if a copy of its copy loses', async () => {
    const history = await new History(relay()).start()
    const [ann, ben, cat] = history.people
    history.edit(cat)
    history.restore(ben)
    for (const person of [ben, ann]) await history.sync(person)
    for (const person of [ben, ann]) history.restore(person)
    for (const person of [ben, cat]) await history.sync(person)
    history.repair(ben)
    await history.expectEveryEdit()
  })

  test('an edit of a losing copy is forwarded again if the winner also loses', async () => {
    const history = await new History(relay()).start()
    const [, ben, cat] = history.people
    for (const person of history.people) history.restore(person)
    history.edit(cat)
    for (const person of [ben, cat]) await history.sync(person)
    history.repair(ben)
    await history.expectEveryEdit()
  })

  test.each(Array.from({ length: Math.ceil(historyRuns / 200) }, (_, batch) => batch * 20))(
    '20 random histories from seed %i',
    async (first) => {
      for (let seed = first; seed < first + 20; seed += 1) {
        const random = seededRandom(seed)
        const history = await new History(relay()).start()
        for (let step = 0; step < 40; step += 1)
          await history[ACTIONS[random.below(ACTIONS.length)]!](history.people[random.below(3)]!)
        await history.expectEveryEdit(`seed ${seed}`)
      }
    },
  )
})
