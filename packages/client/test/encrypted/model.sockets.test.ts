// Release test: random histories, each with many key exchanges.
/**
 * Random histories of four people and an honest server. Members converge and report no problems, no acknowledged edit
 * is lost, and nobody's keys open what was written after their removal, or overwritten before they joined without
 * history. The seed fixes the steps, but not the timing.
 */
import { expect, it } from 'vitest'
import { seededRandom } from '../../../testing/src/random.ts'
import type { KeyPair } from '../../src/encrypted/crypto/key-pair.ts'
import type { MemberRole } from '../../src/encrypted.ts'
import { bridgeOf, problemsOf, readableWith, versionOf } from './carriers.ts'
import { until } from './support.ts'
import { type Browser, startWorld, type World } from './world.ts'

const FIRST = Number(process.env.JOINERY_SEED ?? 1)
const SEEDS = Number(process.env.JOINERY_SEEDS ?? (process.env.JOINERY_SOAK ? 200 : 3))
const STEPS = 40
const GUESTS = ['ben', 'cat', 'dan']
const limits = { looseEnvelopesMax: 3, changeBytesMax: 150, compactionDelayMsMax: 60, envelopeMsMin: 5 }

class History {
  readonly roles = new Map<string, MemberRole>([['ann', 'owner']])
  readonly #strangers = new Set(GUESTS)
  readonly #acknowledged: string[] = []
  readonly #world: World
  readonly #below: (bound: number) => number
  #words = 0

  constructor(world: World, seed: number) {
    this.#world = world
    this.#below = seededRandom(seed).below
  }

