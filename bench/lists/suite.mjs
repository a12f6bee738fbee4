/**
 * The suite `lists`: CPU times of the server for lists of documents with fields. Only the document service runs, on a
 * store in memory, so that sockets and disks do not count.
 */
import { newActor } from '../../packages/core/dist/system.js'
import { createDocumentService } from '../../packages/server/dist/document-service.js'
import { memoryStore } from '../../packages/storage/dist/memory.js'
import { runRows } from '../lib/rows.mjs'
import { percentile } from '../lib/statistics.mjs'

const DOCUMENTS = 10_000
const LISTS = 1_000
const EDITS = 100
const backend = { tenant: 'bench', node: 'backend' }
const newest = { fields: { title: null, status: null }, where: { status: 'open' }, sort: 'title', limit: 50 }
const all = { fields: { title: null, status: null } }

async function started() {
  let documents = 0
  const newIncarnation = () => {
    documents += 1
    return `life ${documents}`
  }
  const store = memoryStore()
  const service = createDocumentService({ store, actor: newActor('server'), newIncarnation, nowMs: Date.now })
  for (let i = 0; i < DOCUMENTS; i += 1) {
    const fields = { title: `Card ${i}`, status: i % 2 === 0 ? 'open' : 'done', notes: 'What has to be done' }
    const value = Object.fromEntries(Object.entries(fields).map(([name, set]) => [name, { type: 'lww', value: set }]))
    await service.put(backend, `card/${i}`, { type: 'doc', value })
  }
  const edit = (i, field) => {
    const ops = [{ path: [field], of: 'lww', set: `Changed ${Math.random()}` }]
    return service.ops(backend, `card/${i}`, { type: 'doc', since: { version: 0 }, snapshot: false, ops })
  }
  return { service, edit }
}

/** Milliseconds of CPU time. */
async function timed(task) {
  const began = process.cpuUsage()
  await task()
  const { user, system } = process.cpuUsage(began)
  return (user + system) / 1_000
}

/** What a connection does with a list: it fetches what has changed, until it has all. */
async function follow(service, node, query) {
  const { document } = await service.collections.open({ ...backend, node }, { prefix: 'card/', query })
  let version = -1
  let isBusy = false
  const wake = async () => {
    if (isBusy) return
    isBusy = true
    while (version < document.feed.version) version = (await document.catchUp()).version
    isBusy = false
  }
  document.feed.follow({ wake, ended() {} })
  await wake()
  return document
}

const lists = {
  name: 'lists',
  async run(quick) {
    // Timers of the service do not keep the process alive.
    const alive = setInterval(() => {}, 1_000)
    const { service, edit } = await started()
    const rounds = quick ? 3 : 9
    const row = (metric, value, runs = 1) => ({ metric, value, unit: 'ms', runs })
    const found = [row('first list', await timed(() => follow(service, 'first', all)))]
    const later = []
    for (let i = 0; i < rounds; i += 1) {
      later.push(await timed(async () => (await follow(service, `later ${i}`, all)).release()))
    }
    found.push(row('later list', percentile(later, 0.5), rounds))
    const opened = await timed(async () => {
      for (let i = 0; i < LISTS; i += 1) await follow(service, `device ${i}`, newest)
    })
    found.push(row('list of 50', opened / LISTS, LISTS))
    for (const field of ['notes', 'title']) {
      const edits = await timed(async () => {
        for (let i = 0; i < EDITS; i += 1) await edit(i, field)
      })
      found.push(row(`edit of ${field}`, edits / EDITS, EDITS))
    }
    clearInterval(alive)
    return found
  },
}

export const run = (options) => runRows('lists', [lists], options)
