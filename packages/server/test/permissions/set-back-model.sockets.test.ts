// Release test: sixteen random histories, each with several restarts of a server.
/** Random edits, grants, compactions, backups and restores, with real devices. `JOINERY_SOAK=1` runs more seeds. */
import { seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { type Device, type Restore, type Site, startSite } from './set-back-site.ts'

const SEEDS = Array.from({ length: process.env.JOINERY_SOAK ? 150 : 8 }, (_, i) => i + 1)
const STEPS = 30
const OFTEN = { interval: 5 }
const PEOPLE = ['ann', 'ben']
const RESTORES: readonly Restore[] = ['new id', 'same id', 'running']

class Model {
  readonly #site: Site
  readonly #pick: <T>(among: readonly T[]) => T
  /** Every item that a device has had. */
  readonly #held = new Set<string>()
  /** What Ann saved while Eve had no role, since Eve was last given one. */
  readonly #secrets = new Set<string>()
  readonly #steps: string[] = []
  #items = 0
  #isSeeded = false

  constructor(site: Site, seed: number) {
    const random = seededRandom(seed)
    this.#site = site
    this.#pick = <T>(among: readonly T[]) => among[random.below(among.length)] as T
  }

  async begin(): Promise<void> {
    const beginnings = ['on a device', 'with a seed', 'over HTTP']
    const [how, hasRules] = [this.#pick(beginnings), this.#pick([true, false])]
    this.#steps.push(`begun ${how}, ${hasRules ? 'with' : 'without'} rules`)
    this.#isSeeded = how === 'with a seed'
    if (hasRules) await this.#site.beginWithRules(...PEOPLE)
    if (how === 'over HTTP') await this.#site.create(this.#item('http'), 'ann')
    await this.#visit('ann', true)
    await this.#site.grant('ann', 'owner')
    await this.#site.grant('ben', 'writer')
    await this.#site.grant('eve', 'reader')
    this.#secrets.clear()
    await this.#visit('ben', true)
    await this.#site.backUp()
  }

  async step(): Promise<void> {
    const site = this.#site
    const [who, how] = [this.#pick(PEOPLE), this.#pick(RESTORES)]
    const actions = {
      [`${who} edits`]: () => this.#visit(who, true),
      'ann adds': () => this.#visit('ann', true),
      'ben adds': () => this.#visit('ben', true),
      [`${who} looks`]: () => this.#visit(who, false),
      // A write would begin another document under the id of a lost one.
      'write over HTTP': async () => (await site.read()).length > 0 && site.write(this.#item('http')),
      'eve is let in': () => site.grant('eve', 'reader').then(() => this.#secrets.clear()),
      'eve is removed': () => site.grant('eve', 'none'),
      'roles are confirmed': () => site.grant('ann', 'owner').then(() => site.grant('ben', 'writer')),
      compaction: site.compact,
      backup: site.backUp,
      [`restore, ${how}`]: () => site.restore(how),
      [`restore or loss, ${how}`]: () => {
        if (this.#pick([true, false, false])) site.loseBackup()
        return site.restore(how)
      },
    }
    const [name, action] = this.#pick(Object.entries(actions))
    this.#steps.push(name)
    await action()
    const leaked = (await site.read('eve')).filter((item) => this.#secrets.has(item))
    expect(leaked, this.#story).toEqual([])
  }

  /** Both become owners, with their devices connected. Nothing that either has had may be missing anywhere. */
  async end(): Promise<void> {
    const first = this.#pick(PEOPLE)
    const order = [first, ...PEOPLE.filter((who) => who !== first)]
    const devices = new Map<string, Device>()
    for (const who of order) devices.set(who, await this.#site.open(who, this.#isSeeded))
    const states = async (): Promise<string[]> => {
      // Each copy that comes back may close the document again.
      for (const [who, { doc }] of devices) {
        if (doc.access.role === 'owner') continue
        await this.#site.grant(who, 'owner')
        doc.refused.retry().catch(() => {
          // The state below shows it.
        })
      }
      return Promise.all([...devices.values()].map((device) => this.#stateOf(device)))
    }
    await expect.poll(states, { ...OFTEN, interval: 50, message: this.#story }).toEqual(['in sync', 'in sync'])
    expect(await this.#site.read(), this.#story).toEqual(expect.arrayContaining([...this.#held]))
  }

  get #story(): string {
    return this.#steps.join('; ')
  }

  #item(by: string): string {
    this.#items += 1
    return `${by} ${this.#items}`
  }

  async #stateOf({ doc, items }: Device): Promise<string> {
    const stored = await this.#site.read()
    const { connection, pending, lastError } = doc.status
    if (lastError !== undefined) {
      // An owner has no reason to wait.
      return doc.access.role === 'owner' ? `owner with ${lastError.message}` : `told: ${lastError.message}`
    }
    const isSame = connection === 'live' && pending === 0 && `${items()}` === `${stored}`
    return isSame ? 'in sync' : `silently ${connection} with ${items()} against ${stored}`
  }

  /** A device ends up with what the server has, or tells the application why not. */
  async #settled(device: Device): Promise<boolean> {
    await expect.poll(() => this.#stateOf(device), { ...OFTEN, message: this.#story }).toMatch(/^(in sync|told)/)
    return device.doc.status.lastError === undefined
  }

  async #visit(who: string, edits: boolean): Promise<void> {
    const device = await this.#site.open(who, this.#isSeeded)
    await expect.poll(() => device.client.status.online, OFTEN).toBe(true)
    // A seed is shown before the server has it.
    const wasInSync = device.items().join() !== 'seed' && (await this.#settled(device))
    if (edits && device.doc.access.role !== 'none' && device.doc.access.role !== 'reader') {
      const item = this.#item(who)
      const isPrivate = (await this.#site.read('eve')).length === 0
      device.add(item)
      const isSaved = await this.#settled(device)
      if (who === 'ann' && wasInSync && isSaved && isPrivate) this.#secrets.add(item)
    }
    await device.close()
    for (const item of device.items()) this.#held.add(item)
  }
}

test.each(SEEDS)(
  'no edit is lost or revealed, and no device is stuck silently: seed %i',
  { timeout: 60_000 },
  async (seed) => {
    const model = new Model(await startSite(), seed)
    await model.begin()
    for (let step = 0; step < STEPS; step += 1) await model.step()
    await model.end()
  },
)

/** Deletions and new documents under one id. A device may give up its copy only if this store has deleted it. */
class DeletionModel {
  readonly #site: Site
  readonly #random: ReturnType<typeof seededRandom>
  readonly #copies = new Map<string, { readonly incarnation: string; readonly items: readonly string[] }>()
  readonly #steps: string[] = []
  /** Incarnations that the store has deleted, now and in the backup. */
  #deleted: readonly string[] = []
  #deletedInBackup: readonly string[] = []

  constructor(site: Site, seed: number) {
    this.#site = site
    this.#random = seededRandom(seed)
  }

  /** Each step of a round is left out now and then. */
  async round(): Promise<void> {
    const how = RESTORES[this.#random.below(RESTORES.length)] as Restore
    const visits = PEOPLE.map((who) => [`${who} visits`, () => this.#visit(who)] as const)
    const steps = [
      ['deletion', () => this.#delete()],
      ['backup', () => this.#backUp()],
      ['creation', () => this.#create()],
      ...visits,
      [`restore, ${how}`, () => this.#restore(how)],
      ...(this.#random.below(3) === 0 ? ([['creation', () => this.#create()]] as const) : []),
      ...visits,
    ] as const
    for (const [name, action] of steps) {
      if (this.#random.below(4) === 0) continue
      this.#steps.push(name)
      await action()
    }
  }

  async #incarnation(): Promise<string | undefined> {
    const { status, json } = await this.#site.call('backend', 'GET', 'docs/plan')
    return status === 200 ? json.incarnation : undefined
  }

  async #create(): Promise<void> {
    if ((await this.#incarnation()) === undefined) await this.#site.create(`http ${this.#steps.length}`)
  }

  async #delete(): Promise<void> {
    const incarnation = await this.#incarnation()
    if (incarnation === undefined) return
    // A deleted document keeps its grants, and a device without a role learns nothing about it.
    for (const who of PEOPLE) await this.#site.grant(who, 'owner')
    await this.#site.remove()
    this.#deleted = [...this.#deleted, incarnation]
  }

  async #backUp(): Promise<void> {
    await this.#site.backUp()
    this.#deletedInBackup = this.#deleted
  }

  async #restore(how: Restore): Promise<void> {
    await this.#site.restore(how)
    this.#deleted = this.#deletedInBackup
  }

  async #visit(who: string): Promise<void> {
    const [site, soon] = [this.#site, { ...OFTEN, message: this.#steps.join('; ') }]
    await site.grant(who, 'owner')
    const { doc, add, items, close } = await site.open(who)
    const copy = this.#copies.get(who)
    if (copy !== undefined && !this.#deleted.includes(copy.incarnation)) {
      const aside = () => doc.refused.list.flatMap(({ value }) => (value as { items?: string[] })?.items ?? [])
      const kept = async () => [...(await site.read()), ...aside()]
      await expect.poll(kept, soon).toEqual(expect.arrayContaining([...copy.items]))
      if (aside().some((item) => copy.items.includes(item))) this.#copies.delete(who)
    }
    const incarnation = await this.#incarnation()
    if (incarnation === undefined) return close()
    await site.grant(who, 'owner')
    await expect.poll(items, soon).toEqual(await site.read())
    await expect.poll(() => [doc.status.connection, doc.access.role], soon).toEqual(['live', 'owner'])
    add(`${who} ${this.#steps.length}`)
    await expect.poll(site.read, soon).toEqual(items())
    await expect.poll(() => doc.status.pending, soon).toBe(0)
    this.#copies.set(who, { incarnation, items: items() })
    await close()
  }
}

test.each(SEEDS)('only a deletion of its own document ends a copy: seed %i', { timeout: 60_000 }, async (seed) => {
  const model = new DeletionModel(await startSite(), seed)
  for (let round = 0; round < 4; round += 1) await model.round()
})
