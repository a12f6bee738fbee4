/**
 * Devices whose clock is wrong, and that were never connected: what they write counts from the time at which it was
 * written.
 */
import { defineSchema, lww } from '@joinery/core'
import { systemHost } from '@joinery/http-client/common'
import { memoryMedium, memoryStore } from '@joinery/storage/memory'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { patienceMs } from '../../../../scripts/vitest/patience.ts'
import type { Client, LiveDoc } from '../../src/index.ts'
import { type CuttableLine, startProxy } from '../support/proxy.ts'
import { type ServerProcess, startServer } from '../support/server-process.ts'
import { newOrigin } from './origin.ts'
import { open, until } from './support.ts'

const schema = defineSchema({ before: lww<string>(), after: lww<string>(), last: lww<number>() })
type Doc = LiveDoc<typeof schema.fields>

const HOUR_MS = 3_600_000
const YEAR_MS = 365 * 24 * HOUR_MS

let server: ServerProcess
let line: CuttableLine
let name = 0

beforeAll(async () => {
  server = await startServer()
  line = await startProxy(server.port)
})
afterAll(async () => {
  await line.close()
  await server.stop()
})

const wrongBy = (ms: number) => ({ ...systemHost, nowMs: () => Date.now() + ms })

async function ready(client: Client, id: string): Promise<Doc> {
  const doc = client.open(id, schema) as Doc
  await doc.ready
  return doc
}

/** Times are compared in milliseconds. */
function tick(): Promise<void> {
  const laterMs = Date.now() + 5
  return until(() => Date.now() >= laterMs)
}

/** What the device writes before somebody else does, and after it. */
async function writeAround(id: string, wrong: Doc, more: readonly Doc[] = [wrong]): Promise<void> {
  wrong.change(({ before }) => before.set('device'))
  await tick()
  // A corrected clock lags by the latency of the server's `welcome`, so the write that must lose is backdated.
  let behindMs = patienceMs
  const host = { ...systemHost, nowMs: () => Date.now() - behindMs }
  const other = open(server.url, 'other', { host, limits: { clockToleranceMs: HOUR_MS } })
  const there = await ready(other, id)
  there.change(({ after }) => after.set('other'))
  behindMs = 0
  there.change(({ before }) => before.set('other'))
  await there.saved()
  await other.close()
  for (const [i, doc] of more.entries()) {
    doc.change(({ after, last }) => {
      after.set('device')
      last.set(i)
    })
    await doc.durable()
    await tick()
  }
}

async function expectRight(id: string, last = 0): Promise<void> {
  const witness = open(server.url, 'witness')
  const doc = await ready(witness, id)
  await until(() => doc.status.connection === 'live', 'live')
  expect(doc.toJSON()).toEqual({ before: 'other', after: 'device', last })
  await witness.close()
}

describe.each([
  ['an hour behind', -HOUR_MS],
  ['years ahead', 2 * YEAR_MS],
  ['right', 0],
])('a clock that is %s', (_, ms) => {
  const host = wrongBy(ms)

  it('of a client that is open when it connects', async () => {
    const id = `open-${name++}`
    line.cut()
    const client = open(line.url, `device-${name}`, { host })
    const doc = await ready(client, id)
    await writeAround(id, doc)
    line.restore()
    await doc.saved()
    await expectRight(id)
    await client.close()
  })

  it('of a client that has undone a write', async () => {
    const id = `undone-${name++}`
    line.cut()
    const client = open(line.url, `device-${name}`, { host })
    const doc = await ready(client, id)
    const { undo } = doc
    await writeAround(id, doc)
    doc.change(({ last }) => last.set(9))
    undo.undo()
    line.restore()
    await doc.saved()
    await expectRight(id)
    await client.close()
  })

  it('of a client that was restarted, also for what is opened later', async () => {
    const [first, second] = [`restarted-${name++}`, `restarted-${name++}`]
    const medium = memoryMedium()
    const start = (url: string): Client => open(url, `device-${first}`, { host, storage: memoryStore({ medium }) })
    line.cut()
    for (const id of [first, second]) {
      const offline = start(line.url)
      await writeAround(id, await ready(offline, id))
      await offline.close()
    }
    line.restore()
    for (const id of [first, second]) {
      const online = start(line.url)
      const doc = await ready(online, id)
      await doc.saved()
      await expectRight(id)
      // What comes later has the right time as well.
      doc.change(({ last }) => last.set(7))
      await doc.saved()
      await expectRight(id, 7)
      await online.close()
    }
  })

  it('of several tabs, whose edits keep their order', async () => {
    const id = `tabs-${name++}`
    const origin = newOrigin(line.url)
    line.cut()
    const tabs = [1, 2, 3].map(() => origin.openTab({ host }))
    const docs: Doc[] = []
    for (const tab of tabs) docs.push(await ready(tab, id))
    await writeAround(id, docs[0] as Doc, docs)
    line.restore()
    for (const tab of tabs) tab.connectNow()
    await Promise.all(docs.map((doc) => doc.saved()))
    await expectRight(id, 2)
    await origin.close()
  })
})
