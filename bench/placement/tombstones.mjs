/** Two real nodes on SQLite create and delete documents, and then remove the tombstones. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { lww } from '@joinery/core'
import { clusterKeys, nodeScheduler, startNode, tombstonesOf } from '@joinery/node'
import { openStore, parseStoreUrl } from '@joinery/storage/url'
import { memoryNetwork } from '../../packages/transport/test/support/memory-network.ts'
import { memory } from './stage.mjs'

const WRITERS = 256
const WAIT_S_MAX = 3_600
const scheduler = nodeScheduler(() => performance.now())

async function startPair(root, options) {
  const network = memoryNetwork({ scheduler })
  const start = async (node) => {
    const store = await openStore(parseStoreUrl(`sqlite:${join(root, node)}`))
    const transports = [network.transport({ node, region: 'r' })]
    const { digestKey } = clusterKeys('bench')
    const host = { wallMs: Date.now, scheduler, randomBytes }
    return { store, node: await startNode({ node, region: 'r', store, transports, digestKey, ...host, ...options }) }
  }
  const pair = [await start('a'), await start('b')]
  const nodes = pair.map(({ node }) => node)
  nodes[1].join(nodes[0].status().address)
  const stop = async () => {
    for (const { node, store } of pair.splice(0)) await node.stop().then(() => store.close())
    nodes.length = 0
  }
  return { nodes, stop }
}

async function untilTombstones(nodes, count) {
  const isDone = (node) => tombstonesOf(node).status().tombstones === count
  for (let seconds = 0; !nodes.every(isDone); seconds += 1) {
    if (seconds === WAIT_S_MAX) throw new Error(`the nodes did not reach ${count} tombstones`)
    await pause(1_000)
  }
}

async function churn(node, prefix, count) {
  let next = 0
  const write = async () => {
    while (next < count) {
      const name = `${prefix}/${next++}`
      await node.edit(name, (doc) => doc.field('state', lww()).set('open'))
      await node.delete(name)
    }
  }
  await Promise.all(Array.from({ length: WRITERS }, write))
}

async function seconds(action) {
  const fromMs = performance.now()
  const result = await action()
  return [(performance.now() - fromMs) / 1000, result]
}

/** Returns rows as `[subject, metric, value, unit]`. Memory and disk are per node. */
export async function tombstones(count) {
  const root = mkdtempSync(join(tmpdir(), 'bench-'))
  const empty = memory()
  const usage = (subject) => [
    [subject, 'memory', (memory() - empty) / 2e6, 'MB'],
    [subject, 'disk', readdirSync(root).reduce((sum, file) => sum + statSync(join(root, file)).size, 0) / 2e6, 'MB'],
  ]
  let pair = await startPair(root, {})
  const restart = async (options) => {
    await pair.stop()
    const [startS, started] = await seconds(() => startPair(root, options))
    pair = started
    return startS / 2
  }
  try {
    await churn(pair.nodes[0], 'order', count)
    await untilTombstones(pair.nodes, count)
    const rows = usage('kept')
    rows.push(['kept', 'start', await restart({ keepDeletedMs: 0 }), 's'])
    const [removalS] = await seconds(() => untilTombstones(pair.nodes, 0))
    rows.push(['removed', 'removal', removalS, 's'], ...usage('removed'))
    rows.push(['removed', 'start', await restart({}), 's'])
    return rows
  } finally {
    await pair.stop()
    rmSync(root, { recursive: true })
  }
}
