import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { BrowserContextOptions } from 'playwright-core'
import { afterAll, afterEach, beforeAll, beforeEach, expect } from 'vitest'
import { type ServerProcess, startServer } from '../../../packages/client/test/support/server-process.ts'
import { startBrowser, type TestBrowser } from '../../../scripts/browser/chromium.ts'
import { come, type Visitor } from '../../todo/test/people.ts'
import { pathsOf } from '../src/model/vertices.ts'
import { User } from './user.ts'

const directory = mkdtempSync(join(tmpdir(), 'joinery-map-'))
const start = (port?: number) =>
  startServer(`sqlite:${join(directory, 'map.sqlite')}`, port, ['--demo', '--demo-people'])
const visitors: Visitor[] = []
export let server: ServerProcess
let browser: TestBrowser
let maps = 0

beforeAll(async () => {
  server = await start()
  browser = await startBrowser()
})
beforeEach(async () => {
  maps += 1
  if (!server.isRunning) await restartServer()
  await putAsAnn('', { type: 'doc', value: {} })
  await grantBen('writer')
})
afterEach(async () => {
  for (const { context } of visitors) await context.close()
  expect(visitors.splice(0).flatMap(({ complaints }) => complaints)).toEqual([])
})
afterAll(async () => {
  await browser?.remove()
  await server?.stop()
  rmSync(directory, { recursive: true })
})

export const grantBen = (role: string) => putAsAnn('/access/user:ben', { role })

async function putAsAnn(path: string, body: object): Promise<void> {
  const [ann] = await (await fetch(`${server.url}/people.json`)).json()
  const headers = { Authorization: `Bearer ${ann.token}`, 'X-Node-ID': 'ann/test', 'Content-Type': 'application/json' }
  const request = { method: 'PUT', headers, body: JSON.stringify(body) }
  const response = await fetch(`${server.url}/v1/docs/map-ann-${maps}${path}`, request)
  expect(response.ok, await response.text()).toBe(true)
}

export async function open(name: string, options: BrowserContextOptions = {}): Promise<User> {
  const visitor = await come(browser, `${server.url}/map/?name=ann-${maps}#5/5/5`, options)
  visitors.push(visitor)
  const user = new User(visitor.page)
  await user.button(name).click()
  await user.sees('Saved')
  return user
}

/** Returns all paths of the export, in whole degrees. */
export async function outlines(user: User): Promise<string[]> {
  const paths = (await user.features()).flatMap(({ geometry }) => pathsOf(geometry))
  return paths.map(({ positions }) => positions.map((each) => each.map(Math.round)).join(' '))
}

export async function restartServer(): Promise<void> {
  server = await start(server.port)
}
