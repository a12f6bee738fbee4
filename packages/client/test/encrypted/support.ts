/** Devices with encryption, each with its own storage and line to a real server. */
import { randomBytes } from 'node:crypto'
import { defineSchema, lww, orSet, text } from '@joinery/core'
import { type MemoryMedium, memoryMedium, memoryStore } from '@joinery/storage/memory'
import { expect, onTestFinished } from 'vitest'
import { type PeopleServer, startPeople } from '../../../server/test/live/people.ts'
import {
  documentEncryption,
  type Encryption,
  type EncryptionOptions,
  type EncryptionState,
  openEncryption,
} from '../../src/encrypted.ts'
import type { Client, ClientOptions, DocOf } from '../../src/index.ts'
import { until } from '../live/support.ts'
import { startProxy } from '../support/proxy.ts'

export { startPeople, until }

export const schema = defineSchema({ title: lww<string>(), body: text(), tags: orSet<string>() })
export type Note = DocOf<typeof schema>
export const ID = 'private/note'

export interface Device {
  client: Client
  keys: Encryption
  readonly medium: MemoryMedium
  /** Opens a note, and waits until it is ready. */
  open(id?: string): Promise<Note>
  disconnect(): Promise<void>
  connect(): Promise<void>
  /** Replaces `client` and `keys`, keeping the storage. */
  restart(): Promise<void>
}

let count = 0

export async function startDevice(
  at: PeopleServer,
  user: string,
  options: Partial<EncryptionOptions> = {},
  more?: (medium: MemoryMedium) => Partial<ClientOptions>,
): Promise<Device> {
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  const [medium, deviceKey, nodeId] = [memoryMedium(), randomBytes(32), `${user}-${count++}`]
  function start() {
    const quick = { connectRetryMsMin: 20, connectRetryMsMax: 200, markDelayMs: 20 }
    const { storage = memoryStore({ medium }), ...rest } = more?.(medium) ?? {}
    const client = at.client(user, { url: line.url, nodeId, storage, limits: quick, ...rest })
    const limits = { compactionDelayMsMax: 60, identityRetryMs: 50, ...options.limits }
    return {
      client,
      keys: openEncryption(client, { documents: 'private/', deviceKey, ...options, limits }),
    }
  }
  const device: Device = {
    ...start(),
    medium,
    async open(id = ID) {
      const doc = device.client.open(id, schema)
      await doc.ready
      return doc
    },
    async disconnect() {
      line.cut()
      await until(() => !device.client.status.online)
    },
    async connect() {
      line.restore()
      device.client.connectNow()
      await until(() => device.client.status.online)
    },
    async restart() {
      await device.client.close()
      await Object.assign(device, start()).keys.loaded
    },
  }
  await device.keys.loaded
  return device
}

/** Starts another device of the same person, and approves it. */
export async function addDevice(
  at: PeopleServer,
  user: string,
  first: Device,
  options?: Partial<EncryptionOptions>,
): Promise<Device> {
  const device = await startDevice(at, user, options)
  await first.keys.approveDevice(await device.keys.requestApproval())
  await until(() => device.keys.status.state === 'ready')
  return device
}

export async function write(doc: Note, words: string): Promise<void> {
  doc.change(({ body }) => body.insert(body.length, words))
  await doc.saved()
}

export const expectBody = (doc: Note, body: string) => expect.poll(() => doc.toJSON().body ?? '').toBe(body)

export const expectState = (doc: Note, state: EncryptionState) =>
  expect.poll(() => documentEncryption(doc).status.state).toBe(state)

/** Ann has written "one" and shared it with Ben, who has accepted. */
export async function startShared(options?: Partial<EncryptionOptions>) {
  const at = await startPeople()
  const [ann, ben] = await Promise.all([startDevice(at, 'ann', options), startDevice(at, 'ben', options)])
  const anns = await ann.open()
  await write(anns, 'one')
  await documentEncryption(anns).share('user:ben')
  const bens = await ben.open()
  await documentEncryption(bens).accept()
  return { at, ann, ben, anns, bens }
}
