/** The cases of the suite `catalog`. Each answers rows; times are of the wall clock. */
import { execFile } from 'node:child_process'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { queries } from './queries.mjs'
import { measureSharded } from './sharded.mjs'
import { fillSqlite } from './sqlite.mjs'
import { connected, entryOf, fill, metadataOf, newDirectory, percentiles, startAt } from './stage.mjs'

async function timed(work) {
  const fromMs = performance.now()
  await work()
  return (performance.now() - fromMs) / 1000
}

/** Two rows of what was measured so often. */
function latency(name, times, aimMs) {
  const { p50, p99 } = percentiles(times)
  const common = { unit: 'ms', runs: times.length }
  return [
    { ...common, metric: `${name} p50`, value: p50 },
    { ...common, metric: `${name} p99`, value: p99, ...(aimMs && { atMost: aimMs }) },
  ]
}

const rate = (metric, count, seconds) => ({ metric, value: count / seconds, unit: '/s', runs: count })

async function adds(isQuick) {
  const directory = newDirectory()
  const { catalog, stop } = await startAt(directory.path)
  const single = isQuick ? 100 : 1_000
  const many = isQuick ? 2_000 : 20_000
  let next = 0
  const add = () => {
    next += 1
    return catalog.add(entryOf(next), metadataOf(next))
  }
  const rows = []
  const alone = await timed(async () => {
    for (let i = 0; i < single; i += 1) await add()
  })
  rows.push(rate('durable, one after the other', single, alone))
  for (const width of [64, 1_000]) {
    const seconds = await timed(() =>
      Promise.all(
        Array.from({ length: width }, async () => {
          for (let i = 0; i < many / width; i += 1) await add()
        }),
      ),
    )
    rows.push(rate(`durable, ${width} at a time`, many, seconds))
  }
  await stop()
  directory.remove()
  return rows
}

async function deltas(isQuick) {
  const count = isQuick ? 1_000 : 10_000
  const directories = [newDirectory(), newDirectory()]
  const [from, to] = [await startAt(directories[0].path, 'from'), await startAt(directories[1].path, 'to')]
  await fill(from.catalog, count)
  const pages = []
  let cursor
  const fetching = await timed(async () => {
    do {
      const page = from.catalog.deltas('bench', { limit: 1_000, cursor })
      pages.push(JSON.stringify(page.deltas))
      cursor = page.cursor
    } while (cursor !== undefined)
  })
  const all = pages.map((page) => JSON.parse(page))
  const total = all.reduce((sum, page) => sum + page.length, 0)
  const applying = await timed(async () => {
    for (const page of all) await to.catalog.apply(page)
  })
  const again = await timed(async () => {
    for (const page of all) await to.catalog.apply(page)
  })
  if (JSON.stringify(from.catalog.versions()) !== JSON.stringify(to.catalog.versions())) throw new Error('not the same')
  for (const each of [from, to]) await each.stop()
  for (const directory of directories) directory.remove()
  return [rate('fetched', total, fetching), rate('applied, durable', total, applying), rate('stale', total, again)]
}

/** A process of its own, so that nothing of the filling is in its memory. */
async function outputOf(script, ...parameters) {
  const reader = fileURLToPath(new URL(script, import.meta.url))
  const args = ['--expose-gc', '--max-old-space-size=12000', reader, ...parameters.map(String)]
  const { stdout } = await promisify(execFile)(process.execPath, args, { maxBuffer: 1e8 })
  return JSON.parse(stdout)
}

/** Fills a catalog if it is empty, and waits for its stored indexes. Returns the number of entries. */
async function prepare(place, wanted) {
  const writing = await startAt(place, 'node1', [], { early: true })
  if (writing.catalog.status().entries.snapshots === 0) await fill(writing.catalog, wanted)
  const count = writing.catalog.status().entries.snapshots
  await writing.indexed()
  await writing.stop()
  return count
}

