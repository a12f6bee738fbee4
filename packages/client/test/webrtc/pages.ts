/** Clients with direct connections over an in-memory network, and a real server behind a line that can be cut. */
import { defineSchema, lww, text } from '@joinery/core'
import { expect, onTestFinished } from 'vitest'
import type { SyncServerOptions } from '../../../server/src/index.ts'
import { startPeople } from '../../../server/test/live/people.ts'
import type { Client, ClientOptions, DocOf } from '../../src/index.ts'
import { connectPages, type PageConnections, type PageConnectionsOptions } from '../../src/webrtc.ts'
import { until } from '../live/support.ts'
import { startProxy } from '../support/proxy.ts'
import { FakeNetwork } from './fake-rtc.ts'

export const schema = defineSchema({ body: text(), title: lww<string>() })

export interface Page {
  readonly client: Client
  readonly direct: PageConnections
  readonly doc: DocOf<typeof schema>
}

type WithDoc = Pick<Page, 'doc'>

export const type = ({ doc }: WithDoc, words: string) => doc.change(({ body }) => body.insert(body.length, words))
export const bodyOf = ({ doc }: WithDoc) => doc.root.body.toString()
export const shows = (page: WithDoc, body: string) => expect.poll(() => bodyOf(page)).toBe(body)
export const statesOf = ({ doc }: WithDoc) => Array.from(doc.presence.others.values(), ({ state }) => state)
export const sees = (page: WithDoc, ...states: unknown[]) => expect.poll(() => statesOf(page)).toEqual(states)
export const linked = (count: number, ...pages: Page[]) =>
  expect.poll(() => pages.map(({ direct }) => direct.status.pages.length)).toEqual(pages.map(() => count))

export async function startPages(server?: SyncServerOptions) {
  const at = await startPeople(server)
  const network = new FakeNetwork()
  const clients: Client[] = []
  const line = await startProxy(Number(new URL(at.url).port))
  onTestFinished(() => line.close())
  await at.call('backend', 'PUT', 'docs/doc', { type: 'doc', value: {} })
  await at.call('backend', 'PUT', 'docs/doc/access/*', { role: 'writer' })
  async function attach(client: Client, options: PageConnectionsOptions = {}, id = 'doc'): Promise<Page> {
    const limits = { retryMsMin: 10, retryMsMax: 100, ...options.limits }
    const direct = connectPages(client, { RTCPeerConnection: network.RTCPeerConnection, ...options, limits })
    const doc = client.open(id, schema)
    await until(() => doc.status.connection === 'live')
    return { client, direct, doc }
  }
  function client(user: string, options: Partial<ClientOptions> = {}): Client {
    const limits = { connectRetryMsMin: 20, connectRetryMsMax: 200 }
    const made = at.client(user, { url: line.url, limits, ...options })
    if (options.url === undefined) clients.push(made)
    return made
  }
  const open = (user: string, options?: PageConnectionsOptions) => attach(client(user), options)
  return {
    at,
    line,
    network,
    client,
    attach,
    open,
    async pair(options?: PageConnectionsOptions): Promise<readonly [Page, Page]> {
      const pages = [await open('ann', options), await open('ben', options)] as const
      await linked(1, ...pages)
      return pages
    },
    async outage(): Promise<void> {
      line.cut()
      await until(() => clients.every(({ status }) => !status.online))
    },
    /** Gives roles to these people, and takes that of everybody else away. */
    async grant(roles: Record<string, string | undefined>): Promise<void> {
      for (const [user, role] of Object.entries(roles)) {
        const path = `docs/doc/access/user:${user}`
        const { status } = await at.call('backend', role ? 'PUT' : 'DELETE', path, role ? { role } : undefined)
        expect(status).toBeLessThan(300)
      }
      await at.call('backend', 'DELETE', 'docs/doc/access/*')
    },
  }
}
