/** `joinery webhooks` against a running server, with a receiver on this machine. */
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { joineryHere, serve, temporaryDirectory } from './joinery.ts'

interface Received {
  readonly type: string
  readonly data: { readonly document?: string; readonly version?: number }
}

/** @param port 0 for any. */
async function startReceiver(port: number, received: Received[]): Promise<Server> {
  const receiver = createServer(async (request, response) => {
    received.push(JSON.parse(Buffer.concat(await request.toArray()).toString()) as Received)
    response.end()
  })
  await new Promise<void>((resolve) => receiver.listen(port, '127.0.0.1', resolve))
  onTestFinished(() => void receiver.close())
  return receiver
}

const portOf = (receiver: Server): number => (receiver.address() as AddressInfo).port

test('add, test, list and remove', async () => {
  const received: Received[] = []
  const address = `http://127.0.0.1:${portOf(await startReceiver(0, received))}/`
  const server = await serve(['--store', 'memory:', '--addr', '127.0.0.1:0', '--private-webhooks'])
  const webhooks = (...args: string[]) => joineryHere(['webhooks', ...args, '--url', server.url, '--tenant', 'acme'])
  const added = await webhooks('add', address, '--documents', 'plans/*')
  expect(added.stdout).toMatch(/^whsec_[\w+/]{43}=\n$/)
  const id = /wh_\w+/.exec(added.stderr)?.[0] ?? ''
  expect((await webhooks('test', id)).stdout).toBe('delivered\tstatus 200\n')
  expect(received).toMatchObject([{ type: 'webhook.test' }])
  expect((await webhooks('ls')).stdout).toBe(`${id}\t${address}\tplans/*\tok\n`)
  expect(await webhooks('rm', id)).toMatchObject({ code: 0, stdout: '' })
  expect(await webhooks('rm', id)).toMatchObject({ code: 2, stderr: expect.stringContaining('WEBHOOK_UNKNOWN') })
  const failing = JSON.parse((await webhooks('add', `${server.url}/nowhere`, '--json')).stdout)
  const failed = await webhooks('test', failing.id, '--json')
  expect([failed.code, JSON.parse(failed.stdout).delivered]).toEqual([2, false])
  expect(await server.stop()).toBe(0)
})

test('refused events are listed with the answer, and sent again on request', async () => {
  const received: string[] = []
  let isMended = false
  const receiver = createServer(async (request, response) => {
    const { data } = JSON.parse(Buffer.concat(await request.toArray()).toString()) as Received
    response.statusCode = isMended ? 200 : 500
    if (isMended) received.push(data.document ?? '')
    response.end('no such plan')
  })
  await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void receiver.close())
  const server = await serve(['--store', 'memory:', '--addr', '127.0.0.1:0', '--private-webhooks'])
  const webhooks = (...args: string[]) => joineryHere(['webhooks', ...args, '--url', server.url, '--tenant', 'acme'])
  const { stderr } = await webhooks('add', `http://127.0.0.1:${portOf(receiver)}/`)
  const id = /wh_\w+/.exec(stderr)?.[0] ?? ''
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'n', 'Content-Type': 'application/json' }
  await fetch(`${server.url}/v1/docs/a`, { method: 'PUT', headers, body: '{"type":"lww","value":1}' })
  const refused = async () => (await webhooks('refused', id)).stdout
  await expect.poll(refused).toMatch(/^a\tdocument.created 1\t.*status 500\tno such plan\n$/)
  isMended = true
  expect((await webhooks('replay', id, '--last', '1h')).stdout).toContain(id)
  await expect.poll(() => received).toContain('a')
  await expect.poll(refused).toBe('')
  expect(await server.stop()).toBe(0)
})

test('events that wait while the server is killed are sent after its restart', async () => {
  const received: Received[] = []
  const receiver = await startReceiver(0, received)
  const port = portOf(receiver)
  const options = [
    '--store',
    `sqlite:${join(temporaryDirectory(), 'a.sqlite')}`,
    '--addr',
    '127.0.0.1:0',
    '--private-webhooks',
  ]
  const server = await serve(options)
  const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'n', 'Content-Type': 'application/json' }
  const put = async (id: string, value: number): Promise<void> => {
    const body = JSON.stringify({ type: 'lww', value })
    expect((await fetch(`${server.url}/v1/docs/${id}`, { method: 'PUT', headers, body })).ok).toBe(true)
  }
  await joineryHere(['webhooks', 'add', `http://127.0.0.1:${port}/`, '--url', server.url, '--tenant', 'acme'])
  await put('a', 1)
  const latest = () => Object.fromEntries(received.map(({ data }) => [data.document, data.version]))
  await expect.poll(latest).toEqual({ a: 1 })
  receiver.closeAllConnections()
  await new Promise((resolve) => receiver.close(resolve))
  for (let value = 2; value <= 5; value += 1) for (const id of ['a', 'b']) await put(id, value)
  server.signal('SIGKILL')
  await server.exited
  await startReceiver(port, received)
  const again = await serve(options)
  await expect.poll(latest).toEqual({ a: 5, b: 4 })
  expect(await again.stop()).toBe(0)
})
