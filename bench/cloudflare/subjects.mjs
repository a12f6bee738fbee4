/** The servers that are compared, each with its own client. `open` resolves after the first sync of a text. */
import { randomUUID } from 'node:crypto'
import WebSocket from 'ws'
import YProvider from 'y-partyserver/provider'
import { Doc } from 'yjs'
import { published } from '../lib/published.mjs'

const { defineSchema, text } = await published('joinery')
const { createClient } = await published('joinery/client')
const { openSocket } = await published('joinery/client/node')

const ADMIN_KEY = randomUUID()
const schema = defineSchema({ body: text() })

export const connectJoinery = (origin, tenant) =>
  createClient({ url: `${origin}/sync/${tenant}`, tenant, nodeId: randomUUID(), auth: ADMIN_KEY, openSocket })

async function openJoinery(origin, tenant, id) {
  const client = connectJoinery(origin, tenant)
  const doc = client.open(id, schema)
  await doc.loaded
  return {
    length: () => doc.root.body.length,
    append: (letters) => doc.change(({ body }) => body.insert(body.length, letters)),
    onChange: (listener) => doc.subscribe(listener),
    close: () => client.close(),
  }
}

async function openParty(origin, tenant, id) {
  const doc = new Doc()
  const body = doc.getText('body')
  const provider = new YProvider(origin, `${tenant}-${id}`, doc, { WebSocketPolyfill: WebSocket, disableBc: true })
  await new Promise((resolve) => provider.once('synced', resolve))
  return {
    length: () => body.length,
    append: (letters) => body.insert(body.length, letters),
    onChange: (listener) => body.observe(listener),
    close() {
      provider.destroy()
      doc.destroy()
    },
  }
}

export const subjects = [
  { name: 'joinery', worker: './joinery.mjs', bindings: { ADMIN_KEY }, open: openJoinery },
  { name: 'y-partyserver, durable', worker: './party.mjs', bindings: { DURABLE: 'yes' }, open: openParty },
  { name: 'y-partyserver', worker: './party.mjs', bindings: {}, open: openParty },
]
