/**
 * From the API call that takes a permission away to the first edit that is refused, at a server with SQLite and a
 * client that never stops editing.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createClient } from '../../packages/client/dist/index.js'
import { openSocket } from '../../packages/client/dist/node.js'
import { defineSchema, pnCounter } from '../../packages/core/dist/index.js'
import { createSyncServer } from '../../packages/server/dist/index.js'
import { percentile } from '../lib/statistics.mjs'

const schema = defineSchema({ edits: pnCounter() })
const PAUSE_MS = 1

const pause = (ms) => new Promise((resolve) => setTimeout(resolve, ms))

async function until(isDone) {
  while (!isDone()) await pause(PAUSE_MS)
}

async function measure(tries) {
  const folder = mkdtempSync(join(tmpdir(), 'joinery-access-'))
  const sync = await createSyncServer({
    store: join(folder, 'store.sqlite'),
    authenticate: (_, { key }) => (key === 'backend' ? { tenant: 'bench' } : { tenant: 'bench', user: key }),
  })
  const server = createServer(sync.handler).on('upgrade', sync.upgrade)
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))
  const url = `http://127.0.0.1:${server.address().port}`
  const headers = { 'X-Node-ID': 'backend', 'X-API-Key': 'backend', 'Content-Type': 'application/json' }
  const call = async (method, path, body) => {
    const answer = await fetch(`${url}/v1/docs/plan${path}`, { method, headers, body: body && JSON.stringify(body) })
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status}`)
  }
  const client = createClient({ url, tenant: 'bench', nodeId: 'phone', auth: 'ben', openSocket })
  try {
    await call('PUT', '', { type: 'doc', value: {} })
    const doc = client.open('plan', schema)
    const found = []
    for (let i = 0; i < tries; i += 1) {
      await call('PUT', '/access/user:ben', { role: 'writer' })
      await until(() => doc.access.role === 'writer' && doc.refused.list.length === 0)
      const beganMs = performance.now()
      const ending = call('PUT', '/access/user:ben', { role: 'reader' })
      while (doc.refused.list.length === 0 && doc.access.mayWrite()) {
        doc.change(({ edits }) => edits.increment(1))
        await pause(PAUSE_MS)
      }
      found.push(performance.now() - beganMs)
      await ending
    }
    return found
  } finally {
    await client.close()
    await sync.close()
    server.close()
    rmSync(folder, { recursive: true })
  }
}

export const revocation = {
  name: 'revocation',
  async run(quick) {
    const found = await measure(quick ? 20 : 100)
    const row = (metric, part, more) => ({
      metric,
      value: percentile(found, part),
      unit: 'ms',
      runs: found.length,
      ...more,
    })
    return [row('p50', 0.5), row('p99', 0.99, { atMost: 250 })]
  },
}
