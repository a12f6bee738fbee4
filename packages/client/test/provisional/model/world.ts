/** One document on a server, two or three devices with one page each, and a browser with two tabs. */
import { systemHost } from '@joinery/http-client/common'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { type SeededRandom, seededRandom } from '../../../../testing/src/random.ts'
import type { ClientOptions } from '../../../src/index.ts'
import { newOrigin } from '../../live/origin.ts'
import { open } from '../../live/support.ts'
import { FakeNetwork } from '../../webrtc/fake-rtc.ts'
import { type Device, type Edit, Page } from './page.ts'
import { Line, Server } from './server.ts'
import { finish, turns } from './time.ts'

export class World {
  readonly random: SeededRandom
  readonly network = new FakeNetwork()
  readonly edits: Edit[] = []
  readonly errors: unknown[] = []
  pages: Page[] = []
  isGateOpen = false
  readonly server = new Server((request) => {
    if (request.action !== 'write' || request.fields === 'all') return true
    return request.fields.every((name) => name !== 'banned' && (name !== 'gated' || this.isGateOpen)) || 'not allowed'
  })
  /** For the clients, so that their timing does not affect the choice of steps. */
  readonly #noise: SeededRandom

  constructor(seed: number) {
    this.random = seededRandom(seed)
    this.#noise = seededRandom(~seed)
  }

  async start(): Promise<void> {
    await this.server.listen()
    await this.server.call('PUT', 'docs/doc', { type: 'doc', value: {} })
    await this.grant('owner', 'owner')
    const devices = ['anna', 'ben', 'cleo', 'dev'].slice(0, 3 + this.random.below(2)).map((name) => this.device(name))
    for (const { name } of devices) await this.grant(name, 'writer')
    this.pages = [...devices.slice(0, 1), ...devices].map((device) => new Page(device, this.network, this.errors))
    for (const page of this.pages) await page.open()
    await finish(Promise.all(this.pages.map(({ doc }) => doc.loaded)))
    await turns(30)
  }

  grant(name: string, role: string | undefined): Promise<void> {
    return this.server.call(role ? 'PUT' : 'DELETE', `docs/doc/access/user:${name}`, role ? { role } : undefined)
  }

  pick<T>(items: readonly T[]): T {
    return items[this.random.below(items.length)] as T
  }

  device(name: string): Device {
    const [{ url }, line, medium] = [this.server, new Line(), memoryMedium()]
    const options: Partial<ClientOptions> = {
      auth: name,
      openSocket: line.open,
      host: { ...systemHost, nowMs: () => Date.now() + device.skewMs, random: () => this.#noise.below(100) / 100 },
      randomBytes: (count) => Uint8Array.from({ length: count }, () => this.#noise.below(256)),
      limits: { connectRetryMsMin: 100, connectRetryMsMax: 1_000, markDelayMs: 200, journalEntriesMax: 20 },
    }
    const origin = name === 'anna' ? newOrigin(url) : undefined
    const connect = () => origin?.openTab(options) ?? open(url, name, { ...options, storage: memoryStore({ medium }) })
    const device: Device = { name, line, refused: new Set(), skewMs: 0, connect }
    return device
  }

  async close(): Promise<void> {
    for (const page of this.pages) await page.close()
    await this.server.close()
  }
}
