/** The suite `webrtc`: the time from a keystroke in one Chromium page to the change event in another. */
import { call, loadHarness, onStage } from '../client/stage.mjs'
import { runRows } from '../lib/rows.mjs'
import { percentile } from '../lib/statistics.mjs'

async function measure(stage, { isDirect, isOutage, runs }) {
  const [writer, reader] = [await stage.newPage(), await stage.newPage()]
  await call(writer, 'start', stage.url, 'writer', isDirect)
  await call(reader, 'start', stage.url, 'reader', isDirect)
  if (isDirect) await reader.waitForFunction(() => globalThis.bench.isConnected())
  if (isOutage) await stage.stopServer()
  const typedMs = await call(writer, 'type', runs)
  await reader.waitForFunction((count) => globalThis.bench.shown().length === count, runs)
  const times = (await call(reader, 'shown')).map((ms, i) => ms - typedMs[i])
  return [
    { metric: 'median', value: percentile(times, 0.5), unit: 'ms', runs, ...(isDirect && { atMost: 20 }) },
    { metric: 'p95', value: percentile(times, 0.95), unit: 'ms', runs },
  ]
}

const ways = {
  'edit.direct': { isDirect: true },
  'edit.outage': { isDirect: true, isOutage: true },
  'edit.server': { isDirect: false },
}

export async function run(options) {
  const { isLoopbackOnly, runOnLoopback } = await loadHarness('loopback-only.ts')
  if (!isLoopbackOnly()) return runOnLoopback(process.argv.slice(1))
  const { chromiumFlags: flags } = await loadHarness('browser/webrtc.ts')
  const setup = { script: '../webrtc/page.mjs', flags }
  const cases = Object.entries(ways).map(([name, way]) => ({
    name,
    run: (isQuick) => onStage((stage) => measure(stage, { ...way, runs: isQuick ? 50 : 300 }), setup),
  }))
  await runRows('webrtc', cases, options)
}
