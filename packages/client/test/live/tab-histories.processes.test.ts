// Release test: random histories take long.
/**
 * Tabs of one browser at random. Whatever was durable is there in the end, once, and in the order in which its tab
 * wrote it; also where the line to the server breaks, and where somebody else deletes the document and begins it anew:
 * then it is in the new one, or set aside, or was deleted by who had seen it.
 *
 * `JOINERY_SEED=7 npx vitest run
 * packages/client/test/live/tab-histories.processes.test.ts` runs one history of each kind; `JOINERY_SOAK=1` a
 * thousand.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { type ServerProcess, startServer } from '../support/server-process.ts'
import { until } from './support.ts'
import { type Tab, TabHistory } from './tab-history.ts'

const STEPS = 40
const { JOINERY_SEED, JOINERY_SOAK } = process.env
const seeds = JOINERY_SEED ? [Number(JOINERY_SEED)] : Array.from({ length: JOINERY_SOAK ? 1_000 : 15 }, (_, i) => i + 1)

describe('without a server', () => {
  it.each(seeds)('seed %i', async (seed) => {
    const history = new TabHistory(seed)
    await history.run(STEPS)
    await history.origin.close()
    const tab = history.openTab()
    await tab.doc.ready
    const items = history.itemsOf(tab)
    expect([...history.durable].filter((edit) => !items.includes(edit))).toEqual([])
    await history.origin.close()
  })
})

describe('with a server', () => {
  let server: ServerProcess
  let line: CuttableLine

  beforeAll(async () => {
    server = await startServer()
    line = await startProxy(Number(new URL(server.url).port))
  })
  afterAll(async () => {
    await line.close()
    await server.stop()
  })

  interface Answered {
    readonly value?: { readonly items?: string[] }
  }

  function request(method: string, id: string, more: Readonly<Record<string, string>> = {}, body?: object) {
    const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'admin', 'Content-Type': 'application/json', ...more }
    const init = { method, headers, ...(body && { body: JSON.stringify(body) }) }
    return fetch(`${server.url}/v1/docs/${id}`, init)
  }

  async function ask(method: string, id: string, body?: object): Promise<Answered> {
    const answer = await request(method, id, {}, body)
    expect(answer.ok, `${method} ${answer.status}`).toBe(true)
    return (await answer.json()) as Answered
  }

  /**
   * Deletes a document; answers what it held. The server may still be storing what it was sent before the line was cut.
   */
  async function remove(id: string): Promise<readonly string[]> {
    for (;;) {
      const found = await request('GET', id)
      const { value } = (await found.json()) as Answered
      const { status } = await request('DELETE', id, { 'If-Match': found.headers.get('etag')! })
      if (status === 200) return value?.items ?? []
      expect(status).toBe(412)
    }
  }

  it.each(seeds)('seed %i', async (seed) => {
    const id = `doc-${seed}`
    const history = new TabHistory(seed, line.url)
    /** What the server had when the document was deleted. */
    const deleted = new Set<string>()
    const beginAnew = async () => {
      line.cut()
      for (const item of await remove(id)) deleted.add(item)
      await ask('PUT', id, { type: 'doc', value: { items: { type: 'rga', value: [`life ${deleted.size}: 00`] } } })
      line.restore()
    }
    let isKnown = false
    await history.run(STEPS, async () => {
      const [first] = history.tabs
      // From then on it is one that was deleted, and not one that began twice.
      if (!isKnown && first !== undefined) {
        await first.doc.saved()
        await first.doc.durable()
        isKnown = true
      }
      const action = history.random.below(24)
      if (action === 0) line.cut()
      else if (action < 3) line.restore()
      else if (action === 3) await beginAnew()
      else history.step()
    })
    line.restore()
    const tab = history.openTab()
    await tab.doc.ready
    const isSettled = ({ doc }: Tab) => doc.status.connection === 'live' && doc.status.pending === 0
    await until(() => history.tabs.every(isSettled), `all are live: ${JSON.stringify(tab.doc.status)}`)
    const lost = (): string[] => {
      const there = JSON.stringify([history.itemsOf(tab), tab.doc.refused.list])
      return [...history.durable].filter((edit) => !deleted.has(edit) && !there.includes(edit))
    }
    await expect.poll(lost, { message: 'nothing durable is lost' }).toEqual([])
    const items = history.itemsOf(tab)
    expect(
      items.filter((item) => deleted.has(item)),
      'nothing deleted is back',
    ).toEqual([])
    expect((await ask('GET', id)).value?.items).toEqual(items)
    await history.origin.close()
  })
})
