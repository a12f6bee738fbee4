/**
 * The suite `queue`: the CPU time of client and server to drain the HTTP client's queue. Each operation is a request of
 * its own, and somebody else edits the same list meanwhile. The server runs in this process, on a store in memory.
 */
import { createHttpClient } from '../../lib/client/dist/http.js'
import { createSyncServer } from '../../lib/server/dist/index.js'
import { memoryStore } from '../../lib/storage/dist/memory.js'
import { runRows } from '../lib/rows.mjs'

const REQUESTS_PER_OTHER_EDIT = 100
const list = { path: ['items'], of: 'rga' }

/** Inserts and deletes in turn, so that the value in each response stays small. */
const edit = (i) =>
  i % 2 === 0 ? { ...list, type: 'insert', index: 1, values: [i] } : { ...list, type: 'delete', index: 1 }

async function drain(requests) {
  const sync = await createSyncServer({ store: memoryStore(), authenticate: () => ({ tenant: 'bench' }) })
  const other = { tenant: 'bench', node: 'other' }
  await sync.service.put(other, 'plan', { type: 'doc', value: { items: { type: 'rga', value: ['first', 'last'] } } })
  const ops = [{ ...list, type: 'insert', index: 0, values: ['other'] }]
  let sent = 0
  const client = await createHttpClient({
    url: 'http://localhost',
    tenant: 'bench',
    nodeId: 'queue',
    autoSend: false,
    limits: { requestOpsMax: 1 },
    async fetch(url, init) {
      if (sent++ % REQUESTS_PER_OTHER_EDIT === 1)
        await sync.service.ops(other, 'plan', { type: 'doc', since: { version: 0 }, ops })
      return sync.fetch(new Request(url, init))
    },
  })
  await client.get('plan')
  for (let i = 0; i < requests; i += 1) await client.pushOps('plan', 'doc', [edit(i)])
  const before = process.cpuUsage()
  const { pending, refused } = await client.flush()
  const { user, system } = process.cpuUsage(before)
  const expected = [...Array(requests / REQUESTS_PER_OTHER_EDIT).fill('other'), 'first', 'last']
  const { items } = client.view('plan').value
  if (pending + refused > 0 || `${items}` !== `${expected}`)
    throw new Error(`${pending} pending, ${refused} refused, and the list is ${items}`)
  await Promise.all([client.close(), sync.close()])
  return [{ metric: 'per request', value: (user + system) / 1000 / requests, unit: 'ms', runs: 1 }]
}

const cases = [1_000, 2_500, 10_000].map((requests) => ({ name: `drain.${requests}`, run: () => drain(requests) }))

export const run = (options) => runRows('queue', cases, options)
