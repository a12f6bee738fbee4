/** Mosquitto, a server and `joinery mqtt`, with a device and a client that follows the one document. */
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

export async function withPlant(rule, measure) {
  const cleanups = []
  try {
    return await measure(await start(cleanups, rule))
  } finally {
    for (const cleanup of cleanups.reverse()) await cleanup()
  }
}

async function start(cleanups, rule) {
  const cwd = mkdtempSync(join(tmpdir(), 'joinery-bench-'))
  cleanups.push(() => rmSync(cwd, { recursive: true }))
  const joinery = (...args) => {
    const options = { cwd, env: { LOG_LEVEL: 'error' }, stdio: ['ignore', 'ignore', 'inherit'] }
    const child = spawn(process.execPath, [joineryCommand(), ...args], options)
    const exited = once(child, 'exit')
    cleanups.push(() => child.kill() && exited)
    return child.pid
  }
  const broker = await startMosquitto()
  cleanups.push(broker.kill)
  const address = `127.0.0.1:${await freePort()}`
  const url = `http://${address}`
  writeFileSync(join(cwd, 'map'), rule)
  joinery('serve', '--addr', address, '--store', 'sqlite:server.sqlite')
  const agent = joinery('mqtt', '--broker', broker.url, '--server', url, '--tenant', 'bench', '--map', 'map')
  const mqtt = await connectAsync(broker.url)
  const client = createClient({ url, tenant: 'bench', nodeId: 'page', openSocket })
  cleanups.push(() => Promise.all([mqtt.endAsync(), client.close()]))
  const doc = client.open('plant', defineSchema({ values: orMap() }))
  mqtt.publish('sensors/0', '0', { retain: true })
  await until(() => doc.root.values.has('0'))
  return { mqtt, doc, agent }
}

export async function until(isDone) {
  for (const deadline = performance.now() + 60_000; !isDone(); await delay(10))
    if (performance.now() > deadline) throw new Error('the values did not arrive within a minute')
}
