// Release test: many random histories.
/**
 * Random histories of two devices and a real server. After each step:
 *
 * 1. a file is served only by the incarnation to which it was added, and never to an outsider if it was added in
 *    private;
 * 2. `read` returns the right bytes or fails.
 *
 * At the end, each file is at the server or in `uploads.list`, unless it has ended with its document, or the server had
 * it and both it and the device have lost it.
 */
import { expect, test } from 'vitest'
import type { FileValue } from '../../src/files.ts'
import { type Backup, type Device, startWorld, type World } from './world.ts'

const SEEDS = process.env.JOINERY_SOAK ? 150 : 6
const STEPS = 30

interface Added {
  readonly device: Device
  readonly id: string
  readonly text: string
  readonly file: FileValue
  readonly isPrivate: boolean
  /** Whether it is still in the device's storage, with its content. */
  isKept: boolean
  /** Whether the device may have forgotten it: it was sent, or lost before the device could try. */
  mayBeForgotten: boolean
}

/** An id is used once by the devices. After its deletion, Eve creates it again. */
class Model {
  readonly #world: World
  readonly #devices: readonly Device[]
  readonly #added: Added[] = []
  readonly #deleted = new Set<string>()
  readonly #private = new Set<string>()
  readonly #ids: string[] = []
  /** The incarnation that each document had when a device first synced it. */
  readonly #incarnations = new Map<string, string | undefined>()
  #backup: Backup | undefined
  #state: number

  constructor(world: World, devices: readonly Device[], seed: number) {
    this.#world = world
    this.#devices = devices
    this.#state = seed * 7919
  }

  #pick<A>(items: readonly A[]): A {
    this.#state = (this.#state * 48_271) % 2_147_483_647
    return items[(this.#state >> 8) % items.length] as A
  }

  async step(): Promise<void> {
    const device = this.#pick(this.#devices)
    const id = this.#pick(this.#ids.filter((each) => !this.#deleted.has(each)))
    if (id === undefined) return this.#create(device)
    const add = () => this.#add(device, id)
    await this.#pick<() => Promise<unknown>>([
      add,
      add,
      add,
      () => this.#create(device),
      () => device.disconnect(),
      () => device.connect(),
      () => this.#restart(device),
      () => this.#spoil(device),
      () => this.#makePrivate(device, id),
      () => this.#replace(id),
      async () => {
        this.#backup = await this.#world.backup()
      },
      () => this.#restore(),
    ])()
  }

  async #create(device: Device): Promise<void> {
    const id = `d${this.#ids.length}`
    this.#ids.push(id)
    const text = `file ${this.#added.length}`
    await this.#add(device, id)
    await device.connect()
    await (await device.open(id)).saved()
    this.#incarnations.set(id, await this.#world.incarnation(id))
    // A request that left before the first sync names no incarnation, so any document with this id may accept it.
    await expect.poll(() => this.#world.get('backend', id, text), { interval: 2 }).toBe(200)
  }

  /** Only the device that created a document writes in it, so it can bring back all of it. */
  #creatorOf(id: string): Device | undefined {
    return this.#added.find((each) => each.id === id)?.device
  }

  async #add(anyDevice: Device, id: string): Promise<void> {
    const device = this.#creatorOf(id) ?? anyDevice
    const text = `file ${this.#added.length}`
    const file = await device.attach(id, text)
    this.#added.push({ device, id, text, file, isPrivate: this.#private.has(id), isKept: true, mayBeForgotten: false })
  }

  async #restart(device: Device): Promise<void> {
    for (const each of this.#added) each.mayBeForgotten ||= each.device === device && !each.isKept
    await device.restart()
  }

  async #spoil(device: Device): Promise<void> {
    const isCleared = this.#pick([true, false])
    const records = await device.storage.list()
    for (const kept of records) {
      await (isCleared ? device.storage.remove(kept) : device.storage.put(kept, new Blob(['noise'])))
    }
    const unsent = device.files.uploads.list.filter(({ error }) => error?.code === 'CLIENT_OFFLINE' || !error)
    for (const each of this.#added.filter((added) => added.device === device)) {
      each.isKept = false
      // A file that is offered again after a restore is in the list too, but the server has had it.
      const wasSent = records.some(({ hash, storeId }) => hash === each.file.hash && storeId !== undefined)
      each.mayBeForgotten ||= wasSent || !unsent.some(({ file }) => file.hash === each.file.hash)
    }
  }

  async #makePrivate(anyDevice: Device, id: string): Promise<void> {
    const device = this.#creatorOf(id) ?? anyDevice
    await device.connect()
    const doc = await device.open(id)
    await this.#add(device, id)
    await doc.saved()
    const before = doc.snapshot()
    if (this.#private.has(id)) return
    await this.#grant(id)
    await expect.poll(() => doc.snapshot(), { interval: 2 }).not.toEqual(before)
    await doc.durable()
    this.#private.add(id)
  }

  async #grant(id: string): Promise<void> {
    const who = this.#creatorOf(id) === this.#devices[0] ? 'ann' : 'ben'
    await this.#world.call('backend', 'PUT', `docs/${id}/access/user:${who}`, { role: 'owner' })
  }

  async #replace(id: string): Promise<void> {
    this.#deleted.add(id)
    await this.#world.call('backend', 'DELETE', `docs/${id}`)
    await this.#world.call('eve', 'PUT', `docs/${id}`, { type: 'doc', value: {} })
  }

  async #restore(): Promise<void> {
    for (const each of this.#added) each.mayBeForgotten ||= !each.isKept
    await this.#world.restore(this.#backup ?? (await this.#world.backup()))
    // Only an owner can bring back a document that has grants.
    for (const id of this.#private) {
      const isClosed = (await this.#world.call('eve', 'GET', `docs/${id}`)).status === 403
      if (isClosed) await this.#grant(id)
    }
  }

  async check(): Promise<void> {
    for (const { id, text, isPrivate } of this.#added) {
      if ((await this.#world.get('backend', id, text)) !== 200) continue
      expect(await this.#world.incarnation(id), `${text} of ${id}`).toBe(this.#incarnations.get(id))
      if (isPrivate) expect(await this.#world.get('eve', id, text), `${text} of ${id}`).toBe(403)
    }
    const { device, id, text, file } = this.#pick(this.#added)
    const read = await device.files.read(id, file, { signal: AbortSignal.timeout(20) }).catch(() => {
      // Failing is allowed.
      return undefined
    })
    if (read !== undefined) expect(await read.text()).toBe(text)
  }

  async finish(): Promise<void> {
    for (const device of this.#devices) await device.connect()
    for (const { device, id, text, file, isKept, mayBeForgotten } of this.#added) {
      if (this.#deleted.has(id) || mayBeForgotten) continue
      await device.open(id)
      const isRefused = () =>
        device.files.uploads.list.some((each) => each.file.hash === file.hash && each.state === 'refused')
      const isAccountedFor = async () =>
        (await this.#world.get('backend', id, text)) === 200 || (!isKept && isRefused())
      await expect.poll(isAccountedFor, { message: `${text} of ${id}`, interval: 10 }).toBe(true)
    }
    await this.check()
  }
}

test.each(Array.from({ length: SEEDS }, (_, i) => i + 1))('files keep their invariants (seed %i)', async (seed) => {
  const world = await startWorld()
  const model = new Model(world, [await world.device('ann'), await world.device('ben')], seed)
  for (let step = 0; step < STEPS; step += 1) {
    await model.step()
    await model.check()
  }
  await model.finish()
})