/** `JOINERY_CATALOG_DATA`, such as `sqlite:/tmp/catalog.sqlite`, is filled once and kept for further runs. */
async function query(isQuick) {
  const kept = process.env.JOINERY_CATALOG_DATA
  const directory = kept === undefined ? newDirectory() : undefined
  const place = kept ?? directory.path
  const count = await prepare(place, isQuick ? 100_000 : 1_000_000)
  const { seconds, early, combined, loaded, times } = await outputOf('./reader.mjs', place, isQuick ? 50 : 300)
  directory?.remove()
  return [
    { metric: `first answer of a new process, ${count} entries`, value: seconds.answer, unit: 's', runs: 1, atMost: 3 },
    { metric: 'heap and buffers then, collected', value: early / 1e6, unit: 'MB', runs: 1 },
    { metric: 'CPU time to combine the indexes in the background', value: seconds.combining, unit: 's', runs: 1 },
    { metric: 'heap and buffers then, collected, with combined indexes', value: combined / 1e6, unit: 'MB', runs: 1 },
    { metric: 'all documents read', value: seconds.loaded, unit: 's', runs: 1 },
    { metric: 'heap and buffers then, collected, with documents', value: loaded / 1e6, unit: 'MB', runs: 1 },
    ...Object.entries(queries).flatMap(([name, { aimMs }]) => latency(name, times[name], aimMs)),
  ]
}

/** `JOINERY_CATALOG_SAMPLE`, a directory, is filled once and kept for further runs, each of which writes to a copy. */
async function sqlite(isQuick) {
  const directory = newDirectory()
  const [fresh, copy, database] = ['fresh', 'copy', 'entries.sqlite'].map((name) => join(directory.path, name))
  const sample = process.env.JOINERY_CATALOG_SAMPLE ?? fresh
  fillSqlite(database, await prepare(sample, 100_000))
  cpSync(sample, copy, { recursive: true })
  const warmedUp = await outputOf('./beside-sqlite.mjs', copy, database)
  const phases = await outputOf('./beside-sqlite.mjs', copy, database, isQuick ? 200 : 2_000)
  directory.remove()
  return Object.entries({ ...phases, ...warmedUp }).flatMap(([phase, results]) =>
    results.map(({ name, joinery, sqlite, runs }) => ({
      metric: `${phase}: ${name}, ${Math.round(1000 * joinery)} µs against ${Math.round(1000 * sqlite)}`,
      value: joinery / sqlite,
      unit: '× SQLite',
      runs,
      atMost: 1.5,
    })),
  )
}

/** `JOINERY_CATALOG_SHARDED`, a directory, is filled once and kept for further runs. */
async function sharded(isQuick) {
  const directory = newDirectory()
  try {
    const sample = process.env.JOINERY_CATALOG_SHARDED ?? directory.path
    return await measureSharded(sample, await prepare(sample, isQuick ? 30_000 : 300_000), isQuick ? 100 : 500)
  } finally {
    directory.remove()
  }
}

async function visible(isQuick) {
  const count = isQuick ? 100 : 1_000
  const directories = [newDirectory(), newDirectory(), newDirectory()]
  const nodes = await connected(directories)
  const [{ catalog: first }, , { catalog: third }] = nodes
  const times = []
  for (let i = 0; i < count; i += 1) {
    const { kind, id } = entryOf(i)
    const fromMs = performance.now()
    const seen = new Promise((resolve) => {
      const end = third.subscribe(({ entries }) => {
        if (!entries.some((entry) => entry.id === id)) return
        end()
        resolve()
      })
    })
    await Promise.all([first.add({ kind, id }, metadataOf(i)), seen])
    times.push(performance.now() - fromMs)
  }
  for (const each of nodes) await each.stop()
  for (const directory of directories) directory.remove()
  return latency('write to visible on the third node', times)
}

export const cases = [
  { name: 'add', title: 'Adding entries, each durable before it is answered', run: adds },
  { name: 'deltas', title: 'Deltas from one catalog to another', run: deltas },
  { name: 'query', title: 'A new process that opens a large catalog, and its queries', run: query },
  { name: 'sqlite', title: 'Queries beside SQLite, 100,000 entries', run: sqlite },
  { name: 'sharded', title: 'Six processes with two copies beside a single one, over HTTP', run: sharded },
  { name: 'visible', title: 'Three nodes: from the write to its visibility at the third', run: visible },
]
