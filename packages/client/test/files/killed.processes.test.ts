// Release test: starts many processes.
/**
 * A client and a server that are killed while a file is on its way: it arrives whole, and hardly anything is sent
 * twice.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryDirectory } from '../../../../scripts/vitest/temporary-directory.ts'
import { type FileValue, openFiles } from '../../src/files.ts'
import { client } from '../live/support.ts'
import { startProxy } from '../support/proxy.ts'
import { startServer } from '../support/server-process.ts'

const directory = temporaryDirectory()
const script = fileURLToPath(new URL('files-child.mjs', import.meta.url))
const SIZE = 50_000_000

function start(...args: string[]): { readonly child: ChildProcess; readonly lines: readonly string[] } {
  const child = spawn(process.execPath, [script, ...args], { stdio: ['ignore', 'pipe', 'inherit'] })
  onTestFinished(() => void child.kill('SIGKILL'))
  const lines: string[] = []
  createInterface({ input: child.stdout as NodeJS.ReadableStream }).on('line', (line) => lines.push(line))
  return { child, lines }
}

test('50 MB survive SIGKILL of client and server', async () => {
  const store = `sqlite:${join(directory, 'server.sqlite')}`
  const server = await startServer(store)
  const line = await startProxy(server.port)
  onTestFinished(() => line.close())
  const [folder, path] = [join(directory, 'device'), join(directory, 'film.mp4')]
  const content = randomBytes(SIZE)
  writeFileSync(path, content)

  const sent = (share: number) => expect.poll(() => line.sentBytes, { interval: 1 }).toBeGreaterThan(share * SIZE)
  const first = start(line.url, folder, path)
  await sent(0.3)
  first.child.kill('SIGKILL')
  await once(first.child, 'exit')
  const film = JSON.parse((first.lines[0] as string).slice('added '.length)) as FileValue

  const second = start(line.url, folder)
  await sent(0.6)
  await server.kill()
  const again = await startServer(store, server.port)
  onTestFinished(() => again.stop())
  await expect.poll(() => second.lines).toEqual(['saved'])
  expect(line.sentBytes).toBeLessThan(1.1 * SIZE)

  const reader = client(again.url, 'laptop')
  const plan = await fetch(`${again.url}/v1/docs/plan`, {
    method: 'PUT',
    headers: { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'test', 'Content-Type': 'application/json' },
    body: JSON.stringify({ type: 'lww', value: film }),
  })
  expect(plan.status).toBe(201)
  const files = openFiles(reader)
  onTestFinished(() => files.close())
  expect(Buffer.from(await (await files.read('plan', film)).arrayBuffer()).equals(content)).toBe(true)
})