  get #laptop(): Browser {
    return this.#world.browsers[0]!
  }

  get #members(): Browser[] {
    return this.#world.browsers.filter(({ user }) => this.roles.has(user))
  }

  pick<T>(items: readonly T[]): T {
    return items[this.#below(items.length)]!
  }

  edit(browser = this.pick(this.#members)): string {
    const [{ doc }, word] = [this.pick(browser.tabs), `<word ${this.#words++}>`]
    const isAtEnd = this.pick([true, false])
    if (!doc.access.mayWrite() || !doc.status.known) return word
    doc.change(({ body }) => body.insert(isAtEnd ? body.length : 0, word))
    doc.saved().then(
      () => this.#acknowledged.push(word),
      ({ code }) => expect(code).toMatch(/^CLIENT_(CLOSED|REFUSED)$/),
    )
    return word
  }

  async share(user = this.pick(GUESTS)): Promise<void> {
    const [role, history] = [this.pick(['reader', 'writer', 'writer', 'owner'] as const), this.pick([true, false])]
    const { doc, sharing } = await this.#owner()
    const draft = `<draft ${this.#words++}>`
    for (const value of [draft, 'final']) doc.change(({ title }) => title.set(value))
    await sharing.share(`user:${user}`, { role, history })
    this.roles.set(user, role)
    if (this.#strangers.delete(user) && !history)
      expect(await readableWith(this.#keysOf(user), doc)).not.toContain(draft)
  }

  async remove(): Promise<void> {
    const user = this.pick(GUESTS)
    await (await this.#owner()).sharing.remove(`user:${user}`)
    this.roles.delete(user)
    await this.#expectShutOut(this.#keysOf(user))
  }

  /** Gives somebody a second device, or removes it. */
  async device(): Promise<void> {
    const { browsers } = this.#world
    const { user } = this.pick(this.#members)
    const [first, second] = browsers.filter((each) => each.user === user)
    await first!.setOnline(true)
    if (second === undefined) return void (await this.#world.add(user))
    const { keys, device } = bridgeOf(second.tab.doc).keyring
    await browsers.splice(browsers.indexOf(second), 1)[0]?.close()
    await first!.tab.keys.removeDevice(device!.pair.sign)
    await this.#laptop.restart()
    const bridge = bridgeOf((await this.#owner()).doc)
    await until(() => !bridge.membership?.head?.members.some(({ sign }) => keys.some((key) => key.sign === sign)))
    await this.#expectShutOut(keys)
  }

  async restore(): Promise<void> {
    await this.settle()
    await this.#world.restore()
    await this.#bringBack()
  }

  /** The laptop changes the members, the server loses that, and a phone changes them in another way. */
  async fork(): Promise<void> {
    const [world, { browsers }] = [this.#world, this.#world]
    await this.settle()
    const phone = browsers.filter(({ user }) => user === 'ann')[1] ?? (await world.add('ann'))
    await this.settle()
    await Promise.all(browsers.map((browser) => browser.setOnline(false)))
    await world.backUp()
    await this[this.pick(['share', 'remove'] as const)]()
    await world.restore()
    const guest = this.pick(browsers.filter(({ user }) => user !== 'ann'))
    await phone.setOnline(true)
    await phone.tab.sharing.share(`user:${guest.user}`, { role: 'writer', history: true })
    this.#strangers.delete(guest.user)
    await guest.setOnline(true)
    for (const browser of [guest, phone]) {
      await this.#converge([phone, guest])
      this.edit(browser)
    }
    await this.#converge([phone, guest])
    await this.#bringBack(guest.user)
    await world.backUp()
  }

  /** Connects everybody, and checks the members once nothing moves. */
  async settle(): Promise<void> {
    await Promise.all(this.#world.browsers.map((browser) => browser.setOnline(true)))
    await this.#converge(this.#members)
    const { body = '' } = this.#laptop.tab.doc.toJSON()
    expect(this.#acknowledged.filter((word) => body.split(word).length !== 2)).toEqual([])
  }

  async #converge(browsers: readonly Browser[]): Promise<void> {
    const tabs = browsers.flatMap(({ user, tabs }) => tabs.map((tab) => ({ user, ...tab })))
    const deviations = async () => {
      for (const { doc, sharing } of tabs) {
        if (
          sharing.status.state === 'forked' &&
          bridgeOf(doc).carrier.isLive &&
          versionOf(doc) === versionOf(tabs[0]!.doc)
        )
          await sharing.resolveFork()
        if (doc.status.refused > 0 && bridgeOf(doc).carrier.access?.role === 'reader') await doc.refused.discard()
      }
      return tabs.flatMap(({ user, doc, sharing: { status } }) =>
        [
          ...problemsOf(doc),
          status.state !== 'ready' && status.state,
          status.error?.message,
          doc.status.connection !== 'live' && `${doc.status.connection} ${doc.status.lastError?.message}`,
          doc.status.pending + bridgeOf(doc).carrier.pending > 0 && 'pending',
          versionOf(doc) !== versionOf(tabs[0]!.doc) && 'other envelopes',
          doc.toJSON().body !== tabs[0]!.doc.toJSON().body && 'other content',
        ].flatMap((what) => (what ? `${user}: ${what}` : [])),
      )
    }
    await expect.poll(async () => (await deviations()).join()).toBe('')
  }

  /**
   * The laptop sends its copy, and the operator makes the roles match its key log.
   * @param writer has written on the restored server, which may have lost their removal.
   */
  async #bringBack(writer?: string): Promise<void> {
    const { doc, sharing } = this.#laptop.tab
    const { carrier } = bridgeOf(doc)
    await this.#laptop.setOnline(true)
    await until(() => carrier.isLive && !carrier.access?.lacking)
    carrier.change((root) => root['joinery:revision'].increment())
    await carrier.saved()
    await sharing.resolveFork()
    if (writer && problemsOf(doc).includes('unauthorized')) await sharing.keepRejected()
    this.roles.clear()
    for (const { who, role } of sharing.status.members) this.roles.set(who.slice('user:'.length), role)
    for (const user of GUESTS) await this.#world.grant(user, this.roles.get(user))
    await this.settle()
  }

  async #expectShutOut(keys: readonly KeyPair[]): Promise<void> {
    const [{ doc }, word] = [this.#laptop.tab, `<secret ${this.#words++}>`]
    doc.change(({ body }) => body.insert(0, word))
    await doc.saved()
    this.#acknowledged.push(word)
    expect(await readableWith(this.#keysOf('ann'), doc)).toContain(word)
    expect(await readableWith(keys, doc)).not.toContain(word)
  }

  #keysOf(user: string): readonly KeyPair[] {
    return bridgeOf(this.#world.browsers.find((each) => each.user === user)!.tab.doc).keyring.keys
  }

  async #owner() {
    await this.#laptop.setOnline(true)
    // The status can be stale until a request has been answered.
    const { carrier } = bridgeOf(this.#laptop.tab.doc)
    carrier.change((root) => root['joinery:revision'].increment())
    await carrier.saved()
    await until(() => this.#laptop.tab.doc.status.connection === 'live')
    return this.#laptop.tab
  }
}

it.for(Array.from({ length: SEEDS }, (_, i) => FIRST + i))('history %i', async (seed, { onTestFailed }) => {
  const world = await startWorld(limits)
  const history = new History(world, seed)
  for (const user of ['ann', ...GUESTS]) await world.add(user)
  await history.share('ben')
  await world.backUp()
  const steps: Record<string, [weight: number, take: (browser: Browser) => unknown]> = {
    edit: [18, () => history.edit()],
    share: [5, () => history.share()],
    remove: [2, () => history.remove()],
    line: [5, (browser) => browser.setOnline(!browser.isOnline)],
    restart: [2, (browser) => browser.restart()],
    tab: [2, (browser) => browser.toggleTab()],
    device: [2, () => history.device()],
    settle: [1, () => history.settle().then(world.backUp)],
    restore: [1, () => history.restore()],
    fork: [1, () => history.fork()],
  }
  const names = Object.entries(steps).flatMap(([name, [weight]]) => Array<string>(weight).fill(name))
  const taken: string[] = []
  onTestFailed(() => void process.stderr.write(`history ${seed}: ${taken.join(' ')}\n`))
  while (taken.length < STEPS) {
    taken.push(history.pick(names))
    await steps[taken.at(-1)!]![1](history.pick(world.browsers))
  }
  await history.settle()
  await world.add(history.pick([...history.roles.keys()]))
  await history.settle()
})
