/** Sensors publish through Mosquitto and `joinery mqtt` into one document, which a client follows. */
import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { runRows } from '../lib/rows.mjs'
import { until, withPlant } from './plant.mjs'

/** Each publishes once a second. */
const SENSORS = 2_000
/** Messages this far apart each cause a change and a write of the baseline, which is the most expensive case. */
const MESSAGE_MS = 1_200

const cases = [
  { name: 'rate', run: (quick) => withPlant('sensors/+ -> plant values[$1]', (plant) => rate(plant, quick ? 5 : 30)) },
  { name: 'fields', run: fields },
]

export const run = (options) => runRows('mqtt', cases, options)

async function rate({ mqtt, doc }, seconds) {
  const latencies = []
  doc.subscribe(({ patches }) => {
    for (const { path } of patches) latencies.push(performance.now() - doc.root.values.get(path[1]))
  })
  const count = SENSORS * seconds
  const last = []
  const startMs = performance.now()
  for (let sent = 0; sent < count; await delay(5)) {
    for (; sent < Math.min(count, ((performance.now() - startMs) * SENSORS) / 1000); sent += 1) {
      const sensor = sent % SENSORS
      last[sensor] = performance.now()
      mqtt.publish(`sensors/${sensor}`, `${last[sensor]}`)
    }
  }
  await until(() => last.every((value, sensor) => doc.root.values.get(`${sensor}`) === value))
  const perSecond = Math.round((latencies.length * 1000) / (performance.now() - startMs))
  latencies.sort((a, b) => a - b)
  const [medianMs, p99Ms] = [0.5, 0.99].map((rank) => Math.round(latencies[Math.floor(latencies.length * rank)]))
  return [
    { metric: 'arrived', value: (100 * latencies.length) / count, unit: '%', runs: 1 },
    { metric: 'rate', value: perSecond, unit: 'values/s', runs: 1 },
    { metric: 'median', value: medianMs, unit: 'ms', runs: 1 },
    { metric: 'p99', value: p99Ms, unit: 'ms', runs: 1 },
  ]
}

/** Runs both sizes at the same time, so that they meet the same load on the machine. */
async function fields(quick) {
  const rule = 'sensors/+ <-> plant values[$1]'
  const [few, many] = await withPlant(rule, (small) =>
    withPlant(rule, async (large) => {
      await Promise.all([fill(small, 50), fill(large, 5_000)])
      const both = (count) => Promise.all([cost(small, 50, count), cost(large, 5_000, count)])
      await both(5)
      return both(quick ? 30 : 100)
    }),
  )
  return [
    { subject: '50 fields', metric: 'CPU per message', value: few, unit: 'ms', runs: 1 },
    { subject: '5000 fields', metric: 'CPU per message', value: many, unit: 'ms', runs: 1 },
    { metric: 'ratio', value: many / few, unit: '×', runs: 1, atMost: 1.5 },
  ]
}

/** Both agents get the same number of messages, so that their code is equally warm. */
async function fill({ mqtt, doc }, count) {
  for (let sent = 1; sent <= 5_000; sent += 1) {
    mqtt.publish(`sensors/${sent % count}`, `${-sent}`)
    if (sent % 250 === 0) await until(() => doc.root.values.get(`${sent % count}`) === -sent)
  }
}

/** Returns the agent's CPU time per message, in milliseconds. */
async function cost({ mqtt, doc, agent }, sensors, messages) {
  const before = cpuMs(agent)
  for (let sent = 0; sent < messages; sent += 1) {
    const [sensor, value] = [`${(sent * 37) % sensors}`, performance.now()]
    mqtt.publish(`sensors/${sensor}`, `${value}`)
    await delay(MESSAGE_MS)
    await until(() => doc.root.values.get(sensor) === value)
  }
  return (cpuMs(agent) - before) / messages
}

/** Needs Linux. */
function cpuMs(pid) {
  const nanoseconds = (task) => Number.parseInt(readFileSync(`/proc/${pid}/task/${task}/schedstat`, 'utf8'), 10)
  return readdirSync(`/proc/${pid}/task`).reduce((sum, task) => sum + nanoseconds(task), 0) / 1e6
}
