/** A real server that can be backed up and restored, and devices whose storages outlive their clients. */
import { createHash } from 'node:crypto'
import { defineSchema, list } from '@joinery/core'
import { migrate } from '@joinery/storage/archive'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import type { FileStore, Store } from '@joinery/sync'
import { expect, onTestFinished } from 'vitest'
import { startPeople } from '../../../server/test/live/people.ts'
import { memoryFiles } from '../../../storage/src/files/memory.ts'
import { type FileStorage, memoryFileStorage } from '../../src/files/storage.ts'
import { type FileValue, openFiles } from '../../src/files.ts'
import { startProxy } from '../support/proxy.ts'

const schema = defineSchema({ files: list<FileValue>() })

export const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex')

export interface Backup {
  readonly store: Store
  readonly files: FileStore
}

async function copyOf(from: Backup): Promise<Backup> {
  const to = { store: memoryStore(), files: memoryFiles() }
  await migrate({ from: from.store, to: to.store, nowMs: Date.now() })
  for await (const { name } of from.files.list('')) {
    const bytes = await from.files.read(name)
    if (bytes !== undefined && !name.startsWith('joinery-')) await to.files.write(name, bytes)
  }
  return to
}

export async function startWorld() {
  let data: Backup = { store: memoryStore(), files: memoryFiles() }
  let server = await startPeople(data)
  const port = (): number => Number(new URL(server.url).port)
  const lines: Awaited<ReturnType<typeof startProxy>>[] = []
  const offline = new Set<unknown>()

  async function device(who: string, storage: FileStorage = memoryFileStorage()) {
    const line = await startProxy(port())
    lines.push(line)
    onTestFinished(() => line.close())
    const medium = memoryMedium()
    const start = () => {
      const client = server.client(who, { url: line.url, storage: memoryStore({ medium }) })
      return { client, files: openFiles(client, { storage, limits: { retryMsMin: 5, retryMsMax: 50 } }) }
    }
    const self = {
      ...start(),
      storage,
      async open(id: string) {
        const doc = self.client.open(id, schema)
        await doc.ready
        return doc
      },
      /** Adds a file and refers to it. */
      async attach(id: string, text: string): Promise<FileValue> {
        const doc = await self.open(id)
        const file = await self.files.add(doc, new Blob([text]))
        doc.change((root) => root.files.push(file))
        return file
      },
      saved: async (id: string) => void (await Promise.all([(await self.open(id)).saved(), self.files.saved()])),
      async disconnect(): Promise<void> {
        offline.add(line)
        line.cut()
        await expect.poll(() => self.client.status.online, { interval: 2 }).toBe(false)
      },
      async connect(): Promise<void> {
        offline.delete(line)
        line.restore()
        const isOnline = (): boolean => {
          if (!self.client.status.online) self.client.connectNow()
          return self.client.status.online
        }
        await expect.poll(isOnline, { interval: 10 }).toBe(true)
      },
      /** No document is open afterwards. */
      async restart(meanwhile?: () => Promise<unknown>): Promise<void> {
        await self.client.close()
        await meanwhile?.()
        Object.assign(self, start())
        if (!offline.has(line)) await self.connect()
      },
    }
    await self.connect()
    return self
  }

  return {
    device,
    call: (who: string, method: string, path: string, body?: object) => server.call(who, method, path, body),
    /** The status of a download. */
    async get(who: string, id: string, text: string): Promise<number> {
      const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': who, 'X-API-Key': who }
      const answer = await fetch(`${server.url}/v1/docs/${id}/files/${hashOf(text)}`, { headers })
      const body = await answer.text()
      if (answer.ok) expect(body).toBe(text)
      return answer.status
    },
    incarnation: async (id: string) => {
      const head = await data.store.head({ tenant: 'acme', id })
      return head?.deleted === false ? head.incarnation : undefined
    },
    backup: () => copyOf(data),
    async restore(backup: Backup): Promise<void> {
      data = await copyOf(backup)
      server = await startPeople(data)
      for (const line of lines) {
        line.redirect(port())
        line.cut()
        if (!offline.has(line)) line.restore()
      }
    },
  }
}
