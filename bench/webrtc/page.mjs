/** A page that types, or that records when the edits of another page appear. */
import { defineSchema, text } from 'joinery'
import { createClient } from 'joinery/client'
import { browserStorage } from 'joinery/client/browser'
import { connectPages } from 'joinery/client/webrtc'

const schema = defineSchema({ body: text() })
const KEY_INTERVAL_MS = 100
const nowMs = () => performance.timeOrigin + performance.now()
const shownMs = []
let doc
let connections

globalThis.bench = {
  async start(url, nodeId, isDirect) {
    const client = createClient({ url, tenant: 'bench', nodeId, storage: browserStorage({ name: nodeId }) })
    if (isDirect) connections = connectPages(client)
    doc = client.open('doc', schema)
    await doc.loaded
    if (doc.root.body.length === 0) doc.change(({ body }) => body.insert(0, '>'))
    await doc.saved()
    doc.subscribe(() => {
      while (shownMs.length < doc.root.body.length - 1) shownMs.push(nowMs())
    })
  },
  isConnected: () => connections.status.pages.length > 0,
  shown: () => shownMs,
  async type(count) {
    const typedMs = []
    while (typedMs.length < count) {
      await new Promise((resolve) => setTimeout(resolve, KEY_INTERVAL_MS))
      typedMs.push(nowMs())
      doc.change(({ body }) => body.insert(body.length, 'x'))
    }
    return typedMs
  },
}
