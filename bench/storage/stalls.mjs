/** How long a writer waits while a journaled SQLite store does heavy work, with and without the store's thread. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { sqliteStore } from '../../lib/storage/dist/sqlite.js'
import { figure, plain } from '../lib/format.mjs'
import { summarize } from '../lib/statistics.mjs'

const ROUNDS = 3
const LONG_LOG = 100_000
const keyOf = (id) => ({ tenant: 'tenant', id })

function append(store, id, { after, count = 1, bytes = 40 }) {
  const entries = Array.from({ length: count }, () => ({ change: randomBytes(bytes), attributes: '' }))
  const kind = after === 0 ? 'begin' : 'append'
  return store.commit({ key: keyOf(id), expectedVersion: after, kind, incarnation: 'life', entries })
}

/** Fills a store with about 120 MB. */
async function fill(store) {
  for (let after = 0; after < LONG_LOG; after += 5_000) await append(store, 'long', { after, count: 5_000, bytes: 100 })
  for (let i = 0; i < 100; i += 1) await append(store, `${i}`, { after: 0, count: 1_000, bytes: 1_000 })
  for (const after of [0, 1]) await append(store, 'edited', { after })
}

const snapshot = { version: LONG_LOG, incarnation: 'life', bytes: randomBytes(8_000_000), attributes: '' }
const jobs = {
  'compaction of 100,000 changes': (store) => store.compact(keyOf('long'), snapshot, LONG_LOG),
  'scrub of 120 MB': (store) => store.scrub(),
}

/** Returns the longest interval between two acknowledgements during a job, in milliseconds. */
async function longestWait(store, job) {
  let { version: after } = await store.head(keyOf('edited'))
  let [longest, last, isDone] = [0, performance.now(), false]
  const editing = async () => {
    for (; !isDone; after += 1) {
      await pause(1)
      await append(store, 'edited', { after })
      longest = Math.max(longest, performance.now() - last)
      last = performance.now()
    }
  }
  await Promise.all([editing(), job(store).then(() => (isDone = true))])
  return longest
}

async function measure(options) {
  const folder = mkdtempSync(join(tmpdir(), 'joinery-stalls-'))
  const store = await sqliteStore({ path: join(folder, 'store'), journal: true, ...options })
  try {
    await fill(store)
    const waits = []
    for (const job of Object.values(jobs)) waits.push(await longestWait(store, job))
    return waits
  } finally {
    await store.close()
    rmSync(folder, { recursive: true })
  }
}

const rounds = []
// An option that takes a function keeps SQLite on the calling thread.
while (rounds.length < ROUNDS) rounds.push([await measure({}), await measure({ schedule: setImmediate })])
const median = (job, design) => figure(summarize(rounds.map((round) => round[design][job])).value)
const lines = Object.keys(jobs).map((name, job) => [name, median(job, 0), median(job, 1)])
process.stdout.write(`${plain({ head: ['longest wait, ms', 'in a thread', 'on the event loop'], lines })}\n`)
