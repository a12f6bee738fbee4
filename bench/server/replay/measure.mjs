/** Measures a server without the cost of clients: frames are made before a run, and decoded after it. */
import { quantile } from '../../lib/statistics.mjs'
import { residentBytes, treeCpuMicros } from '../load/procfs.mjs'
import { Script } from './script.mjs'
import { Stage } from './stage.mjs'

const protocols = { joinery: () => import('./joinery.mjs'), hocuspocus: () => import('./hocuspocus.mjs') }

const MB = 2 ** 20
/** Unacknowledged edits of all clients together, while the highest rate is measured. */
const PENDING_MAX = 2_000

async function steadyFigures(stage, { warmUps, measured }, serverPid) {
  globalThis.gc()
  for (const edits of warmUps) await stage.play(edits)
  const before = treeCpuMicros(serverPid)
  await stage.play(measured)
  const cpu = (treeCpuMicros(serverPid) - before) / measured.length
  const rss = residentBytes(serverPid) / MB
  const delays = Float64Array.from(await stage.arrivals(measured), (atMs, i) => atMs - measured[i].sentMs).sort()
  return { cpu, p50: quantile(delays, 0.5), p99: quantile(delays, 0.99), rss }
}

/** This is the server's first HTTP request, at which Joinery loads its API. */
async function scrapedFigures({ port, serverPid }) {
  const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text()
  const count = /^joinery_compactions_total (\d+)/m.exec(text)
  return { 'rss-http': residentBytes(serverPid) / MB, ...(count && { compactions: Number(count[1]) }) }
}

async function highestRate(stage, edits) {
  await stage.play(edits, PENDING_MAX)
  const endMs = (await stage.arrivals(edits)).reduce((last, atMs) => Math.max(last, atMs))
  return (1000 * edits.length) / (endMs - edits[0].sentMs)
}

export async function replay(product, options) {
  const { Client } = await protocols[product]()
  const stage = new Stage()
  await stage.connect(Client, options)
  const script = new Script(stage.groups, options.work)
  return {
    ...(await steadyFigures(stage, script.steady(options), options.serverPid)),
    ...(await scrapedFigures(options)),
    ...(options.burst && { max: await highestRate(stage, script.burst(options.burst)) }),
  }
}
