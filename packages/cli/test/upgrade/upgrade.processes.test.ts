/** Servers of the released version and of this one on one PostgreSQL, as during an upgrade and on the way back. */
import { expect, test } from 'vitest'
import { releasedCheckout } from '../../../../scripts/test/released-checkout.ts'
import { pace } from '../../../../scripts/vitest/pace.ts'
import { joinery } from '../joinery.ts'
import type { ClientProcess, Seen } from './client-process.ts'
import { type Cluster, openCluster, SERVERS } from './cluster.ts'

const released = await releasedCheckout('ab281bc')
const PLANS = ['plan-0', 'plan-1', 'plan-2']

/** The value of a document when all clients see the same. */
async function agreed(clients: readonly ClientProcess[], id: string): Promise<Seen['value']> {
  let seen: Seen[] = []
  const look = async () => {
    seen = await Promise.all(clients.map((client) => client.do('look', id)))
    return [new Set(seen.map(({ hash }) => hash)).size, ...new Set(seen.map(({ connection }) => connection))]
  }
  await expect.poll(look).toEqual([1, 'live'])
  expect(seen.flatMap(({ refused }) => refused)).toEqual([])
  return (seen[0] as Seen).value
}

function request(url: string, method: string, body: object, headers: object = {}): Promise<Response> {
  const all = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'program', 'Content-Type': 'application/json', ...headers }
  return fetch(`${url}`, { method, headers: all, body: JSON.stringify(body) })
}

/** Released servers may refuse a document for a moment after another server has begun it anew. */
async function addSoon(client: ClientProcess, id: string): Promise<string> {
  for (;;) {
    try {
      return await client.do('add', id)
    } catch (error) {
      expect(String(error)).toContain('CLIENT_REFUSED deleted')
      await client.do('close', id)
    }
  }
}

/** A document that clients of both versions edit and delete, and that begins anew at one server after the other. */
async function useDraft(clients: readonly ClientProcess[], id: string, urls: readonly string[]): Promise<void> {
  for (const [i, url] of urls.entries()) {
    const value = { title: { type: 'lww', value: url } }
    expect(await request(`${url}/v1/docs/${id}`, 'PUT', { type: 'doc', value })).toMatchObject({ status: 201 })
    const added = await Promise.all(clients.map((client) => addSoon(client, id)))
    const { items, ...rest } = await agreed(clients, id)
    expect(rest).toEqual({ title: url, visits: added.length })
    expect(items).toEqual(expect.arrayContaining(added))
    await Promise.all(clients.map((client) => client.do('close', id)))
    await clients[i]?.do('delete', id)
  }
}

/** A program that counts over HTTP. What was not answered is sent again, to the next server. */
function counting({ urls }: Cluster): { stop(): Promise<number> } {
  let isBusy = true
  const add = async (n: number): Promise<void> => {
    const body = { type: 'gcounter', ops: [{ type: 'increment' }] }
    for (let attempt = n; ; attempt += 1) {
      const url = `${urls[attempt % urls.length]}/v1/docs/clicks/ops`
      const answer = await request(url, 'POST', body, { 'Idempotency-Key': `click-${n}` }).catch(() => undefined)
      if (answer?.status === 200) return
      expect([undefined, 503]).toContain(answer?.status)
      await pace(10)
    }
  }
  const work = (async () => {
    let count = 0
    for (; isBusy; count += 1) {
      await add(count)
      await pace(50)
    }
    return count
  })()
  return {
    stop() {
      isBusy = false
      return work
    },
  }
}

test('servers are upgraded one after the other, and back: nothing is lost, and nobody sees errors', async () => {
  const cluster = await openCluster(released)
  for (const i of SERVERS) await cluster.start(i, 'old')
  const clients = [
    await cluster.client('old', 'anna'),
    await cluster.client('new', 'ben'),
    await cluster.client('old', 'carl'),
    await cluster.client('new', 'dora'),
  ]
  for (const id of PLANS) await clients[0]?.do('add', id)
  for (const client of clients) await client.do('begin', PLANS)
  const clicks = counting(cluster)
  for (const version of ['new', 'old'] as const) {
    for (const i of SERVERS) {
      await cluster.replace(i, version)
      await useDraft(clients, `draft-${version}-${i}`, cluster.urls)
    }
  }
  const added = (await Promise.all(clients.map((client) => client.do('end')))).flat()
  for (const id of PLANS) {
    const { items, visits } = (await agreed(clients, id)) as { items: string[]; visits: number }
    expect(items).toEqual(expect.arrayContaining(added.filter((each) => each.id === id).map(({ label }) => label)))
    expect([new Set(items).size, visits]).toEqual([items.length, items.length])
  }
  const count = await clicks.stop()
  for (const url of cluster.urls) {
    const answer = await fetch(`${url}/v1/docs/clicks`, {
      headers: { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'program' },
    })
    expect(await answer.json()).toMatchObject({ value: count })
  }
  expect(cluster.errors).toEqual([])
  console.log(`${added.length} elements and ${count} clicks`)
})

test('servers of the released version keep types that they do not know', async () => {
  const cluster = await openCluster(released)
  await cluster.start(0, 'new')
  await cluster.start(1, 'old')
  const author = await cluster.client('new', 'anna', [0])
  const beside = await cluster.client('new', 'ben', [1])
  await author.do('extend', 'text')
  await beside.do('extend', 'text')
  await agreed([author, beside], 'text')
  await author.do('extend', 'tree')
  const ops = [{ path: ['title'], of: 'lww', type: 'set', set: 'Posted' }]
  // It may fail, and changes nothing then.
  const { status } = await request(`${cluster.urls[1]}/v1/docs/tree/ops`, 'POST', { type: 'doc', ops })
  await author.do('extend', 'tree')
  await cluster.replace(1, 'new')
  const { pages, title } = (await agreed([author, beside], 'tree')) as { pages: unknown[]; title?: string }
  expect([pages.length, title]).toEqual([100, status === 200 ? 'Posted' : undefined])
})

test('servers of the released version let nobody in with a limited key', async () => {
  const cluster = await openCluster(released)
  await cluster.start(0, 'new')
  await cluster.start(1, 'old')
  const create = async (...limits: string[]) => {
    const { stdout } = await joinery(['keys', 'create', '--store', cluster.store, '--tenant', 'acme', ...limits])
    return /jk_\S+/.exec(stdout)?.[0]
  }
  const [full, limited] = [await create(), await create('--role', 'reader')]
  const statusOf = async (i: number, key: string | undefined) => {
    const headers = { 'X-API-Key': key ?? '', 'X-Tenant-ID': 'acme', 'X-Node-ID': 'program' }
    return (await fetch(`${cluster.urls[i]}/v1/docs`, { headers })).status
  }
  const all = () => Promise.all([0, 1].flatMap((i) => [full, limited].map((key) => statusOf(i, key))))
  await expect.poll(all).toEqual([200, 200, 200, 401])
})
