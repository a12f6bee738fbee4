// Release test: compiles and starts the programs of a guide.
/** The programs in docs/guides/embedding.md compile, and serve signed-in users. */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { createClient } from '@joinery/client'
import { defineSchema, lww, orMap } from '@joinery/core'
import { createSyncServer } from '@joinery/server'
import { freePort } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { discard } from '../../packages/client/test/support/discard.ts'
import { codeBlocks, readGuide } from '../vitest/guides.ts'

const run = promisify(execFile)
const root = join(import.meta.dirname, '..', '..')
const page = readGuide('docs/guides/embedding.md')
const programs = [...page.matchAll(/```ts\n([\s\S]*?)```/g)].map((match) => match[1] as string)
const [first = ''] = programs
const servers = ['node:http', 'express', 'fastify', 'hono']
const schema = defineSchema({ title: lww<string>() })
let directory = ''
let running: ChildProcess | undefined

/** The modules that the programs import: sessions, and the first program with a path. */
const SESSION = `
const user = { team: 'home', teams: ['home'] }
export const userOf = async (cookie: string | null) => (cookie === 'session=ann' ? user : undefined)
`
const asModule = first
  .replace('const sync', 'export const sync')
  .replace("store: 'sqlite:app.sqlite'", "path: '/sync', store: 'memory:'")
  .replace(/^createServer\(.*\n/m, '')
  .replace(/^import .* 'node:http'\n/m, '')

beforeAll(async () => {
  directory = mkdtempSync(join(root, '.joinery-embedding-'))
  const sources = {
    session: SESSION,
    sync: asModule,
    cluster: codeBlocks('docs/guides/cluster.md', 'ts').join(''),
    ...programs.map((text) => text.replace('3000', 'Number(process.env.PORT)')),
  }
  for (const [name, text] of Object.entries(sources)) writeFileSync(join(directory, `${name}.ts`), text)
  const compilerOptions = {
    target: 'es2025',
    module: 'nodenext',
    strict: true,
    noUncheckedIndexedAccess: true,
    skipLibCheck: true,
    types: ['node'],
  }
  writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify({ compilerOptions, include: ['*.ts'] }))
  const compiled = run(join(root, 'node_modules', '.bin', 'tsc'), ['-p', directory])
  const { stdout } = await compiled.catch((error: { stdout: string }) => error)
  expect(stdout).toBe('')
})

afterAll(() => {
  running?.kill('SIGTERM')
  rmSync(directory, { recursive: true, force: true })
})

test.each(servers)('the program for %s serves signed-in users', async (framework) => {
  const at = programs.findIndex((text) => text.includes(`from '${framework}'`))
  const port = await freePort()
  const child = spawn(process.execPath, [join(directory, `${at}.js`)], {
    cwd: directory,
    env: { ...process.env, PORT: `${port}` },
    stdio: ['ignore', 'inherit', 'inherit'],
  })
  running = child
  const url = `http://127.0.0.1:${port}${at === 0 ? '' : '/sync'}`
  const open = (cookie: string) =>
    createClient({
      url,
      tenant: 'home',
      nodeId: 'phone',
      openSocket: (to) => new WebSocket(to, { headers: { cookie } }) as never,
      limits: { connectRetryMsMax: 200 },
    })
  const [ann, eve] = [open('session=ann'), open('session=eve')]
  const doc = ann.open('cake', schema)
  await doc.ready
  doc.change(({ title }) => title.set('Cake'))
  await doc.saved()
  await expect.poll(() => eve.status.lastError?.code).toBe('CLIENT_UNAUTHENTICATED')
  await Promise.all([ann.close(), eve.close()])
  const ended = new Promise((resolve) => child.once('exit', resolve))
  child.kill('SIGTERM')
  await ended
})

test('the application reads and writes documents', async () => {
  const at = programs.findIndex((text) => text.includes('sync.openSocket'))
  const { stdout } = await run(process.execPath, [join(directory, `${at}.js`)], { cwd: directory })
  expect(stdout).toBe(/```text\n([\s\S]*?)```/.exec(page)?.[1])
})

test.each([
  ['user:guest1/2', false, true],
  ['user:guest1/2', true, false],
  ['user:ann/1', false, false],
  ['user:ann/2', false, false],
  ['user:guest10/1', false, false],
])('a guest writes the comment %s (locked: %s, accepted: %s)', async (key, isLocked, isAccepted) => {
  const at = programs.findIndex((text) => text.includes('guestsComment'))
  const { guestsComment: policy } = await import(join(directory, `${at}.js`))
  const sync = await createSyncServer({
    store: 'memory:',
    policy,
    authenticate: (_, { node }) => ({ tenant: 'home', user: node, role: 'writer' }),
  })
  const server = createServer(sync.handler).on('upgrade', sync.upgrade).listen(0, '127.0.0.1')
  onTestFinished(() => sync.close().finally(() => server.close()))
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const open = async (nodeId: string) => {
    const client = createClient({ url, tenant: 'home', nodeId, openSocket: (to) => new WebSocket(to) as never })
    onTestFinished(() => discard(client))
    const doc = client.open('post', defineSchema({ locked: lww<boolean>(), comments: orMap(lww<string>()) }))
    await doc.loaded
    return doc
  }
  const ann = await open('ann')
  ann.change(({ locked, comments }) => {
    locked.set(isLocked)
    comments.set('user:ann/1', 'first')
  })
  await ann.saved()
  const guest = await open('guest1')
  guest.change(({ comments }) => comments.set(key, 'second'))
  const [outcome] = await Promise.allSettled([guest.saved()])
  expect(outcome.status).toBe(isAccepted ? 'fulfilled' : 'rejected')
})
