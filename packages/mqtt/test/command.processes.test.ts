/** `joinery mqtt` as it is published. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { defineSchema, gCounter } from '@joinery/core'
import { freePort, joineryCommand, selfSigned } from '@joinery/test-servers'
import { expect, test } from 'vitest'
import { codeBlocks } from '../../../scripts/vitest/guides.ts'
import { command, joineryHere, ROOT, spawnCommand, temporaryDirectory } from '../../cli/test/joinery.ts'
import { startPlant } from './plant.ts'

const GUIDE = 'docs/guides/mqtt.md'
const [map = '', , acl = ''] = codeBlocks(GUIDE, 'text')
const schema = defineSchema({ cycles: gCounter() })

function file(text: string): string {
  const path = join(temporaryDirectory(), 'file')
  writeFileSync(path, text)
  return path
}

test('the guide, with TLS, passwords, an ACL and a crash', async () => {
  const { cert, key } = selfSigned()
  const files = { certfile: cert, keyfile: key, acl_file: acl, password_file: 'agent:s3cret\npress:other' }
  const plant = await startPlant({ files })
  const ca = file(cert)
  const address = `127.0.0.1:${await freePort()}`
  const variables = { MQTT_URL: plant.broker.url, JOINERY_URL: plant.server.url, TENANT: 'acme', MQTT_USER: 'agent' }
  const flags = ['--map', file(`\ufeff${map}`), '--relay', '--tls-ca', ca, '--metrics-addr', address]
  const start = (password: string) =>
    spawnCommand(
      process.execPath,
      [joineryCommand(), 'mqtt', ...flags],
      { ...variables, MQTT_PASSWORD: password },
      plant.directory,
    )
  const readiness = async () => (await fetch(`http://${address}/readyz`)).status
  const problem = async () => (await fetch(`http://${address}/readyz`)).json()
  const refused = start('wrong')
  const log: Buffer[] = []
  refused.child.stderr?.on('data', (data) => log.push(data))
  await refused.says(/Not authorized/)
  await expect.poll(readiness).toBe(503)
  expect(await problem()).toMatchObject({ code: 'MQTT_BROKER', advice: expect.stringContaining('--broker') })
  refused.child.kill()
  expect((await refused.exited).code).toBe(0)
  expect(log.join('')).not.toContain('the store failed')

  const first = start('s3cret')
  await expect.poll(readiness).toBe(200)
  const { send } = await plant.device([], { ca: cert, username: 'agent', password: 's3cret' })
  const doc = plant.client().open('plant/press', schema)
  await send('plant/press/cycles', 40, true)
  await expect.poll(() => doc.root.cycles.value).toBe(40)
  expect(await (await fetch(`http://${address}/metrics`)).text()).toContain('joinery_mqtt_written_total 1')
  await send('plant/press/cycles', 42, true)
  first.child.kill('SIGKILL')
  await first.exited
  const second = start('s3cret')
  const program = codeBlocks(GUIDE, 'js')
    .join('')
    .replace('mqtt://localhost:1883', plant.broker.url)
    .replace('http://localhost:8080', plant.server.url)
  const secrets = { MQTT_PASSWORD: 'other', NODE_EXTRA_CA_CERTS: ca }
  const device = spawnCommand(process.execPath, ['--input-type=module', '-e', program], secrets, ROOT)
  expect((await device.exited).code).toBe(0)
  await expect.poll(() => doc.root.cycles.value).toBe(43)
  await plant.server.stop()
  await expect.poll(problem).toMatchObject({ status: 503, code: 'MQTT_SERVER' })
  second.child.kill()
  expect((await second.exited).code).toBe(0)
})

test('invalid options are refused without revealing passwords', async () => {
  const host = `127.0.0.1:${await freePort()}`
  const variables = { MQTT_URL: `mqtt://${host}`, JOINERY_URL: `http://${host}`, TENANT: 'acme' }
  for (const [flag, value, reason] of [
    ['--broker', `mqtt://a:s3cret@${host}`, 'credentials'],
    ['--broker', 'a:s3cret', 'invalid'],
    ['--server', `http://a:s3cret@${host}`, 'credentials'],
    ['--map', file('\na -> b'), 'line 2'],
    ['--tls-ca', file(''), 'does not use TLS'],
  ] as const) {
    const { code, stderr } = await joineryHere(['mqtt', flag, value], variables)
    expect([code, stderr]).toEqual([2, expect.stringContaining(reason)])
    expect(stderr).not.toContain('s3cret')
  }
})

test('says how to install the missing package', async () => {
  const url = (source: string) => `data:text/javascript,${encodeURIComponent(source)}`
  const outside = JSON.stringify({ parentURL: `file://${file('')}` })
  const hook = url(`export const resolve = (name, context, next) => next(name, name === 'mqtt' ? ${outside} : context)`)
  const preload = url(`(await import('node:module')).register(${JSON.stringify(hook)})`)
  const { stderr } = await command(process.execPath, ['--import', preload, joineryCommand(), 'mqtt'])
  expect(stderr).toContain('npm install mqtt')
})
