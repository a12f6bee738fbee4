/** Fills each host with and without `--memory-limit`, reads everything back, and prints its real memory use. */
import { deepStrictEqual } from 'node:assert'
import { execFileSync, fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { hosts } from './hosts.mjs'

const COMMAND = fileURLToPath(new URL('../../lib/cli/bin/joinery.js', import.meta.url))
const execArgv = ['--expose-gc', '--import', new URL('probe.mjs', import.meta.url).href]
const CLIENTS = 4
const LIMITS = process.env.JOINERY_MEMORY_LIMIT ? [process.env.JOINERY_MEMORY_LIMIT] : ['', '64MiB']

export async function run({ wanted, fail }) {
  for (const name of wanted.length > 0 ? wanted : Object.keys(hosts)) {
    const host = hosts[name] ?? fail(`no case ${name}; there are: ${Object.keys(hosts).join(', ')}`)
    for (const limit of LIMITS) {
      process.stdout.write(`${name}, ${limit || 'no limit'}: ${describe(await measure(host, limit))}\n`)
    }
  }
}

async function measure(host, limit) {
  const directory = mkdtempSync(join(tmpdir(), 'joinery-memory-'))
  execFileSync(process.execPath, [COMMAND, 'node', 'keygen', '--secret', join(directory, 'secret')])
  const env = { JOINERY_MEMORY_LIMIT: limit, LOG_LEVEL: 'debug' }
  const child = fork(COMMAND, host.args, { cwd: directory, env, execArgv, silent: true })
  const closed = once(child, 'close')
  const log = []
  createInterface(child.stderr).on('line', (line) => log.push(line))
  try {
    const [banner] = await Promise.race([once(child.stdout, 'data'), closed])
    if (child.exitCode !== null) throw new Error(log.join('\n'))
    const at = { directory, url: /http:\S+/.exec(banner)?.[0] }
    const startMs = performance.now()
    await eachRecord(host, (id, values) => host.write(at, id, values))
    await eachRecord(host, async (id, values) => deepStrictEqual((await host.read(at, id)).sort(), values.sort()))
    const seconds = (performance.now() - startMs) / 1000
    child.send('report')
    const [memory] = await once(child, 'message')
    return { ...memory, seconds, log }
  } finally {
    child.kill('SIGKILL')
    await closed
    rmSync(directory, { recursive: true })
  }
}

async function eachRecord({ records, values }, task) {
  const ids = Array.from({ length: records }, (_, i) => `record-${i}`).values()
  const valuesOf = (id) => Array.from({ length: values }, (_, i) => `this is the value number ${i} of ${id}`)
  const client = async () => {
    for (const id of ids) await task(id, valuesOf(id))
  }
  await Promise.all(Array.from({ length: CLIENTS }, client))
}

function describe({ live, peak, rss, seconds, log }) {
  const mib = (bytes) => `${Math.round(bytes / 2 ** 20)} MiB`
  const pauses = log.filter((line) => line.includes('freed memory')).map((line) => JSON.parse(line).pauseMs)
  const parts = [`live ${mib(live)}`, `peak heap ${mib(peak)}`, `peak RSS ${mib(rss)}`, `${seconds.toFixed(0)} s`]
  const totalMs = pauses.reduce((sum, ms) => sum + ms, 0)
  if (totalMs > 0) parts.push(`${pauses.length} pauses, ${totalMs} ms in total, longest ${Math.max(...pauses)} ms`)
  if (log.some((line) => line.includes('cannot keep the memory limit'))) parts.push('warned')
  return parts.join(', ')
}
