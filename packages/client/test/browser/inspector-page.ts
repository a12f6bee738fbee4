/** An application with the inspector, for tests to call. */
import { defineSchema, list, lww, orMap, richText, struct, text, tree } from '@joinery/core'
import { browserStorage } from '../../src/browser.ts'
import { createClient } from '../../src/index.ts'

const card = struct({ name: lww<string>() })

export const schema = defineSchema({
  title: text(),
  cards: list(card),
  outline: tree(card),
  pages: orMap(richText()),
})

export async function start(url: string) {
  const { inspect } = await import('../../src/inspector.ts')
  const options = { url, tenant: 'acme', nodeId: 'device', auth: 'ann', limits: { connectRetryMsMax: 250 } }
  const client = createClient({ ...options, storage: browserStorage({ name: 'app' }) })
  const inspector = inspect(client)
  const doc = client.open('board', schema)
  await doc.ready
  return { client, doc, inspect, inspector }
}

if ('document' in globalThis) Object.assign(globalThis, { start })
