// Release test: random histories, each with several restarts of a server.
/** A document is created after the backup, in a tenant with rules. `JOINERY_SOAK=1` runs more seeds. */
import { seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { type Device, type Restore, type Site, startSite } from './set-back-site.ts'

const SEEDS = Array.from({ length: process.env.JOINERY_SOAK ? 200 : 12 }, (_, i) => i + 1)
const OFTEN = { interval: 5 }
const PEOPLE = ['ann', 'ben'] as const
const RESTORES: readonly Restore[] = ['new id', 'new id', 'same id', 'running']

const setAside = ({ doc }: Device): string[] =>
  doc.refused.list.flatMap(({ value }) => (value as { items?: string[] } | undefined)?.items ?? [])

class Model {
  readonly #site: Site
  readonly #random: ReturnType<typeof seededRandom>
  readonly #steps: string[] = []
  /** What each device had when the store was set back. */
  readonly #copies = new Map<string, readonly string[]>()
  #isSeeded = false
  #owners: readonly string[] = []
  #how: Restore = 'new id'
  /** The type of the document that Eve has created under the same id. */
  #other = 'nothing'

  constructor(site: Site, seed: number) {
    this.#site = site
    this.#random = seededRandom(seed)
  }

  async create(): Promise<void> {
    const site = this.#site
    const ruled = this.#pick('rules for', ['everybody', 'each', 'ann and eve'])
    const names = {
      everybody: ['*'],
      each: ['user:ann', 'user:ben', 'user:eve'],
      'ann and eve': ['user:ann', 'user:eve'],
    }
    for (const who of names[ruled]) await site.rule('*', who, 'writer')
    await site.backUp()
    this.#isSeeded = this.#pick('seeded', [true, false])
    const creator = this.#pick('created by', ['device', 'device', 'ann', 'backend'])
    if (creator !== 'device') await site.create('http', creator)
    await this.#edit('ann')
    if (this.#pick('ben begins offline', [true, false])) await site.restart(() => this.#editOffline('ben'))
    const role = this.#pick('ben is granted', ruled === 'ann and eve' ? ['writer', 'owner'] : ['', 'writer', 'owner'])
    if (role !== '') await site.grant('ben', role)
    await this.#edit('ben')
    if (this.#pick('ann edits again', [true, false])) await this.#edit('ann')
    this.#owners = await site.owners()
  }

  async restore(): Promise<void> {
    const site = this.#site
    this.#how = this.#pick('restore', RESTORES)
    await site.restore(this.#how)
    this.#other = this.#pick('eve creates', ['nothing', 'nothing', 'nothing', 'doc', 'lww'])
    if (this.#other === 'doc') await site.create('eve', 'eve')
    if (this.#other === 'lww') await site.call('eve', 'PUT', 'docs/plan', { type: 'lww', value: 1 })
  }

  /** Nobody gains ownership, and a copy that does not come back is reported to the operator and the application. */
  async comeBack(): Promise<void> {
    const site = this.#site
    for (const who of this.#pick('order', [PEOPLE, PEOPLE.toReversed()])) {
      const copy = this.#copies.get(who) ?? []
      const device = await site.open(who, this.#isSeeded)
      const isBack = async () => (await site.read()).filter((item) => copy.includes(item)).length === copy.length
      const isTold = () => device.doc.access.role === 'none' || setAside(device).length > 0
      await expect.poll(async () => isTold() || (await isBack()), this.#soon).toBe(true)
      await device.close()
      if (await isBack()) continue
      expect(site.logged(), this.#soon.message).toContain(`the device belongs to user:${who}`)
      // Without a role, a device can only tell a restore from the id of the store.
      if (this.#how !== 'new id') continue
      const { client, close } = site.connect(who)
      expect(await client.unsent(), this.#soon.message).toEqual(['plan'])
      await close()
    }
    if (this.#other !== 'nothing') return
    const owners = await site.owners()
    expect(this.#owners, this.#soon.message).toEqual(expect.arrayContaining(owners))
    expect(owners.length > 0 || (await site.isClosed()), this.#soon.message).toBe(true)
  }

  /** The operator lets each device in. Its copy then comes back, or is set aside. */
  async letIn(): Promise<void> {
    const site = this.#site
    for (const [who, copy] of this.#copies) {
      await site.grant(who, 'owner')
      const device = await site.open(who, this.#isSeeded)
      const kept = () => (this.#other === 'nothing' ? site.read() : setAside(device))
      await expect.poll(kept, this.#soon).toEqual(expect.arrayContaining([...copy]))
      if (this.#other === 'nothing') await expect.poll(() => device.doc.status.lastError, this.#soon).toBeUndefined()
      await device.doc.close()
      expect(await device.client.unsent(), this.#soon.message).toEqual(this.#other === 'nothing' ? [] : ['plan'])
      await device.close()
    }
  }

  get #soon() {
    return { ...OFTEN, message: this.#steps.join('; ') }
  }

  #pick<const T>(what: string, among: readonly T[]): T {
    const picked = among[this.#random.below(among.length)] as T
    this.#steps.push(`${what}: ${picked}`)
    return picked
  }

  async #editOffline(who: string): Promise<void> {
    const { add, close } = await this.#site.open(who, this.#isSeeded)
    add(`${who} offline`)
    await close()
  }

  async #edit(who: string): Promise<void> {
    const { doc, add, items, close } = await this.#site.open(who, this.#isSeeded)
    await expect.poll(() => doc.status.connection, this.#soon).toBe('live')
    add(`${who} ${this.#steps.length}`)
    await doc.saved()
    await expect.poll(items, this.#soon).toEqual(await this.#site.read())
    this.#copies.set(who, items())
    await close()
  }
}

test.each(SEEDS)(
  'a missing document comes back to no new owner, or is reported: seed %i',
  { timeout: 60_000 },
  async (seed) => {
    const model = new Model(await startSite(), seed)
    await model.create()
    await model.restore()
    await model.comeBack()
    await model.letIn()
  },
)
