/** Processes of `joinery serve` on one PostgreSQL. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { freePort, startPostgres } from '../../packages/test-servers/dist/index.js'
import { Child, profiling } from '../server/child.mjs'

const SERVE = fileURLToPath(new URL('../../lib/cli/bin/joinery.js', import.meta.url))
const START_MS = 30_000
/** Servers find each other within a heartbeat. */
const FOUND_MS = 20_000

/** Starts one server. Its port stays the same when it is started again. */
async function serve(args) {
  const child = new Child({ script: SERVE, args: ['serve', '--log-level', 'error', ...args] }, profiling())
  const [, url] = await child.output(/listening on (\S+)/, START_MS)
  return { child, url, pid: child.pid }
}

async function unconnected({ url }) {
  const text = await (await fetch(`${url}/metrics`)).text()
  const [, running] = /^joinery_servers_running (\d+)/m.exec(text) ?? []
  const [, unreachable] = /^joinery_servers_unreachable (\d+)/m.exec(text) ?? []
  return { running: Number(running), unreachable: Number(unreachable) }
}

async function connected(servers) {
  for (const until = performance.now() + FOUND_MS; ;) {
    const found = await Promise.all(servers.map(unconnected))
    if (found.every(({ running, unreachable }) => running === servers.length - 1 && unreachable === 0)) return
    if (performance.now() > until) throw new Error('the servers do not find each other')
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
}

/** Runs a task with so many servers. They are connected with each other, unless they are to work alone. */
export async function withServers(count, task, { areConnected = true, args = [] } = {}) {
  const postgres = await startPostgres({ settings: { fsync: 'on' } })
  const folder = mkdtempSync(join(tmpdir(), 'joinery-bench-'))
  const secret = join(folder, 'secret')
  writeFileSync(secret, randomBytes(32).toString('hex'), { mode: 0o600 })
  const servers = []
  const start = async (port) => {
    const peers = areConnected ? ['--peer-addr', `127.0.0.1:${await freePort()}`, '--peer-secret', secret] : []
    return serve(['--store', postgres.url, '--addr', `127.0.0.1:${port}`, ...peers, ...args])
  }
  try {
    for (let i = 0; i < count; i += 1) servers.push(await start(await freePort()))
    if (areConnected) await connected(servers)
    const restart = async (i) => {
      const { port } = new URL(servers[i].url)
      await servers[i].child.stop()
      servers[i] = await start(port)
    }
    return await task(servers, { restart })
  } finally {
    for (const { child } of servers) await child.stop()
    await postgres.remove()
    rmSync(folder, { recursive: true, force: true })
  }
}
