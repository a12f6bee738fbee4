/** Sensors publish through Mosquitto and `joinery mqtt` into one document, which a client follows. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { connectAsync } from 'mqtt'
import { freePort, joineryCommand, startMosquitto } from '../../packages/test-servers/dist/index.js'
import { published } from '../lib/published.mjs'

const { defineSchema, orMap } = await published('joinery')
const { createClient } = await published('joinery/client')
const { openSocket } = await published('joinery/client/node')

/** Each publishes once a second. */
const SENSORS = 2_000

export async function run({ flags }) {
  const cleanups = []
  try {
    const result = await measure(await start(cleanups), flags.quick ? 5 : 30)
    const lines = flags.json ? [JSON.stringify(result)] : Object.entries(result).map((entry) => entry.join(': '))
    process.stdout.write(`${lines.join('\n')}\n`)
  } finally {
    for (const cleanup of cleanups.reverse()) await cleanup()
  }
}

async function start(cleanups) {
  const cwd = mkdtempSync(join(tmpdir(), 'joinery-bench-'))
  cleanups.push(() => rmSync(cwd, { recursive: true }))
  const joinery = (...args) => {
    const options = { cwd, env: { LOG_LEVEL: 'error' }, stdio: ['ignore', 'ignore', 'inherit'] }
    const child = spawn(process.execPath, [joineryCommand(), ...args], options)
    const exited = once(child, 'exit')
    cleanups.push(() => child.kill() && exited)
  }
  const broker = await startMosquitto()
  cleanups.push(broker.kill)
  const address = `127.0.0.1:${await freePort()}`
  const url = `http://${address}`
  writeFileSync(join(cwd, 'map'), 'sensors/+ -> plant values[$1]')
  joinery('serve', '--addr', address, '--store', 'sqlite:server.sqlite')
  joinery('mqtt', '--broker', broker.url, '--server', url, '--tenant', 'bench', '--map', 'map')
  const mqtt = await connectAsync(broker.url)
  const client = createClient({ url, tenant: 'bench', nodeId: 'page', openSocket })
  cleanups.push(() => Promise.all([mqtt.endAsync(), client.close()]))
  const doc = client.open('plant', defineSchema({ values: orMap() }))
  mqtt.publish('sensors/0', '0', { retain: true })
  await until(() => doc.root.values.has('0'))
  return { mqtt, doc }
}

async function measure({ mqtt, doc }, seconds) {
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
  return { sent: count, arrived: latencies.length, perSecond, medianMs, p99Ms }
}

async function until(isDone) {
  for (const deadline = performance.now() + 60_000; !isDone(); await delay(10))
    if (performance.now() > deadline) throw new Error('the values did not arrive within a minute')
}
