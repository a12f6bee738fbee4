// Release test: a long history of faults among several processes.
/**
 * `joinery serve --peer-addr`: several servers on one PostgreSQL that store each other's writes, and what happens when
 * one is killed.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createDatabase, type Database, freePorts } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { closedAddress } from '../../../scripts/vitest/closed-port.ts'
import { pace } from '../../../scripts/vitest/pace.ts'
import { joineryHere, type Serving, serve, temporaryDirectory } from './joinery.ts'
import { acknowledgements, audit, begin, checkVersions, connect, settled, type Writer, write } from './live-clients.ts'

const isSoak = process.env.JOINERY_SOAK !== undefined
const KILLS = isSoak ? 30 : 3

let postgres: Database
beforeAll(async () => {
  postgres = await createDatabase()
})
afterAll(() => postgres.remove())

function secretFile(secret = 'a secret of at least thirty-two bytes'): string {
  const file = join(temporaryDirectory(), 'secret')
  writeFileSync(file, `${secret}\n`, { mode: 0o600 })
  return file
}

const database = `postgres://nobody@${closedAddress}/none`

test.each([
  [['--store', database, '--peer-addr', ':0'], 'must be used together'],
  [['--store', 'memory:', '--peer-addr', ':0', '--peer-secret', 'SECRET'], 'requires a shared PostgreSQL'],
  [['--store', database, '--peer-addr', '0.0.0.0:7420', '--peer-secret', 'SECRET'], 'where others reach this server'],
  [['--store', database, '--peer-addr', 'somewhere', '--peer-secret', 'SECRET'], 'Use HOST:PORT'],
  [['--store', database, '--peer-addr', ':0', '--peer-secret-file', '/nowhere/secret'], '/nowhere/secret'],
  [['--store', database, '--peer-addr', ':0', '--peer-secret', 'SHORT'], 'less than 32 bytes'],
])('%j is refused', async (args, message) => {
  const files: Readonly<Record<string, string>> = { SECRET: secretFile(), SHORT: secretFile('thirty-two') }
  const given = args.map((arg) => files[arg] ?? arg)
  const { code, stderr } = await joineryHere(['serve', '--addr', '127.0.0.1:0', ...given])
  expect([code, stderr]).toEqual([expect.any(Number), expect.stringContaining(message)])
  expect(code).not.toBe(0)
  expect(stderr).not.toContain('thirty-two')
})

/** When a change was made, and how long it took until it was stored. */
interface Write {
  readonly atMs: number
  readonly ms: number
}

/** Writes at each server at a moderate pace. */
function measuring(writers: readonly Writer[]): { times: Write[][]; stop(): Promise<unknown> } {
  let isBusy = true
  const times = writers.map((): Write[] => [])
  const work = writers.map(async ({ followed }, i) => {
    while (isBusy) {
      const atMs = performance.now()
      for (const { doc } of followed) if (doc !== undefined) write(doc)
      await Promise.all(followed.map((each) => each.saved()))
      times[i]?.push({ atMs, ms: performance.now() - atMs })
      await pace(10)
    }
  })
  return {
    times,
    stop() {
      isBusy = false
      return Promise.all(work)
    },
  }
}

function p99(times: readonly Write[]): number {
  const sorted = times.map(({ ms }) => ms).toSorted((a, b) => a - b)
  return sorted[Math.floor(sorted.length * 0.99)] ?? 0
}

async function metric({ url }: Serving, name: string): Promise<number> {
  const text = await (await fetch(`${url}/metrics`)).text()
  return [...text.matchAll(new RegExp(`^${name}(?:\\{.*\\})? (\\d+)`, 'gm'))].reduce((sum, [, n]) => sum + Number(n), 0)
}

test(
  `one of three servers is killed under load, ${KILLS} times: nothing acknowledged is lost`,
  async () => {
    const [ports, file] = [await freePorts(6), secretFile()]
    const start = (i: number): Promise<Serving> => {
      const [port, peer] = [ports[i], ports[i + 3]]
      const peers = ['--peer-addr', `127.0.0.1:${peer}`, '--peer-secret', file]
      return serve(['--store', postgres.url, '--addr', `127.0.0.1:${port}`, ...peers])
    }
    const servers = [await start(0), await start(1), await start(2)]
    const writers = [await begin(ports[0]!, 'n0')]
    for (let i = 1; i < 6; i += 1) writers.push(await connect(ports[i % 3]!, `n${i}`))
    for (const server of servers) {
      await expect.poll(() => metric(server, 'joinery_servers_running')).toBe(2)
      await expect.poll(() => metric(server, 'joinery_servers_unreachable')).toBe(0)
    }
    /** Writes at the other servers from 3 s after a kill. */
    const later: Write[] = []
    const load = measuring(writers)
    for (let kill = 0; kill < KILLS; kill += 1) {
      await pace(300 + Math.random() * 700)
      const killed = Math.floor(Math.random() * 3)
      servers[killed]?.signal('SIGKILL')
      await servers[killed]?.exited
      const stored = acknowledgements(writers)
      const other = (killed + 1) % 3
      if (isSoak) {
        await pace(3_000)
        const fromMs = performance.now()
        await pace(3_000)
        const others = load.times.filter((_, i) => i % 3 !== killed)
        later.push(...others.flat().filter(({ atMs }) => atMs >= fromMs))
      }
      await audit(ports[other]!, `auditor-${kill}`, writers, stored)
      servers[killed] = await start(killed)
    }
    await load.stop()
    await settled(writers)
    for (const i of [0, 1, 2]) await checkVersions(ports[i]!)
    let forwards = 0
    for (const server of servers) forwards += await metric(server, 'joinery_forwards_total')
    const slow = isSoak ? `, p99 of the others from 3 s after a kill: ${Math.round(p99(later))} ms` : ''
    console.log(`${KILLS} kills, ${load.times.flat().length} writes${slow}`)
    expect(forwards).toBeGreaterThan(0)
    if (isSoak) expect(p99(later)).toBeLessThan(1_000)
    for (const { close } of writers) close()
    for (const server of servers) expect(await server.stop()).toBe(0)
  },
  isSoak ? 1_200_000 : 180_000,
)
