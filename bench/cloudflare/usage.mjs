/** What single activities use of Cloudflare's quotas, and how late a viewer sees a drag. */
import { randomUUID } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { published } from '../lib/published.mjs'
import { median } from '../lib/statistics.mjs'
import { onStage } from './stage.mjs'
import { connectJoinery, subjects } from './subjects.mjs'

const { defineSchema, lww, text } = await published('joinery')
const { collection } = await published('joinery/client')

const schema = defineSchema({ title: lww(), body: text(), position: lww() })
const UNITS = { written: 'rows written', read: 'rows read', requests: 'requests' }
/** Longer than a compaction is delayed. */
const SETTLE_MS = 6_000
const DOCUMENTS = 100

/** Runs `measure` with a function that opens a document on a new page. */
const withPages = (measure) =>
  onStage(subjects[0], async (stage) => {
    const clients = []
    async function open(id) {
      const client = connectJoinery(stage.workerd.url, 'a')
      clients.push(client)
      const doc = client.open(id, schema)
      await doc.loaded
      return { client, doc }
    }
    try {
      return await measure(stage, open)
    } finally {
      await Promise.all(clients.map((client) => client.close()))
    }
  })

/** Returns the rows of what `task` is billed, for `per` of the `count` things that it does. */
async function billed(stage, { count, per = 1, of }, task) {
  const before = await stage.bill()
  await task()
  const after = await stage.bill()
  const row = ([name, metric]) => ({ metric, value: (per * (after[name] - before[name])) / count, unit: `per ${of}` })
  return Object.entries(UNITS).map(row)
}

/** Calls `edit` at a steady rate, whatever the time that it takes. */
async function repeat(count, hertz, edit) {
  const beganMs = performance.now()
  for (let i = 1; i <= count; i += 1) {
    edit(i)
    await pause(Math.max(0, beganMs + (1e3 * i) / hertz - performance.now()))
  }
}

/** Drags a shape at 60 Hz in each of several documents, each with a viewer. */
export const dragging = (steps, documents = 1) =>
  withPages(async (stage, open) => {
    const delays = []
    const writers = []
    for (let id = 0; id < documents; id += 1) {
      const [writer, viewer] = [(await open(`${id}`)).doc, (await open(`${id}`)).doc]
      const sentMs = [0]
      let seen = 0
      viewer.subscribe(() => {
        for (const { x } = viewer.toJSON().position ?? { x: 0 }; seen < x; seen += 1)
          delays.push(performance.now() - sentMs[seen + 1])
      })
      writers.push({ writer, sentMs })
    }
    const drag = async ({ writer, sentMs }) => {
      await repeat(steps, 60, (x) => {
        sentMs.push(performance.now())
        writer.change(({ position }) => position.set({ x, y: x }))
      })
      await writer.saved()
    }
    const rows = await billed(stage, { count: steps * documents, per: 1e3, of: '1,000 edits' }, async () => {
      await Promise.all(writers.map(drag))
      await pause(SETTLE_MS)
    })
    if (delays.length !== steps * documents) throw new Error('a viewer missed the end of a drag')
    return [{ ...rows[0], atMost: 300 }, ...rows.slice(1), { metric: 'delay', value: median(delays), unit: 'ms' }]
  })

/** Types ten letters a second, with a viewer. */
export const typing = (keys) =>
  withPages(async (stage, open) => {
    const [{ doc }] = [await open('text'), await open('text')]
    const { bytes } = await stage.bill()
    const rows = await billed(stage, { count: keys, per: 1e3, of: '1,000 edits' }, async () => {
      await repeat(keys, 10, () => doc.change(({ body }) => body.insert(body.length, 'a')))
      await pause(SETTLE_MS)
    })
    return [...rows, { metric: 'growth', value: ((await stage.bill()).bytes - bytes) / 1e3, unit: 'kB' }]
  })

/** Creates documents, visits one of them and their list after a restart, and then leaves ten pages idle and awake. */
export const visiting = (idleMs) =>
  withPages(async (stage, open) => {
    const author = (await open('first')).client
    const creations = await billed(stage, { count: DOCUMENTS, of: 'new document' }, async () => {
      for (let id = 0; id < DOCUMENTS; id += 1) {
        const doc = author.open(`notes/${id}`, schema)
        await doc.loaded
        doc.change(({ title }) => title.set(randomUUID()))
        await doc.saved()
      }
    })
    async function visit() {
      const { client } = await open('notes/0')
      await collection(client, 'notes/', { schema, fields: ['title'] }).find({ sort: 'title' }).loaded
      return client
    }
    // The first list copies its fields into the attributes of the documents.
    await (await visit()).close()
    await author.close()
    await stage.workerd.restart()
    const first = await billed(stage, { count: 1, of: 'visit that wakes' }, visit)
    const later = await billed(stage, { count: 9, of: 'further visit' }, async () => {
      for (let page = 0; page < 9; page += 1) await visit()
    })
    const idle = await billed(stage, { count: idleMs / 6e4, of: 'idle minute of 10 pages' }, () => pause(idleMs))
    return [...creations, ...first, ...later, ...idle]
  })
