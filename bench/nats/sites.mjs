/** Two sites with an agent each, as processes of their own, and what it takes to write and to watch there. */
import { spawn } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { Kvm } from '@nats-io/kv'
import { connect } from '@nats-io/transport-node'
import { entriesOf, openBucket, siteStatus } from '../../packages/nats-kv/dist/index.js'
import { startNatsSites } from '../../packages/test-servers/dist/index.js'

const MAIN = fileURLToPath(new URL('../../lib/cli/bin/joinery.js', import.meta.url))
const BUCKET = 'config'

/** Starts a hub and two sites, runs something with them, and stops all whatever comes of it. */
export async function withSites(run, args = []) {
  const servers = await startNatsSites({ leaves: ['a', 'b'] })
  const sites = []
  try {
    for (const server of servers.leaves) sites.push(await openSite(server, args))
    await Promise.all(sites.map((site, i) => warmUp(site, sites[1 - i])))
    return await run({ hub: servers.hub, sites })
  } finally {
    for (const site of sites) {
      site.agent?.kill('SIGKILL')
      await site.connection.close()
    }
    await servers.remove()
  }
}

/** Like `withSites`, but without agents: the bucket of the second site is a mirror of the first one's. */
export async function withMirror(history, run) {
  const servers = await startNatsSites({ leaves: ['a', 'b'] })
  const sites = []
  try {
    for (const server of servers.leaves) sites.push({ server, connection: await connect({ servers: server.url }) })
    const [a, b] = sites
    a.bucket = await new Kvm(a.connection).create(BUCKET, { history })
    b.bucket = await new Kvm(b.connection).create(BUCKET, { history, mirror: { name: BUCKET, domain: 'a' } })
    await warmUp(a, b)
    return await run({ sites })
  } finally {
    for (const { connection } of sites) await connection.close()
    await servers.remove()
  }
}

/** Writes for a while until all of it is at the other site, which fetches from then on; and code is compiled. */
async function warmUp(site, other) {
  const prefix = `warm.${site.server.name}`
  await putAll(site, 2_000, 20, (i) => [`${prefix}.${i % 100}`, `${i}`])
  await site.bucket.put(`${prefix}.last`, '')
  while ((await other.bucket.get(`${prefix}.last`)) === null) await delay(20)
}

async function openSite(server, args) {
  const site = { server, agent: undefined, connection: await connect({ servers: server.url }) }
  await startAgent(site, args)
  site.bucket = await openBucket(site.connection, BUCKET)
  return site
}

export async function startAgent(site, args = []) {
  const own = [
    '--nats-url',
    site.server.url,
    '--node-id',
    `site-${site.server.name}`,
    '--log-format',
    'json',
    '--peer-domains',
    'a,b',
  ]
  const profile = process.env.JOINERY_BENCH_PROFILE
  const flags = profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${profile}`]
  const agent = spawn(process.execPath, [...flags, MAIN, 'nats-kv', 'sync', ...own, ...args], {
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  site.agent = agent
  await new Promise((resolve, reject) => {
    agent.once('exit', (code) => reject(new Error(`the agent of ${site.server.name} ended with ${code}`)))
    agent.stderr.on('data', (chunk) => {
      if (`${chunk}`.includes('the agent is ready')) resolve()
    })
  })
}

export async function stopAgent(site) {
  const gone = new Promise((resolve) => site.agent.once('exit', resolve))
  site.agent.kill('SIGTERM')
  await gone
  site.agent = undefined
}

/** Calls back for each entry that is written from now on. */
export async function watch({ bucket }, onEntry) {
  const watching = await bucket.watch({ include: 'updates' })
  void (async () => {
    for await (const entry of watching) onEntry(entry)
  })()
  return () => watching.stop()
}

/** Puts side by side, so many at a time. */
export async function putAll({ bucket }, count, atOnce, entryOf) {
  let next = 0
  const worker = async () => {
    while (next < count) {
      const [key, value] = entryOf(next++)
      await bucket.put(key, value)
    }
  }
  await Promise.all(Array.from({ length: atOnce }, worker))
}

export function status({ connection }) {
  return siteStatus(connection, BUCKET)
}

export async function countOf({ bucket }) {
  let count = 0
  for await (const _ of entriesOf(bucket)) count += 1
  return count
}

/** The CPU time of a site's agent in all its threads; 0 for a site without one. */
export async function cpuMs({ agent }) {
  if (agent === undefined) return 0
  const fields = (await readFile(`/proc/${agent.pid}/stat`, 'utf8')).split(') ')[1].split(' ')
  // User and system time, in hundredths of a second.
  return 10 * (Number(fields[11]) + Number(fields[12]))
}

export async function residentBytes({ agent }) {
  const text = await readFile(`/proc/${agent.pid}/status`, 'utf8')
  return Number(/VmRSS:\s+(\d+) kB/.exec(text)[1]) * 1024
}
