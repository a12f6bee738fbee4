/** A server that can be restored, and a device whose connection can be cut. */
import { defineSchema, lww, richText, text } from '@joinery/core'
import { migrate } from '@joinery/storage/archive'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { onTestFinished, vi } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { partsOf } from '../../src/client/parts.ts'
import type { FileValue } from '../../src/files.ts'
import type { Client, ClientOptions } from '../../src/index.ts'
import { keepOffline, type Offline, type OfflineOptions } from '../../src/offline.ts'
import { client, until } from '../live/support.ts'
import { startProxy } from '../support/proxy.ts'

export const schema = defineSchema({ body: text(), cover: lww<FileValue>(), rich: richText({ inline: ['picture'] }) })

export function keep(device: Client, options: Partial<OfflineOptions> = {}): Offline {
  const limits = { pauseMs: 1, ...options.limits }
  return keepOffline(device, { collections: [{ prefix: 'n', schema }], bytesMax: 1e9, ...options, limits })
}

export async function append(device: Client, id: string, words: string, wait: 'saved' | 'durable' = 'saved') {
  const doc = device.open(id, schema)
  await (wait === 'saved' ? doc.loaded : doc.ready)
  doc.change(({ body }) => body.insert(body.length, words))
  await doc[wait]()
  await doc.close()
}

export async function storedBody(device: Client, id: string): Promise<string> {
  const doc = device.open(id, schema)
  await doc.ready
  const body = `${doc.root.body}`
  await doc.close()
  return body
}

export const reasons = (offline: Offline, ...ids: string[]) =>
  Promise.all(ids.map(async (id) => (await offline.availability(id)).reason))

/** Returns a function that lists the documents subscribed to since this call. */
export function subscriptions(device: Client): () => string[] {
  const add = vi.spyOn(partsOf(device).context.session, 'add')
  return () => add.mock.calls.flatMap(([{ options }]) => (typeof options.id === 'string' ? options.id : []))
}

export function overriding(store: Store, members: Partial<Store>): Store {
  return new Proxy(store, {
    get(_, name: keyof Store) {
      const member = members[name] ?? store[name]
      return typeof member === 'function' ? member.bind(store) : member
    },
  })
}

export async function startWorld(options: Parameters<typeof startPeople>[0] = {}) {
  const [store, backup, medium] = [memoryStore(), memoryStore(), memoryMedium()]
  let server = await startPeople({ ...options, store })
  const port = () => Number(new URL(server.url).port)
  const line = await startProxy(port())
  onTestFinished(() => line.close())
  const writer = server.client('backend')
  const world = {
    line,
    writer,
    call: (method: string, path: string, body?: object) => server.call('backend', method, `docs/${path}`, body),
    async share(id: string, words = id, role = 'writer') {
      await append(writer, id, words)
      await world.call('PUT', `${id}/access/user:ann`, { role })
    },
    /** Starts Ann's client, always on the same storage. */
    start: (more: Partial<ClientOptions> = {}) =>
      client(line.url, 'phone', { auth: 'ann', ...more, storage: more.storage ?? memoryStore({ medium }) }),
    async disconnect(device: Client) {
      line.cut()
      await until(() => !device.status.online)
    },
    backUp: () => migrate({ from: store, to: backup, nowMs: Date.now() }),
    async restore(device: Client, keepsId: boolean) {
      await world.disconnect(device)
      server = await startPeople({ ...options, store: overriding(backup, keepsId ? { identity: store.identity } : {}) })
      line.redirect(port())
      line.restore()
    },
  }
  return world
}
