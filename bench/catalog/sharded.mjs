/** Six processes of `joinery catalog serve` with two copies, beside one that stores everything. */
import { cpSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { Agent, request } from 'node:http'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { collectedBytes, residentBytes, startHost, stopHost } from '../lib/hosts.mjs'
import { idle } from '../lib/idle.mjs'
import { queries } from './queries.mjs'
import { newDirectory, percentiles, secret } from './stage.mjs'

const NODES = 6
const WRITERS = 8
const SETTLE_MS_MAX = 900_000
const SHARE_MAX = 0.45
const SLOWDOWN_MAX = 3

const agent = new Agent({ keepAlive: true })

/** `fetch` would add more to each request than a query takes. */
function ask({ url }, method, path, body) {
  return new Promise((resolve, reject) => {
    const headers = body === undefined ? {} : { 'content-type': 'application/json' }
    const sent = request(url + path, { method, agent, headers }, (response) => {
      const chunks = []
      response.on('data', (chunk) => chunks.push(chunk)).on('error', reject)
      response.on('end', () => resolve({ status: response.statusCode, text: Buffer.concat(chunks).toString() }))
    })
    sent.on('error', reject).end(body && JSON.stringify(body))
  })
}

async function read(node, path) {
  const { status, text } = await ask(node, 'GET', path)
  if (status !== 200) throw new Error(`GET ${path}: ${text}`)
  return JSON.parse(text)
}

async function until(holds, what) {
  for (const endMs = Date.now() + SETTLE_MS_MAX; !(await holds()); await delay(500)) {
    if (Date.now() > endMs) throw new Error(`gave up waiting until ${what}`)
  }
}

class Stage {
  running = new Set()
  directory = newDirectory()

  constructor() {
    writeFileSync(this.path('secret'), secret, { mode: 0o600 })
  }

  path(name) {
    return join(this.directory.path, name)
  }

  async start(name, peer) {
    const node = await startHost(name, [
      ...['catalog', 'serve', '--node-id', name, '--data', this.path(name), '--secret', this.path('secret')],
      ...['--cluster', 'bench'],
      ...(peer === undefined ? [] : ['--peers', peer.address]),
    ])
    this.running.add(node)
    return node
  }

  async stop(node, signal = 'SIGTERM') {
    this.running.delete(node)
    await stopHost(node, signal)
  }

  diskBytes({ name }) {
    const files = readdirSync(this.path(name), { recursive: true })
    return files.reduce((sum, file) => sum + statSync(join(this.path(name), file)).size, 0)
  }

  async end() {
    for (const node of this.running) await this.stop(node, 'SIGKILL')
    agent.destroy()
    this.directory.remove()
  }
}

function settled(nodes) {
  return until(async () => {
    const all = await Promise.all(nodes.map(async (node) => (await read(node, '/catalog/placement')).placement))
    const isIdle = ({ handOver, receiving, isErasing }) => handOver.remaining + receiving === 0 && !isErasing
    return all.every((one) => one?.nodes.length === NODES && one.version === all[0].version && isIdle(one))
  }, 'the shards have moved')
}

const allIdle = (nodes) => idle(nodes.map(({ child }) => child.pid))

/** The first node begins with all entries. The rule is set before the others join, so each receives only its share. */
async function spread(stage) {
  const first = await stage.start('node1')
  await ask(first, 'POST', '/catalog/placement', { kind: 'place', rule: { copies: 1, nodes: ['node1'] } })
  const nodes = [first]
  for (let i = 2; i <= NODES; i += 1) nodes.push(await stage.start(`node${i}`, first))
  await settled(nodes)
  await ask(first, 'POST', '/catalog/placement', { kind: 'place', rule: { copies: 2 } })
  await settled(nodes)
  await allIdle(nodes)
  return nodes
}

function pathOf(query, i) {
  const parameters = Object.entries(query.request(i)).filter(([, value]) => value !== undefined)
  return `/catalog/query?${new URLSearchParams(parameters)}`
}

/** Both sides run each query in turn, and must return the same page. */
async function compareQueries(single, sharded, runs) {
  const rows = []
  for (const [name, query] of Object.entries(queries).filter(([, { aimMs }]) => aimMs !== undefined)) {
    const times = [[], []]
    for (let i = 0; i < 2 * runs; i += 1) {
      const pages = []
      for (const [side, node] of [single, sharded].entries()) {
        const fromMs = performance.now()
        pages.push((await ask(node, 'GET', pathOf(query, i))).text)
        if (i >= runs) times[side].push(performance.now() - fromMs)
      }
      if (!isDeepStrictEqual(...pages.map((page) => JSON.parse(page))))
        throw new Error(`the pages differ: ${pathOf(query, i)}`)
    }
    const [one, many] = times.map((each) => percentiles(each).p50)
    const metric = `${name}, ${many.toFixed(2)} ms against ${one.toFixed(2)}`
    rows.push({ metric, value: many / one, unit: '× one node', runs, atMost: SLOWDOWN_MAX })
  }
  return rows
}

async function shares(stage, { empty, single, nodes }, when) {
  const measures = {
    disk: (node) => stage.diskBytes(node),
    'resident memory': residentBytes,
    'resident memory without garbage': collectedBytes,
  }
  const rows = []
  for (const [name, bytesOf] of Object.entries(measures)) {
    const [base, whole, ...own] = await Promise.all([empty, single, ...nodes].map(bytesOf))
    const [most, all] = [Math.max(...own) - base, whole - base]
    const metric = `the fullest node ${when}: ${name}, ${Math.round(most / 1e6)} MB against ${Math.round(all / 1e6)}`
    rows.push({ metric, value: most / all, unit: '× one node', runs: 1, atMost: SHARE_MAX })
  }
  return rows
}

/**
 * Replicating nodes compare one document after the other with a peer, and so have read them all after an hour. Asking
 * for the last writes of entries has the same effect at once.
 */
async function loadDocuments(nodes) {
  for (const node of nodes) {
    for (const sort of ['id', '-id', 'size']) await read(node, `/catalog/query?changed=1&limit=1000&sort=${sort}`)
  }
  await allIdle(nodes)
}

/** Kills a node under writes, replaces it with an empty one, and counts the acknowledged writes that are missing. */
async function replace(stage, nodes, count) {
  const [first, , victim] = nodes
  const others = nodes.filter((node) => node !== victim)
  const [acknowledged, state] = [[], { next: 0, failed: 0, isDone: false }]
  const write = async () => {
    while (!state.isDone) {
      const i = state.next++
      const { status } = await ask(others[i % others.length], 'POST', `/images/add/late-${i}?ack=replicated`, {
        size: i,
      })
      if (status < 300) acknowledged.push(`late-${i}`)
      else state.failed += 1
      await delay(20)
    }
  }
  const writers = Promise.all(Array.from({ length: WRITERS }, write))
  try {
    await until(() => acknowledged.length > 500, 'writes succeed')
    await stage.stop(victim, 'SIGKILL')
    rmSync(stage.path(victim.name), { recursive: true })
    others.push(await stage.start(victim.name, first))
    await settled(others)
    const settledAt = acknowledged.length
    await until(() => acknowledged.length > settledAt + 500, 'writes succeed again')
  } finally {
    state.isDone = true
    await writers
  }
  // The new node must now answer alone for the shards that it shares with this one.
  await stage.stop(first, 'SIGKILL')
  const found = new Set()
  for (let cursor = ''; cursor !== undefined;) {
    const page = await read(others.at(-1), `/catalog/query?type=images&limit=1000${cursor && `&cursor=${cursor}`}`)
    for (const { id } of page.items) found.add(id)
    cursor = page.cursor
  }
  const { entries, incomplete } = await read(others.at(-1), '/catalog/status')
  if (incomplete !== undefined) throw new Error('shards are missing')
  const lost = count - entries.snapshots + acknowledged.filter((id) => !found.has(id)).length
  return [
    {
      metric: 'lost when a node is killed and replaced',
      value: lost,
      unit: 'entries',
      runs: acknowledged.length,
      atMost: 0,
    },
    { metric: 'writes that failed meanwhile', value: state.failed, unit: 'requests', runs: state.next },
  ]
}

/** @param sample a LevelDB directory with `count` entries. */
export async function measureSharded(sample, count, runs) {
  const stage = new Stage()
  try {
    for (const name of ['single', 'node1']) cpSync(sample, stage.path(name), { recursive: true })
    const before = await spread(stage)
    // All nodes are measured after a start, when they have read their indexes and no documents.
    for (const node of before) await stage.stop(node)
    const nodes = [await stage.start('node1')]
    for (const { name } of before.slice(1)) nodes.push(await stage.start(name, nodes[0]))
    const [single, empty] = [await stage.start('single'), await stage.start('empty')]
    await settled(nodes)
    for (const node of [single, empty, ...nodes]) await read(node, '/catalog/query')
    await allIdle([single, ...nodes])
    const stored = await shares(stage, { empty, single, nodes }, 'after a start')
    const times = await compareQueries(single, nodes[0], runs)
    await loadDocuments([single, ...nodes])
    const [, ...loaded] = await shares(stage, { empty, single, nodes }, 'with its documents loaded')
    return [...stored, ...loaded, ...times, ...(await replace(stage, nodes, count))]
  } finally {
    await stage.end()
  }
}
