/** The server, the devices with their pages, and the back end of one history. */
import { sdk as releasedSdk } from 'released:sdk'
import { FakeNetwork } from '../../../packages/client/test/webrtc/fake-rtc.ts'
import type { Features } from '../history.ts'
import { type Edit, Ledger } from '../oracle/ledger.ts'
import type { Place } from '../oracle/place.ts'
import { Tally } from '../oracle/tally.ts'
import type { Disk } from '../runtime/disk.ts'
import { Line } from '../runtime/line.ts'
import { scheduler } from '../runtime/scheduler.ts'
import { WebStorage } from '../runtime/web-storage.ts'
import { BackEnd } from './back-end.ts'
import { Device } from './device.ts'
import { Page } from './page.ts'
import { placesOf } from './page-places.ts'
import { DOCUMENT, fill, migrationOf, type Root, schemaOf, seedOf } from './schema.ts'
import { sdk as currentSdk } from './sdk.ts'
import { copyOf, Server } from './server.ts'

export class World {
  readonly features: Features
  readonly server: Server
  readonly network = new FakeNetwork()
  readonly ledger = new Ledger()
  readonly tally = new Tally()
  readonly backEnd: BackEnd
  /** Creates the document, and returns only at the end. */
  readonly owner: Device
  pages: Page[] = []
  /** Whether pages that open from now on bring a migration. */
  hasMigration = false
  #backup: { readonly disk: Disk; readonly edits: readonly Edit[] } | undefined

  constructor(features: Features) {
    this.features = features
    this.server = new Server(features)
    this.backEnd = new BackEnd(new Line(this.server), this.ledger)
    this.owner = this.createDevice('owner')
  }

  get devices(): Device[] {
    return [...new Set(this.pages.map(({ device }) => device))]
  }

  placesOf(root: Root): Place[] {
    return placesOf(root, this.tally)
  }

  async start(): Promise<void> {
    await this.server.resume()
    const first = await this.#createDocument()
    for (const name of ['anna', 'ben', 'cleo']) await this.#invite(first, this.createDevice(name))
    await first.run(() => first.client.close())
    first.crash()
    if (this.features.has('tabs')) this.pages.push(await this.open(this.pages[0]!.device))
    await this.backEnd.restart()
    if (this.features.has('http')) await this.backEnd.run((client) => client.get(DOCUMENT))
    await scheduler.until(
      () => this.pages.every((page) => page.isEditable && page.doc.status.connection === 'live'),
      () => this.describe(),
    )
    await scheduler.pass(500)
    if (this.features.has('restore')) await this.backUp()
  }

  createDevice(name: string): Device {
    return new Device(name, new Line(this.server))
  }

  open(device: Device, sessionStorage = new WebStorage()): Promise<Page> {
    const { features, network, ledger } = this
    const sdk = features.has('released') && features.has('format1') && device.name === 'cleo' ? releasedSdk : currentSdk
    const schema = schemaOf(sdk, features.has('format1') ? 1 : 2)
    const version = features.has('changedSeed') && device !== this.owner ? 'later' : 'first'
    const opening = {
      ...(features.has('seed') && { seed: seedOf(sdk, schema, features, version) }),
      ...(this.hasMigration && { migrations: [migrationOf(sdk, schema)] }),
    }
    return Page.open({ sdk, schema, device, sessionStorage, features, network, ledger, opening })
  }

  /** Opens a page in the tab of one that has ended. */
  async reopen(page: Page): Promise<void> {
    this.pages[this.pages.indexOf(page)] = await this.open(page.device, page.options.sessionStorage)
  }

  async backUp(): Promise<void> {
    const isQueueEmpty = this.backEnd.client.status.pending === 0
    const edits = this.ledger.edits.filter(({ isSaved, author }) => isSaved && (author !== 'back-end' || isQueueEmpty))
    this.#backup = { edits, disk: await copyOf(this.server.disk) }
  }

  async restore(): Promise<void> {
    const { disk, edits } = this.#backup!
    await this.server.restore(disk)
    for (const edit of this.ledger.edits) if (!edits.includes(edit)) edit.loseServerCopy()
  }

  /** Ends the faults of machines and networks. */
  async heal(): Promise<void> {
    await this.server.resume()
    this.server.expired.clear()
    this.network.release()
    for (const { line } of [this.backEnd, ...this.devices]) line.restore()
    for (const device of this.devices) device.repairStorage()
    for (const page of this.pages) await page.run(() => page.client.connectNow())
  }

  describe(): string {
    const statuses = [
      ...this.pages.map(({ device, doc }) => [device.name, doc.status] as const),
      ['back-end', this.backEnd.client.status] as const,
    ]
    return statuses
      .map(([name, status]) => `${name} ${JSON.stringify({ ...status, lastError: status.lastError?.message })}`)
      .join('\n')
  }

  async #createDocument(): Promise<Page> {
    const page = await this.open(this.owner)
    await page.run(async (doc) => {
      await doc.loaded
      doc.change((root) => (this.features.has('seed') ? root.json.set(['isCreated'], true) : fill(root, this.features)))
      const edit = page.edited()
      for (const place of this.placesOf(doc.root)) this.ledger.intend(edit, { ...place, marks: [] }, place.marks)
      await doc.saved()
      edit.isSaved = true
    })
    await this.server.grant(this.owner.name, 'owner')
    return page
  }

  async #invite(by: Page, device: Device): Promise<void> {
    if (!this.features.has('encryption')) await this.server.admit(device.name)
    const page = await this.open(device)
    this.pages.push(page)
    if (!this.features.has('encryption')) return
    await page.run(({ ready }) => ready)
    await by.run((doc) => currentSdk.encrypted.documentEncryption(doc).share(`user:${device.name}`, { role: 'writer' }))
  }
}
