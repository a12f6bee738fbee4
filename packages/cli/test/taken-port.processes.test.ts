/** If a port is in use, a server fails before it creates a store. */
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { type AddressInfo, createServer, type Server } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { closedAddress } from '../../../scripts/vitest/closed-port.ts'
import { joinery, joineryHere, temporaryDirectory } from './joinery.ts'

const FREE = '127.0.0.1:0'
let server: Server
let taken: string

beforeAll(async () => {
  server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  taken = `127.0.0.1:${(server.address() as AddressInfo).port}`
})
afterAll(() => void server.close())

test.each([
  ['serve', () => ['--addr', taken]],
  ['catalog serve', () => ['--addr', taken, '--node-id', 'a']],
  ['catalog serve', () => ['--addr', FREE, '--node-id', 'a', '--secret', 'secret', '--listen', `tcp://${taken}`]],
  ['catalog serve', () => ['--addr', FREE, '--node-id', 'a', '--secret', 'secret', '--libp2p', multiaddr()]],
  ['cluster start', () => ['--addr', taken, '--name', 'a', '--secret', 'secret', '--listen', `tcp://${FREE}`]],
  ['cluster start', () => ['--addr', FREE, '--name', 'a', '--secret', 'secret', '--listen', `tcp://${taken}`]],
  ['node start', () => ['--name', 'a', '--secret', 'secret', '--listen', `ws://${taken}/nodes`]],
])('%s makes nothing', async (command, flags) => {
  const directory = temporaryDirectory()
  const secret = join(directory, 'secret')
  await joineryHere(['node', 'keygen', '--secret', secret])
  const given = flags().map((flag) => (flag === 'secret' ? secret : flag))
  const { code, stderr } = await joineryHere([
    ...command.split(' '),
    ...given,
    '--store',
    `sqlite:${join(directory, 'new.sqlite')}`,
  ])
  expect(stderr).toMatch(/START_ADDRESS_UNAVAILABLE|TRANSPORT_UNAVAILABLE/)
  expect(code).toBe(1)
  expect(readdirSync(directory)).toEqual(['secret'])
})

test('the NATS agent fails before it connects', async () => {
  const nowhere = ['--nats-url', `nats://${closedAddress}`, '--node-id', 'a']
  const { code, stderr } = await joineryHere(['nats-kv', 'sync', ...nowhere, '--metrics-addr', taken])
  expect([code, stderr]).toEqual([1, expect.stringContaining('START_ADDRESS_UNAVAILABLE')])
})

test('a node exits if it cannot open its control socket', async () => {
  const secret = join(temporaryDirectory(), 'secret')
  await joineryHere(['node', 'keygen', '--secret', secret])
  const node = ['--name', 'a', '--secret', secret, '--listen', `tcp://${FREE}`, '--store', 'memory:']
  const { code, stderr } = await joinery(['node', 'start', ...node, '--control', secret])
  expect([code, stderr]).toEqual([1, expect.stringContaining('is not a socket')])
})

function multiaddr(): string {
  return `/ip4/127.0.0.1/tcp/${taken.split(':')[1]}`
}
