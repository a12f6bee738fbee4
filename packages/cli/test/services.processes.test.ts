// Release test: starts every service of deploy/, one after another.
/** The systemd units in `deploy/systemd/`: runs their commands in a temporary folder. */
import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { startMosquitto, startNatsSites } from '@joinery/test-servers'
import { expect, test } from 'vitest'
import { command, joinery, ROOT, spawnCommand, temporaryDirectory } from './joinery.ts'

const UNITS = join(ROOT, 'deploy/systemd')
const COMMON = join(UNITS, 'joinery-.service.d/common.conf')
const ADDR = '127.0.0.1:0'
const LISTEN = `tcp://${ADDR}`

/**
 * Runs the service with environment variables until its output matches, and stops it like systemd. Returns its files.
 */
async function run(unit: string, variables: Readonly<Record<string, string>>, says: RegExp): Promise<string[]> {
  const lines = [COMMON, join(UNITS, `${unit}.service`)].flatMap((file) => readFileSync(file, 'utf8').split('\n'))
  const values = (key: string) =>
    lines.filter((line) => line.startsWith(`${key}=`)).map((line) => line.slice(key.length + 1))
  const environment = values('Environment').map((value) => value.replace('%H', hostname()).split('='))
  const directory = temporaryDirectory()
  const PATH = `${join(ROOT, 'node_modules/.bin')}:${process.env.PATH}`
  // Like systemd, the shell splits the line and expands variables.
  const service = spawnCommand(
    '/bin/sh',
    ['-c', `exec ${values('ExecStart')}`],
    { PATH, ...Object.fromEntries(environment), ...variables },
    directory,
  )
  await service.says(says)
  service.child.kill('SIGTERM')
  expect(await service.exited).toEqual({ code: 0, signal: null })
  return readdirSync(directory)
}

async function secretFile(): Promise<string> {
  const path = join(temporaryDirectory(), 'secret')
  await joinery(['node', 'keygen', '--secret', path])
  return path
}

test('the sync server', async () => {
  expect(await run('joinery-server', { ADDR }, /is listening on/)).toContain('joinery.sqlite')
})

test('the catalog', async () => {
  const says = new RegExp(`catalog node ${hostname()} answers at`)
  expect(await run('joinery-catalog', { ADDR }, says)).toContain('joinery-catalog')
})

test('a node of a cluster', async () => {
  const variables = { ADDR, LISTEN, SECRET_FILE: await secretFile() }
  expect(await run('joinery-cluster', variables, /answers at/)).toContain('joinery-cluster.sqlite')
})

test('a document node', async () => {
  const variables = { LISTEN, SECRET_FILE: await secretFile() }
  expect(await run('joinery-node', variables, /is listening on/)).toContain('joinery-node.sqlite')
})

test('the NATS agent', async () => {
  const sites = await startNatsSites({ leaves: ['a'] })
  try {
    const variables = { NATS_URL: sites.leaves[0]?.url ?? '', OPTIONS: `--metrics-addr ${ADDR}` }
    expect(await run('joinery-nats-kv', variables, /serving metrics/)).toEqual([])
  } finally {
    await sites.remove()
  }
})

test('the MQTT agent', async () => {
  const broker = await startMosquitto()
  try {
    const variables = { MQTT_URL: broker.url, MQTT_RELAY: 'true', TENANT: 'acme' }
    expect(await run('joinery-mqtt', variables, /connected to the broker/)).toEqual([])
  } finally {
    await broker.kill()
  }
})

test.skipIf(!hasSystemd())('systemd finds nothing wrong with them', async () => {
  const units = readdirSync(UNITS).filter((name) => name.endsWith('.service'))
  expect(units).toHaveLength(6)
  const verified = await command('systemd-analyze', ['verify', '--man=no', ...units], {
    SYSTEMD_UNIT_PATH: `${UNITS}:`,
  })
  expect(verified).toEqual({ code: 0, stdout: '', stderr: '' })
})

function hasSystemd(): boolean {
  try {
    execFileSync('systemd-analyze', ['--version'], { stdio: 'ignore' })
    return true
  } catch {
    return false
  }
}
