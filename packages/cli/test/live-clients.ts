/** Clients that make random changes over WebSocket while their server may be killed, and checks of the result. */
import { randomBytes } from 'node:crypto'
import { allTypes, type Doc, defineSchema, orMap, orSet, pnCounter, text } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { nodeScheduler } from '@joinery/server'
import { ClientSession, type FollowedDocument } from '@joinery/sync'
import { connectWebSocket, type WebSocketLike } from '@joinery/transport/websocket'
import { expect } from 'vitest'
import { WebSocket } from 'ws'
import { pace } from '../../../scripts/vitest/pace.ts'
import { until } from '../../../scripts/vitest/until.ts'

export const DOCUMENTS: readonly string[] = ['one', 'two']

const schema = defineSchema({ map: orMap(), tags: orSet<string>(), votes: pnCounter(), body: text() })

export interface Writer {
  readonly session: ClientSession
  readonly followed: FollowedDocument[]
  readonly close: () => void
}

export async function connect(port: number, node: string): Promise<Writer> {
  const scheduler = nodeScheduler(Date.now)
  const session = new ClientSession({
    tenant: 'acme',
    node,
    agent: 'crash-test',
    scheduler,
    random: Math.random,
    retry: { minMs: 10, maxMs: 100 },
  })
  const connection = connectWebSocket({
    url: `ws://127.0.0.1:${port}/v1/sync`,
    session,
    scheduler,
    open: (url) => new WebSocket(url) as unknown as WebSocketLike,
  })
  const followed = DOCUMENTS.map((id) =>
    session.follow({ id, type: 'doc', actor: newActor(node), schema, types: allTypes, newIncarnation }),
  )
  await Promise.all(followed.map((each) => each.opened()))
  return { session, followed: followed as unknown as FollowedDocument[], close: () => connection.close() }
}

function newIncarnation(): string {
  return randomBytes(16).toString('base64url')
}

let writes = 0

/** The number of changes, including those without effect. */
export function written(): number {
  return writes
}

/** Makes one random change. */
export function write(doc: Doc): void {
  writes += 1
  const { map, tags, votes, body } = doc.root as unknown as {
    map: { setLww(key: string, value: number): void }
    tags: { add(elem: string): void; remove(elem: string): void }
    votes: { increment(by: number): void }
    body: { length: number; insert(at: number, text: string): void; delete(at: number, count: number): void }
  }
  doc.change(() => {
    const kind = Math.floor(Math.random() * 5)
    if (kind === 0) map.setLww(`k${writes % 50}`, writes)
    else if (kind === 1) tags.add(`t${writes % 30}`)
    else if (kind === 2) tags.remove(`t${(writes * 7) % 30}`)
    else if (kind === 3) votes.increment(1)
    else if (body.length > 200) body.delete(10, 50)
    else body.insert(Math.floor(Math.random() * (body.length + 1)), `w${writes} `)
  })
}

/** Creates the documents first, since concurrent creations would be rejected. */
export async function begin(port: number, node: string): Promise<Writer> {
  const writer = await connect(port, node)
  for (const { doc } of writer.followed) doc?.change(() => doc.field('votes', pnCounter()).increment(1))
  await Promise.all(writer.followed.map((each) => each.saved()))
  return writer
}

/** The number of latest changes that compaction keeps. */
const KEPT = 900

/** The latest versions in the log of a document, and the expected ones: each once, up to the current version. */
export async function versions(port: number, id: string): Promise<{ found: number[]; expected: number[] }> {
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'auditor' }
  const url = `http://127.0.0.1:${port}/v1/docs/${id}`
  const { version } = (await (await fetch(url, { headers })).json()) as { version: number }
  const since = Math.max(0, version - KEPT)
  const answer = await fetch(`${url}/ops?since=${since}&limit=1000`, { headers })
  const { ops } = (await answer.json()) as { ops?: { version: number }[] }
  // Many changes arrived since the version was read, and the log was compacted: try again.
  if (ops === undefined) return versions(port, id)
  const expected = Array.from({ length: version - since }, (_, i) => since + 1 + i)
  // Ignores changes that arrive in the meantime.
  return { found: ops.map((op) => op.version).slice(0, expected.length), expected }
}

/** The number of changes that the server has acknowledged, by writer and document. */
export function acknowledgements(writers: readonly Writer[]): number[][] {
  return writers.map(({ followed }) => followed.map(({ stored }) => stored))
}

/** Waits until the server has acknowledged further changes of every writer. */
export async function progress(writers: readonly Writer[]): Promise<void> {
  const before = acknowledgements(writers).flat()
  await until(
    () =>
      acknowledgements(writers)
        .flat()
        .every((count, i) => count > before[i]!),
    'acknowledgements',
  )
}

/** Checks that the server has all acknowledged changes of each writer. Returns their number. */
export async function audit(
  port: number,
  name: string,
  writers: readonly Writer[],
  stored: readonly number[][],
): Promise<number> {
  const auditor = await connect(port, name)
  let sum = 0
  for (const [w, { followed }] of writers.entries()) {
    for (const [i, { doc }] of followed.entries()) {
      const acknowledged = stored[w]?.[i] as number
      // What another server has stored arrives a moment later.
      await expect
        .poll(() => auditor.followed[i]?.doc?.known((doc as Doc).actor.id) ?? 0)
        .toBeGreaterThanOrEqual(acknowledged)
      sum += acknowledged
    }
  }
  auditor.close()
  return sum
}

/** Checks for gaps and duplicates in the part of each log that compaction keeps. */
export async function checkVersions(port: number): Promise<void> {
  for (const id of DOCUMENTS) {
    const { found, expected } = await versions(port, id)
    expect(found).toEqual(expected)
  }
}

export async function settled(writers: readonly Writer[]): Promise<void> {
  await Promise.all(writers.flatMap(({ followed }) => followed.map((each) => each.saved())))
  for (const [i, id] of DOCUMENTS.entries()) {
    const hashes = () => new Set(writers.map(({ followed }) => followed[i]?.doc?.versionHash()))
    await until(() => hashes().size === 1, `equal replicas of ${id}`)
  }
}

/** Writes continuously until it is stopped. */
export function writing(writers: readonly Writer[]): { stop(): Promise<void> } {
  let busy = true
  const work = (async () => {
    while (busy) {
      for (const { followed } of writers) for (const { doc } of followed) write(doc as Doc)
      await pace(3)
    }
  })()
  return {
    stop() {
      busy = false
      return work
    },
  }
}

/** Adds numbers to a set over HTTP. `added` is the number of acknowledged ones. */
export function writingPlain(port: number): { added(): number; stop(): Promise<void> } {
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'curl', 'Content-Type': 'application/json' }
  let [busy, added] = [true, 0]
  const work = (async () => {
    while (busy) {
      const body = JSON.stringify({ type: 'doc', ops: [{ path: ['http'], of: 'gset', type: 'add', elem: added + 1 }] })
      const url = `http://127.0.0.1:${port}/v1/docs/one/ops?snapshot=false`
      const answer = await fetch(url, { method: 'POST', headers, body }).catch(() => undefined)
      if (answer?.status === 200) added += 1
      else await pace(20)
    }
  })()
  return {
    added: () => added,
    stop() {
      busy = false
      return work
    },
  }
}
