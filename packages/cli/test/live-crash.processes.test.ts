// Release test: a long history of faults among several processes.
/**
 * The server is killed at random moments while clients write over WebSocket and HTTP. No acknowledged change is lost,
 * all replicas become equal, and the versions have no gaps and no duplicates.
 */
import { createDatabase, type Database, freePort } from '@joinery/test-servers'
import { afterAll, describe, expect, test } from 'vitest'
import { pace } from '../../../scripts/vitest/pace.ts'
import { until } from '../../../scripts/vitest/until.ts'
import { type Serving, serve, temporaryDirectory } from './joinery.ts'
import {
  acknowledgements,
  audit,
  begin,
  checkVersions,
  connect,
  progress,
  settled,
  writing,
  writingPlain,
  written,
} from './live-clients.ts'

const KILLS = process.env.JOINERY_SOAK === undefined ? 2 : 30
const CLIENTS = 4

let postgres: Database | undefined
afterAll(() => postgres?.remove())

const stores: readonly (readonly [string, () => Promise<string>])[] = [
  ['sqlite', async () => `sqlite:${temporaryDirectory()}/a.sqlite`],
  ['leveldb', async () => `leveldb:${temporaryDirectory()}/a`],
  [
    'postgres',
    async () => {
      postgres = await createDatabase()
      return postgres.url
    },
  ],
]

/** Restarts and reconnects take most of a minute on a busy machine. */
const SLOW_MS = process.env.JOINERY_SOAK ? 3_600_000 : 180_000

describe.each(stores)('%s, killed while clients write', (name, storeUrl) => {
  test(
    `${KILLS} times: nothing acknowledged is lost, all end equal`,
    async () => {
      const port = await freePort()
      const args = ['--store', await storeUrl(), '--addr', `127.0.0.1:${port}`]
      let server: Serving = await serve(args)
      const writers = [await begin(port, 'n0')]
      for (let i = 1; i < CLIENTS; i += 1) writers.push(await connect(port, `n${i}`))
      const [before, work, plain] = [written(), writing(writers), writingPlain(port)]
      let acknowledged = 0
      for (let kill = 0; kill < KILLS; kill += 1) {
        await progress(writers)
        await pace(Math.random() * 600)
        server.signal('SIGKILL')
        await server.exited
        const stored = acknowledgements(writers)
        server = await serve(args)
        acknowledged = await audit(port, `auditor-${kill}`, writers, stored)
        await checkVersions(port)
      }
      await Promise.all([work.stop(), plain.stop()])
      await settled(writers)
      await checkVersions(port)
      const value = writers[0]?.followed[0]?.doc?.toJSON() as { http?: number[] }
      expect(value.http?.length ?? 0).toBeGreaterThanOrEqual(plain.added())
      const figures = `${written() - before} changes, ${acknowledged} dots acknowledged before the last kill`
      console.log(`crash ${name}: ${KILLS} kills, ${figures}, ${plain.added()} over HTTP`)
      for (const { close } of writers) close()
      expect(await server.stop()).toBe(0)
    },
    SLOW_MS,
  )
})

describe('two servers on one PostgreSQL', () => {
  test('their clients see the changes of each other, and no acknowledged change is lost when one server is killed', {
    timeout: SLOW_MS,
  }, async () => {
    const database = await createDatabase()
    const ports = [await freePort(), await freePort()] as const
    const argsOf = (port: number): string[] => ['--store', database.url, '--addr', `127.0.0.1:${port}`]
    const servers = [await serve(argsOf(ports[0])), await serve(argsOf(ports[1]))]
    const writers = [await begin(ports[0], 'a0'), await connect(ports[0], 'a1')]
    writers.push(await connect(ports[1], 'b0'), await connect(ports[1], 'b1'))
    const [work, plain] = [writing(writers), writingPlain(ports[1])]
    await progress(writers)
    await until(() => plain.added() >= 10)
    await Promise.all([work.stop(), plain.stop()])
    await settled(writers)
    await checkVersions(ports[0])
    await checkVersions(ports[1])
    const again = writing(writers)
    await progress(writers)
    servers[0]?.signal('SIGKILL')
    await servers[0]?.exited
    const stored = acknowledgements(writers)
    await audit(ports[1], 'auditor', writers, stored)
    await progress(writers.slice(2))
    servers[0] = await serve(argsOf(ports[0]))
    await again.stop()
    await settled(writers)
    await checkVersions(ports[0])
    const value = writers[0]?.followed[0]?.doc?.toJSON() as { http?: number[] }
    expect(value.http?.length).toBe(plain.added())
    expect(plain.added()).toBeGreaterThan(0)
    for (const { close } of writers) close()
    for (const server of servers) expect(await server.stop()).toBe(0)
    await database.remove()
  })
})
