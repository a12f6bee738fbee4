/** Devices whose changes a test passes between them by hand, each with its own line to a real server. */
import { type Dot, defineSchema, list, lww, pnCounter, struct, text } from '@joinery/core'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { onTestFinished } from 'vitest'
import { startServer, type TestServerOptions } from '../../../server/test/live/harness.ts'
import type { Client, DocOf } from '../../src/index.ts'
import { addSource } from '../../src/provisional/sources.ts'
import type { ProvisionalDocument, Verdict } from '../../src/provisional/types.ts'
import { client, until } from '../live/support.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'

export const schema = defineSchema({
  body: text(),
  votes: pnCounter(),
  title: lww<string>(),
  cards: list(struct({ name: lww<string>() })),
})

export class Device {
  client!: Client
  doc!: DocOf<typeof schema>
  port!: ProvisionalDocument
  readonly withdrawn: Dot[] = []
  readonly line: CuttableLine
  resets = 0
  readonly #node: string
  readonly #waitMsMax: number
  readonly #medium = memoryMedium()

  constructor(node: string, line: CuttableLine, waitMsMax: number) {
    this.#node = node
    this.line = line
    this.#waitMsMax = waitMsMax
  }

  connect = (): Client => client(this.line.url, this.#node, { storage: memoryStore({ medium: this.#medium }) })

  async start(): Promise<void> {
    this.client = this.connect()
    const source = (port: ProvisionalDocument) => {
      this.port = port
      return { onWithdrawn: (from: readonly Dot[]) => void this.withdrawn.push(...from) }
    }
    addSource(this.client, source, { waitMsMax: this.#waitMsMax })
    this.doc = this.client.open('notes', schema)
    await this.doc.ready
    this.doc.subscribe(({ origin }) => {
      if (origin === 'reset') this.resets += 1
    })
  }

  async reload(): Promise<void> {
    await this.client.close()
    await this.start()
  }

  get text(): string {
    return this.doc.root.body.toString()
  }

  type(more: string): void {
    this.doc.change(({ body }) => body.insert(body.length, more))
  }

  async showTo(other: Device): Promise<Verdict[]> {
    await this.doc.durable()
    return this.port.ownSince(other.port.version()).map((change) => other.port.offer(change))
  }

  async disconnect(): Promise<void> {
    this.line.cut()
    await until(() => this.doc.status.connection === 'offline', 'offline')
  }
}

export async function join(port: number, node: string, waitMsMax = 600_000): Promise<Device> {
  const line = await startProxy(port)
  onTestFinished(() => line.close())
  const device = new Device(node, line, waitMsMax)
  await device.start()
  await device.doc.loaded
  device.resets = 0
  return device
}

/** Anna is offline. Ben is too, unless he has `isOnline`. */
export async function room({
  waitMsMax,
  isOnline,
  ...options
}: TestServerOptions & { waitMsMax?: number; isOnline?: true } = {}) {
  const { server } = await startServer(options)
  const witness = await join(server.port, 'witness')
  witness.type('>')
  await witness.doc.saved()
  const anna = await join(server.port, 'anna', waitMsMax)
  const ben = await join(server.port, 'ben', waitMsMax)
  await anna.disconnect()
  if (!isOnline) await ben.disconnect()
  return { anna, ben, witness, server }
}

export async function converge(...devices: Device[]): Promise<void> {
  for (const { line } of devices) line.restore()
  await Promise.all(devices.map(({ doc }) => doc.saved()))
  await until(() => new Set(devices.map(({ doc }) => doc.snapshot().join())).size === 1, 'equal snapshots')
}
