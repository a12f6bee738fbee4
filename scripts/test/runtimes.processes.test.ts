// Release test: installs the package, and needs Bun and Deno.
/** Runs the programs in `runtimes/` with the packed package on Bun, Deno and `workerd`. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdtempSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort, installed, startWorkerd } from '@joinery/test-servers'
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { archivePackage } from '../package/archive.mjs'
import { root } from '../package/packages.mjs'
import { codeBlocks } from '../vitest/guides.ts'
import { createProject, npmInstall } from '../vitest/npm.ts'
import { temporaryDirectory } from '../vitest/temporary-directory.ts'

const app = temporaryDirectory()
const SERVE = ['../node_modules/joinery/lib/cli/bin/joinery.js', 'serve', '--addr']
/** Turns off update checks and crash reports. */
const env = { HOME: app, NO_COLOR: '1', DENO_NO_UPDATE_CHECK: '1', DO_NOT_TRACK: '1' }
const size = 100_000

beforeAll(async () => {
  cpSync(join(import.meta.dirname, 'runtimes'), app, { recursive: true })
  createProject(app)
  await npmInstall(app, '--ignore-scripts', archivePackage(root, app))
}, 600_000)

const newFolder = () => mkdtempSync(join(app, 'run-'))

function start(program: string, args: readonly string[], cwd: string) {
  const child = spawn(program, args, { cwd, env })
  const closed = once(child, 'close')
  let output = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      output += chunk
    })
  }
  const kill = async () => {
    child.kill('SIGKILL')
    await closed
  }
  onTestFinished(kill)
  return {
    child,
    kill,
    prints: (text: string) => expect.poll(() => output).toContain(text),
    /** Waits for a successful exit, and returns the output. */
    async succeeds() {
      await expect.poll(() => child.exitCode === 0 || output).toBe(true)
      await closed
      return output
    },
  }
}

/** Starts an action of `sockets.mjs`. `ended` has the close code and the sizes of the received messages. */
async function act(port: number, action: string, bytes = 1) {
  // The server negotiates compression only with browsers.
  const headers = { 'User-Agent': 'Mozilla/5.0 Chrome/140.0' }
  const socket = new WebSocket(`ws://127.0.0.1:${port}/?${action}`, { headers })
  const sizes: number[] = []
  socket.on('message', (data: Buffer) => sizes.push(data.length))
  await once(socket, 'open')
  expect(socket.extensions).toBe('permessage-deflate')
  socket.send(new Uint8Array(bytes))
  return { socket, ended: once(socket, 'close').then(([code]) => ({ code, sizes })) }
}

describe.each([
  { name: 'bun', flags: ['--no-install'] },
  { name: 'deno', flags: ['run', '--allow-all', '--cached-only'] },
])('$name', ({ name, flags }) => {
  test.each([
    ['joinery serve', SERVE],
    ['createSyncServer', ['../embedded.mjs']],
  ])('the client and %s sync, and keep their edits after SIGKILL', async (_, serve) => {
    const cwd = newFolder()
    const run = (...args: string[]) => start(installed(name), [...flags, ...args], cwd)
    const address = `127.0.0.1:${await freePort()}`
    const url = `http://${address}`
    const visit = async (word: string) => JSON.parse(await run('../online.mjs', url, word).succeeds())

    const first = run(...serve, address)
    await first.prints('listening')
    expect(await visit('a')).toEqual({ notes: 'a', size })
    await first.kill()

    const offline = run('../offline.mjs', url, 'b')
    await offline.prints('stored')
    await offline.kill()

    const second = run(...serve, address)
    await second.prints('listening')
    // Read before the client returns, since it would restore whatever the server had lost.
    const stored = await fetch(`${url}/v1/docs/trip`, { headers: { 'X-Tenant-ID': 'home', 'X-Node-ID': 'test' } })
    expect(await stored.json()).toMatchObject({ value: { notes: 'a' } })
    expect(await visit('c')).toEqual({ notes: 'abc', size })
    second.child.kill('SIGTERM')
    await second.succeeds()
  })

  test('a client renews a rejected token', async () => {
    await start(installed(name), [...flags, 'renew.mjs'], app).succeeds()
  })

  test('WebSockets deliver their last frames, limit messages, report backpressure and shut down', async () => {
    const port = await freePort()
    const server = start(installed(name), [...flags, 'sockets.mjs', `${port}`], app)
    await server.prints('listening')
    expect(await (await act(port, 'goodbye')).ended).toEqual({ code: 1008, sizes: [1, 100_000, 2] })
    expect(await (await act(port, 'goodbye', 1_001)).ended).toEqual({ code: 1009, sizes: [] })
    const slow = await act(port, 'fill')
    slow.socket.pause()
    await server.prints('waiting: true')
    slow.socket.resume()
    expect(await slow.ended).toEqual({ code: 1000, sizes: Array(32).fill(1_000_000) })
    expect(await (await act(port, 'stop')).ended).toEqual({ code: 1006, sizes: [] })
    await server.succeeds()
  })
})

async function workerWithServer(entry: string) {
  const address = `127.0.0.1:${await freePort()}`
  await start(process.execPath, [...SERVE, address], newFolder()).prints('listening')
  const worker = await startWorkerd({ entry, bindings: { SERVER: `http://${address}` } })
  onTestFinished(worker.stop)
  return worker
}

test('the client runs in a Worker, with and without Node compatibility', async () => {
  const worker = await workerWithServer(join(app, 'worker.mjs'))
  const appends = async (body: string, notes: string) => {
    const response = await fetch(worker.url, { method: 'POST', body })
    expect(await response.text(), worker.log()).toBe(JSON.stringify({ notes, size }))
  }
  await appends('a', 'a')
  // Requests share the modules, but cannot use each other's timers and connections.
  await appends('b', 'ab')
  await worker.restart({ compatibilityFlags: [], compatibilityDate: '2025-01-01' })
  await appends('c', 'abc')
  await appends('d', 'abcd')
})

test('the Worker of the guide keeps the edits of concurrent requests', async () => {
  const entry = join(app, 'guide.ts')
  writeFileSync(entry, codeBlocks('docs/guides/client/platforms.md', 'ts')[0]!)
  const { url } = await workerWithServer(entry)
  const order = async (body: string) => (await fetch(url, { method: 'POST', body })).json()
  await Promise.all(['tea', 'tea', 'tea'].map(order))
  expect(await order('cake')).toEqual({ orders: ['tea', 'tea', 'tea', 'cake'] })
})
