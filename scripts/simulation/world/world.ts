/** The server, the devices with their pages, and the back end of one history. */
import type { FileValue } from '@joinery/client/files'
import { FakeNetwork } from '../../../packages/client/test/webrtc/fake-rtc.ts'
import type { Features } from '../history.ts'
import { Ledger } from '../oracle/ledger.ts'
import type { Place } from '../oracle/place.ts'
import { Tally } from '../oracle/tally.ts'
import { Line } from '../runtime/line.ts'
import { WebStorage } from '../runtime/web-storage.ts'
import { BackEnd } from './back-end.ts'
import { Device } from './device.ts'
import { Operator } from './operator.ts'
import { Page } from './page.ts'
import { placesOf } from './page-places.ts'
import { createSchema, DOCUMENT, type Root, secondRelease, seedOf } from './schema.ts'
import { Server } from './server.ts'
import { Team } from './team.ts'

/** Has no role once the steps begin, but may have one in a backup. */
export const OUTSIDER = 'outsider'

interface Attachment {
  readonly file: FileValue
  /** The incarnation of the document to which it was added, if that is certain. */
  readonly origin: string | undefined
  readonly device: Device
  /** Whether that device still has the right content. */
  isIntact: boolean
}

export class World {
  readonly features: Features
  readonly server: Server
  readonly operator: Operator
  readonly network = new FakeNetwork()
  readonly ledger = new Ledger()
  readonly tally = new Tally()
  readonly #names = new Map<string, string>()
  readonly attachments: Attachment[] = []
  readonly backEnd: BackEnd
  /** Creates the document, and returns only at the end. */
  readonly owner: Device
  /** The device on which users take turns. */
  readonly shared: Device
  readonly team: Team | undefined
  pages: Page[] = []
  /** Whether pages that open from now on bring a migration. */
  hasMigration = false

  constructor(features: Features) {
    this.features = features
    this.server = new Server(features)
    this.backEnd = new BackEnd(new Line(this.server), this.ledger)
    this.operator = new Operator(this.server, this.ledger, features)
    this.owner = this.createDevice('owner')
    this.shared = new Device('anna', this.server, features.has('signIns') ? ['anna', 'arno'] : ['anna'])
    this.team = features.has('encryption') ? new Team(this) : undefined
  }

  /** The pages of the devices that have not been removed. */
  get currentPages(): Page[] {
    return this.pages.filter(({ device }) => !device.isFormer)
  }

  get devices(): Device[] {
    return [...new Set(this.currentPages.map(({ device }) => device))]
  }

  get users(): string[] {
    return [...new Set([this.owner, ...this.devices].flatMap(({ users }) => users))]
  }

  /** Whether two users still take turns on the shared device. */
  get takesTurns(): boolean {
    return this.features.has('signIns') && this.devices.includes(this.shared)
  }

  /** Signs a user in on the shared device, whose line stays cut. */
  async switchUser(user: string): Promise<void> {
    await this.shared.signIn(user)
    if (this.features.has('namedUsers')) for (const page of this.pagesOf(this.shared)) await this.reload(page)
  }

  pagesOf(device: Device): Page[] {
    return this.pages.filter((page) => page.device === device)
  }

  placesOf(root: Root): Place[] {
    return placesOf(root, this.tally, this.#names)
  }

  createDevice(name: string): Device {
    return new Device(name, this.server)
  }

  open(device: Device, sessionStorage = new WebStorage()): Promise<Page> {
    const { features, network, ledger } = this
    const schema = this.hasMigration ? secondRelease(createSchema()) : createSchema()
    // A second tab is of the other release.
    const isSecond = this.pagesOf(device).some(({ options }) => options.sessionStorage !== sessionStorage)
    const isLater = (device !== this.owner && device.name !== 'ben') !== isSecond
    const version = features.has('changedSeed') && isLater ? 'later' : 'first'
    const opening = features.has('seed') ? { seed: seedOf(schema, features, version) } : {}
    return Page.open({ schema, device, sessionStorage, features, network, ledger, id: DOCUMENT, opening })
  }

  /** Opens a page of the application that shows another document. */
  openLobby(device: Device): Promise<Page> {
    const { features, network, ledger } = this
    const [sessionStorage, schema] = [new WebStorage(), createSchema()]
    return Page.open({ schema, device, sessionStorage, features, network, ledger, id: 'lobby', opening: {} })
  }

  /** Opens a page in the tab of one that has ended. */
  async reopen(page: Page): Promise<void> {
    this.pages[this.pages.indexOf(page)] = await this.open(page.device, page.options.sessionStorage)
  }

  async reload(page: Page): Promise<void> {
    await page.leave()
    await this.reopen(page)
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
      .concat(this.team ? this.pages.map((page) => `${page.device.name} ${page.lastSeen} ${page.lastFailure}`) : [])
      .join('\n')
  }
}
