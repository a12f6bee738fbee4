/** The suite `encrypted`: encrypted documents beside plain ones, with a server in another process. */
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { weighPage } from '../../scripts/size/bundlers.mjs'
import { encryptedPages } from '../../scripts/size/pages.mjs'
import { published } from '../lib/published.mjs'
import { runRows } from '../lib/rows.mjs'
import { median } from '../lib/statistics.mjs'

const { defineSchema, lww, text } = await published('joinery')
const { createClient } = await published('joinery/client')
const { documentEncryption, openEncryption } = await published('joinery/client/encrypted')
const { openSocket } = await published('joinery/client/node')

const root = fileURLToPath(new URL('../../', import.meta.url))
const schema = defineSchema({ body: text() })
const KINDS = ['plain', 'encrypted']
/** Long enough for each key to get an envelope of its own. */
const KEY_MS = 60

/** Starts a server, and passes `measure` a function that connects a person. */
async function withServer(measure) {
  const args = [`${root}lib/cli/bin/joinery.js`, 'serve', '--addr', '127.0.0.1:0', '--store', 'memory']
  const server = spawn(process.execPath, args)
  const url = await new Promise((resolve, reject) => {
    const look = (chunk) => `${chunk}`.replace(/listening on (http:\S+)/, (_, found) => resolve(found))
    for (const stream of [server.stdout, server.stderr]) stream.on('data', look)
    server.on('exit', () => reject(new Error('the server has exited')))
  })
  const clients = []
  async function connect(name, sent = [], received = []) {
    const counting = (address) => {
      const socket = openSocket(address)
      socket.addEventListener('message', ({ data }) => received.push(data.byteLength))
      const send = socket.send.bind(socket)
      return Object.assign(socket, { send: (frame) => sent.push(frame.length) && send(frame) })
    }
    const client = createClient({ url, tenant: 'bench', nodeId: randomBytes(12).toString('hex'), openSocket: counting })
    clients.push(client)
    const identity = { person: `user:${name}`, deviceKey: randomBytes(32), acceptFrom: () => true }
    await openEncryption(client, { documents: 'encrypted', ...identity }).loaded
    return client
  }
  try {
    return await measure(connect)
  } finally {
    await Promise.all(clients.map((client) => client.close()))
    server.kill()
  }
}

async function load(client, id, fields = schema) {
  const doc = client.open(id, fields)
  await doc.loaded
  return doc
}

async function timed(task) {
  const beganMs = performance.now()
  await task()
  return performance.now() - beganMs
}

async function typing(connect, keys) {
  const sent = []
  const [ann, ben] = [await connect('ann', sent), await connect('ben')]
  const rows = []
  for (const subject of KINDS) {
    const doc = await load(ann, subject)
    if (subject === 'encrypted') await documentEncryption(doc).share('user:ben')
    const copy = await load(ben, subject)
    sent.length = 0
    const began = process.cpuUsage()
    for (let i = 0; i < keys; i += 1) {
      doc.change(({ body }) => body.insert(i, 'a'))
      await pause(KEY_MS)
    }
    while (copy.root.body.length < keys) await pause(KEY_MS)
    const { user, system } = process.cpuUsage(began)
    rows.push(
      { subject, metric: 'median frame', value: median(sent), unit: 'B', runs: keys, atMost: 400 },
      { subject, metric: 'sent per key', value: sent.reduce((a, b) => a + b) / keys, unit: 'B', runs: keys },
      { subject, metric: 'CPU per key', value: (user + system) / 1_000 / keys, unit: 'ms', runs: keys },
    )
  }
  return rows
}

async function opening(connect, runs) {
  const ann = await connect('ann')
  const content = randomBytes(750_000).toString('base64')
  const times = { plain: [], encrypted: [] }
  for (const id of KINDS) {
    const doc = await load(ann, id)
    doc.change(({ body }) => body.insert(0, content))
    await doc.saved()
    await doc.close()
  }
  const open = async (id) => {
    const doc = await load(ann, id)
    if (doc.toJSON().body !== content) throw new Error(`${id} has other content`)
    await doc.close()
  }
  for (let i = 0; i < runs; i += 1) for (const id of KINDS) times[id].push(await timed(() => open(id)))
  const rows = KINDS.map((subject) => ({ subject, metric: '1 MB', value: median(times[subject]), unit: 'ms', runs }))
  return [...rows, { metric: 'ratio', value: rows[1].value / rows[0].value, unit: 'x', runs, atMost: 2 }]
}

async function removal(connect, runs) {
  const doc = await load(await connect('ann'), 'encrypted')
  doc.change(({ body }) => body.insert(0, 'a'.repeat(10_000)))
  const members = documentEncryption(doc)
  for (let i = 1; i < 50; i += 1) {
    await connect(i)
    await members.share(`user:${i}`)
  }
  const times = []
  for (let i = 1; i <= runs; i += 1) {
    times.push(await timed(() => members.remove(`user:${i}`)))
    await members.share(`user:${i}`)
  }
  return [{ metric: '1 of 50', value: median(times), unit: 'ms', runs, atMost: 2_000 }]
}

/** Saves a value of 40 kB 100 times on one device, and counts the bytes that opening the document then receives. */
async function saving(connect) {
  const received = []
  const [ann, rows] = [await connect('ann', [], received), []]
  const sketch = defineSchema({ drawing: lww() })
  for (const subject of KINDS) {
    const doc = await load(ann, subject, sketch)
    for (let i = 0; i < 100; i += 1) {
      doc.change(({ drawing }) => drawing.set(randomBytes(30_000).toString('base64')))
      await doc.saved()
    }
    await doc.close()
    received.length = 0
    await load(ann, subject, sketch)
    const value = received.reduce((a, b) => a + b) / 1_000
    rows.push({ subject, metric: 'download', value, unit: 'kB', runs: 1, atMost: 400 })
  }
  return rows
}

async function weight() {
  const rows = []
  for (const [subject, sources] of Object.entries(encryptedPages)) {
    const plain = await weighPage(sources.plain, 'esbuild', root)
    const encrypted = await weighPage(sources.encrypted, 'esbuild', root)
    const added = (files) => ({ subject, value: (encrypted[files] - plain[files]) / 1_000, unit: 'kB', runs: 1 })
    rows.push({ ...added('first'), metric: 'added at first', atMost: 70 }, { ...added('all'), metric: 'added in all' })
  }
  return rows
}

const cases = [
  { name: 'typing', run: (quick) => withServer((connect) => typing(connect, quick ? 100 : 500)) },
  { name: 'opening', run: (quick) => withServer((connect) => opening(connect, quick ? 7 : 21)) },
  { name: 'saving', run: () => withServer(saving) },
  { name: 'removal', run: (quick) => withServer((connect) => removal(connect, quick ? 1 : 5)) },
  { name: 'weight', run: weight },
]

export const run = (options) => runRows('encrypted', cases, options)
