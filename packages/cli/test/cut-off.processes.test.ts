// Release test: starts many processes.
/**
 * A server that has lost its database misses a sign-out. It must not serve that person, through its peer or afterwards.
 */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { createClient } from '@joinery/client'
import { openSocket } from '@joinery/client/node'
import { defineSchema, list } from '@joinery/core'
import { createDatabase, freePort } from '@joinery/test-servers'
import { SignJWT } from 'jose'
import { expect, onTestFinished, test } from 'vitest'
import { discard } from '../../client/test/support/discard.ts'
import { type Serving, serve, temporaryDirectory } from './joinery.ts'

const SECRET = 'a secret of at least thirty-two bytes'
const schema = defineSchema({ items: list<string>() })

/** Another way to a database, which can be interrupted. */
async function startLink(database: string) {
  const url = new URL(database)
  const port = Number(url.port)
  const sockets = new Set<Socket>()
  let isOpen = true
  const proxy = createServer((socket) => {
    sockets.add(socket)
    if (isOpen) pipeline(socket, connect(port, '127.0.0.1'), socket, () => sockets.delete(socket))
    else socket.destroy()
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void proxy.close())
  url.port = String((proxy.address() as AddressInfo).port)
  const setOpen = (open: boolean): void => {
    isOpen = open
    if (!open) for (const socket of sockets) socket.destroy()
  }
  return { url: url.href, setOpen }
}

async function start(store: string, hasPeers: boolean): Promise<Serving> {
  const file = join(temporaryDirectory(), 'secret')
  writeFileSync(file, SECRET, { mode: 0o600 })
  const tokens = [
    '--jwt-secret-file',
    file,
    '--jwt-issuer',
    'https://login.example',
    '--jwt-audience',
    'app',
    '--jwt-role-claim',
    'role',
  ]
  const peers = hasPeers ? ['--peer-addr', `127.0.0.1:${await freePort()}`, '--peer-secret', file] : []
  return serve(['--store', store, ...tokens, ...peers])
}

async function signIn({ url }: Serving, sub: string) {
  const token = await new SignJWT({ iss: 'https://login.example', aud: 'app', tenant: 'acme', sub, role: 'writer' })
    .setIssuedAt()
    .setExpirationTime('10m')
    .setProtectedHeader({ alg: 'HS256' })
    .sign(Buffer.from(SECRET))
  const client = createClient({ url, tenant: 'acme', nodeId: sub, auth: async () => token, openSocket })
  onTestFinished(() => discard(client))
  // Each server is the home of some of them.
  const docs = Array.from({ length: 8 }, (_, n) => client.open(`plan-${n}`, schema))
  await Promise.all(docs.map(({ loaded }) => loaded))
  const write = (item: string): void => {
    for (const doc of docs) doc.change(({ items }) => items.push(item))
  }
  const headers = { Authorization: `Bearer ${token}`, 'X-Node-ID': 'curl' }
  return {
    client,
    docs,
    write,
    save: (item: string) => Promise.all([write(item), ...docs.map((doc) => doc.saved())]),
    items: () => new Set(docs.flatMap((doc) => doc.toJSON().items)),
    ask: async (at: Serving, method: string, path: string, body?: string) =>
      (
        await fetch(`${at.url}/v1/${path}`, {
          method,
          headers: { ...headers, 'Content-Type': 'application/json' },
          body,
        })
      ).status,
  }
}

test.each([
  ['with', true],
  ['without', false],
])('%s peers', { timeout: 120_000 }, async (_, hasPeers) => {
  const postgres = await createDatabase()
  onTestFinished(() => postgres.remove())
  const link = await startLink(postgres.url)
  const [whole, cutOff] = [await start(postgres.url, hasPeers), await start(link.url, hasPeers)]
  const ben = await signIn(whole, 'ben')
  await ben.save('before')
  const [ann, cleo] = [await signIn(cutOff, 'ann'), await signIn(cutOff, 'cleo')]
  await ann.save('before')

  link.setOpen(false)
  expect(await ann.ask(whole, 'DELETE', 'people/user:ann/tokens')).toBe(200)
  await expect.poll(() => cutOff.stdout() + cutOff.stderr()).toContain('sign-outs could not be read')
  await ben.save('secret')
  ann.write('late')
  cleo.write('meanwhile')
  const puts = ann.docs.map((_, n) => ann.ask(cutOff, 'PUT', `docs/new-${n}`, '{"type":"lww","value":1}'))
  expect(new Set(await Promise.all(puts))).toEqual(new Set([503]))

  link.setOpen(true)
  await expect.poll(() => ann.client.status.lastError?.code).toBe('CLIENT_UNAUTHENTICATED')
  await cleo.save('after')
  await expect.poll(ben.items).toEqual(new Set(['before', 'secret', 'meanwhile', 'after']))
  await expect.poll(cleo.items).toEqual(ben.items())
  expect(ann.items()).toEqual(new Set(['before', 'late']))
})
