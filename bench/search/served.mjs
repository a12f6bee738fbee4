/** Measures `joinery serve` on a filled store: a restart, memory, and what an open search costs while people type. */
import { spawn } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { WebSocket } from 'ws'
import { MAIN, residentBytes, stopHost } from '../lib/hosts.mjs'
import { idle } from '../lib/idle.mjs'
import { published } from '../lib/published.mjs'
import { liveThreadsCpuMs } from '../server/load/procfs.mjs'

const { defineSchema, text } = await published('joinery')
const { collection, createClient } = await published('joinery/client')

const TYPISTS = 20
const KEY_MS = 200
const KEYS = 25
const schema = defineSchema({ title: text(), body: text() })

async function serve(store) {
  const args = ['serve', '--store', store, '--addr', '127.0.0.1:0', '--log-level', 'error']
  const child = spawn(process.execPath, [MAIN, ...args], { stdio: ['ignore', 'pipe', 'inherit'] })
  let output = ''
  const url = await new Promise((resolve, reject) => {
    child.once('exit', () => reject(new Error('the server did not start')))
    child.stdout.on('data', (chunk) => {
      output += chunk
      const found = /http:\/\/127[\d.]+:\d+/.exec(output)
      if (found) resolve(found[0])
    })
  })
  return { child, url }
}

const issuesOf = (client) => collection(client, 'issue/', { schema, fields: ['title'], searched: ['title', 'body'] })

/** Returns the server's CPU time for a round of typing. */
async function type({ child }, docs) {
  const before = liveThreadsCpuMs(child.pid)
  const typing = docs.map(async (doc, i) => {
    await sleep((i * KEY_MS) / docs.length)
    for (let key = 0; key < KEYS; key += 1) {
      doc.change(({ body }) => body.append(key % 6 === 0 ? ' ' : 'q'))
      await sleep(KEY_MS)
    }
    await doc.saved()
  })
  await Promise.all(typing)
  return liveThreadsCpuMs(child.pid) - before
}

async function timeToFind(client, doc, word) {
  const list = issuesOf(client).find({ search: word })
  await list.loaded
  const began = performance.now()
  doc.change(({ body }) => body.append(` ${word}`))
  await new Promise((resolve) => list.subscribe(() => list.items.length > 0 && resolve()))
  list.close()
  return (performance.now() - began) / 1_000
}

export async function measureServed(store, rounds) {
  const began = performance.now()
  const [server, plain] = [await serve(store), await serve(`${store}-plain`)]
  const clients = []
  const connect = ({ url }) => {
    const options = { url, tenant: 'bench', nodeId: `n${clients.length}`, openSocket: (...to) => new WebSocket(...to) }
    clients.push(createClient(options))
    return clients.at(-1)
  }
  try {
    const [empty, searcher] = [residentBytes(server), connect(server)]
    const list = issuesOf(searcher).find({ search: 'heron' })
    await list.loaded
    if (list.refusal) throw new Error(list.refusal)
    const rows = [
      { metric: 'first result after a restart', value: (performance.now() - began) / 1_000, unit: 's', runs: 1 },
    ]
    const cpuMs = liveThreadsCpuMs(server.child.pid)
    await idle([server.child.pid])
    const combining = (liveThreadsCpuMs(server.child.pid) - cpuMs) / 1_000
    rows.push(
      { metric: 'CPU time to combine the indexes afterwards', value: combining, unit: 's', runs: 1 },
      { metric: 'resident memory added', value: (residentBytes(server) - empty) / 1e6, unit: 'MB', runs: 1 },
    )
    const openAt = (at) => Array.from({ length: TYPISTS }, (_, n) => issuesOf(connect(at)).open(`${n}`))
    const [docs, others] = [openAt(server), openAt(plain)]
    await Promise.all([...docs, ...others].map(({ loaded }) => loaded))
    for (const [n, doc] of others.entries()) doc.change(({ body }) => body.set(`${docs[n].root.body}`))
    async function addedCpuTime(what) {
      // A median would hide the rounds in which postponed edits are indexed.
      const times = []
      for (let round = -2; round < rounds; round += 1) {
        // The server that gets each key first uses about 5 % more CPU time, even without a search. So they take turns.
        const early = round % 2 === 0 ? type(plain, others) : undefined
        times.push(await Promise.all([type(server, docs), early ?? type(plain, others)]))
      }
      const [indexing, without] = [0, 1].map((side) => times.slice(2).reduce((sum, each) => sum + each[side], 0))
      const value = (indexing / without - 1) * 100
      return { metric: `CPU time per key added by ${what}`, value, unit: '%', runs: rounds }
    }
    rows.push({ ...(await addedCpuTime('indexing')), atMost: 10 })
    list.close()
    await issuesOf(searcher).find({ search: 'qqq' }).loaded
    rows.push(await addedCpuTime('indexing and a search that shows every edit'))
    const delays = []
    for (const word of ['cuckoo', 'heron', 'wren']) delays.push(await timeToFind(searcher, docs[0], word))
    return [
      ...rows,
      { metric: 'longest time to find an edit', value: Math.max(...delays), unit: 's', runs: 3, atMost: 2 },
    ]
  } finally {
    await Promise.all(clients.map((client) => client.close()))
    await Promise.all([stopHost(server), stopHost(plain)])
  }
}
