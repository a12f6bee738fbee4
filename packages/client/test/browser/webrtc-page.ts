/** A page with direct connections, which the tests call through `globalThis.direct`. */
import { defineSchema, text } from '@joinery/core'
import { browserStorage } from '../../src/browser.ts'
import { createClient, type DocOf } from '../../src/index.ts'
import { connectPages, type PageConnections, type PageConnectionsOptions } from '../../src/webrtc.ts'

const schema = defineSchema({ body: text(), large: text() })
let doc: DocOf<typeof schema>
let connections: PageConnections

const direct = {
  async start(url: string, nodeId: string, options: PageConnectionsOptions): Promise<void> {
    const storage = browserStorage({ name: `${nodeId}-${new URL(url).port}` })
    const client = createClient({ url, tenant: 'acme', nodeId, storage, limits: { connectRetryMsMax: 1_000 } })
    connections = connectPages(client, options)
    doc = client.open('doc', schema)
    await doc.ready
  },
  type: (words: string) => doc.change(({ body }) => body.insert(body.length, words)),
  grow: (length: number) => doc.change(({ large }) => large.insert(large.length, 'x'.repeat(length))),
  present: (state: string) => doc.presence.set(state),
  saved: () => doc.saved(),
  durable: () => doc.durable(),
  state: () => ({
    body: doc.root.body.toString(),
    large: doc.root.large.length,
    connection: doc.status.connection,
    others: Array.from(doc.presence.others.values(), ({ state }) => state),
    pages: connections.status.pages.map(({ node }) => node),
  }),
}

export type DirectPage = typeof direct
Object.assign(globalThis, { direct })
