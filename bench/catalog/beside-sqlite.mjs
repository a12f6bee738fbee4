/**
 * Opens a filled catalog and a database with the same entries: `beside-sqlite.mjs DIRECTORY DATABASE [RUNS]`. Both run
 * each query in turn and must return the same page. Prints the median milliseconds of both, by phase and query. Without
 * `RUNS`, the catalog starts with `warmUp`, and only its first queries are measured.
 */
import { deepStrictEqual } from 'node:assert'
import { queries } from './queries.mjs'
import { openSqlite } from './sqlite.mjs'
import { fill, percentiles, settled, startAt } from './stage.mjs'

const [directory, database, runs] = process.argv.slice(2)
const COLD_RUNS = 5
const ADDED = 5_000
/** Slow queries end early, after this time and at least `RUNS_MIN` runs. */
const QUERY_MS = 1_000
const RUNS_MIN = 10

const node = await startAt(directory, 'node1', [], { early: true, warmUp: runs === undefined })
const sqlite = openSqlite(database)

/** Records the elapsed time, or the CPU time if that is less because other processes ran in between. */
function timed(times, work) {
  const cpu = process.cpuUsage()
  const fromMs = performance.now()
  const result = work()
  const elapsedMs = performance.now() - fromMs
  const { user, system } = process.cpuUsage(cpu)
  times.push(Math.min(elapsedMs, (user + system) / 1000))
  return result
}

function measure({ request, sql }, count) {
  const select = sqlite.prepare(sql(0)[0], request(0).sort)
  const [ours, theirs] = [[], []]
  const endMs = performance.now() + QUERY_MS
  for (let i = 0; i < count && (i < RUNS_MIN || performance.now() < endMs); i += 1) {
    const [query, parameters] = [request(i), sql(i).slice(1)]
    const { items } = timed(ours, () => node.catalog.query(query))
    const expected = timed(theirs, () => select(parameters))
    if (i < RUNS_MIN) deepStrictEqual(items, expected)
  }
  return { joinery: percentiles(ours).p50, sqlite: percentiles(theirs).p50, runs: ours.length }
}

const measureAll = (count) => Object.entries(queries).map(([name, query]) => ({ name, ...measure(query, count) }))

async function measureWarm() {
  await settled()
  // One round is discarded, in which V8 compiles the code and SQLite fills its cache.
  measureAll(Number(runs))
  return measureAll(Number(runs))
}

async function measurePhases() {
  const cold = measureAll(COLD_RUNS)
  const warm = await measureWarm()
  const count = node.catalog.status().entries.snapshots
  await fill(node.catalog, count + ADDED, count)
  sqlite.insert(count, count + ADDED)
  return { warm, written: await measureWarm(), cold }
}

const phases = runs === undefined ? { 'with warmUp': measureAll(COLD_RUNS) } : await measurePhases()
sqlite.close()
await node.stop()
process.stdout.write(JSON.stringify(phases))
