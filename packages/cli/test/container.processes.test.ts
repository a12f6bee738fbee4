// Release test: starts every service of deploy/, one after another.
/**
 * The image and the services of `deploy/server/`. Their commands run as real processes, with folders and ports of the
 * test in place of those of the containers.
 */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { freePort, type PostgresServer, startPostgres } from '@joinery/test-servers'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { parse } from 'yaml'
import { npmSettings } from '../../../scripts/vitest/npm.ts'
import { command, ROOT, type Running, spawnCommand } from './joinery.ts'

type Variables = Record<string, string>

interface Services {
  readonly services: {
    readonly server: {
      readonly build: { readonly context: string; readonly dockerfile: string }
      readonly environment: Variables
      readonly ports: readonly string[]
    }
    readonly db: { readonly environment: Variables; readonly healthcheck: { readonly test: readonly string[] } }
  }
}

const FOLDER = join(ROOT, 'deploy/server')
/** The build steps that the test does itself. */
const DONE = ['npm ci', 'npm run build']
const headers = { 'X-Tenant-ID': 'acme', 'X-Node-ID': 'phone', 'Content-Type': 'application/json' }

const port = await freePort()
/** The folder in place of the file system of the container. */
const root = mkdtempSync(join(tmpdir(), 'joinery-image-'))
const environment: Variables = {}
/** Instructions that only describe how a container runs. */
const settings = new Map<string, string>()
let postgres: PostgresServer

beforeAll(async () => {
  let folder = root
  mkdirSync(here('/tmp'))
  for (const [, name = '', value = ''] of instructions()) {
    if (name === 'WORKDIR') {
      folder = here(value)
      mkdirSync(folder, { recursive: true })
    } else if (name === 'RUN' && !DONE.includes(value)) {
      const { code, stderr } = await command('/bin/sh', ['-c', `cd '${folder}' && ${here(value)}`], npmSettings)
      expect([value, code, stderr]).toEqual([value, 0, expect.any(String)])
    } else if (name === 'ENV') {
      const [variable = '', content = ''] = here(value).split(/=(.*)/)
      environment[variable] = content.replace('$PATH', process.env.PATH ?? '')
    } else settings.set(name, value)
  }
}, 300_000)
afterAll(async () => {
  await postgres?.remove()
  rmSync(root, { recursive: true })
})

function instructions(): Iterable<RegExpMatchArray> {
  const lines = readFileSync(join(FOLDER, 'Dockerfile'), 'utf8').replaceAll(/^#.*\n|\\\n\s*/gm, '')
  return lines.matchAll(/^(\w+) (.+)$/gm)
}

/** Replaces the paths of the container. */
function here(text: string): string {
  return text
    .replaceAll(/(?<![\w.])\/(build|tmp|opt|data)\b/g, (path) => (path === '/build' ? ROOT : join(root, path)))
    .replaceAll(':8080', `:${port}`)
    .replaceAll('=node', `=${userInfo().username}`)
}

/** The command of an instruction in exec form. */
function commandOf(name: string): [string, string[]] {
  const [file = '', ...args] = JSON.parse(here(/\[.*\]/.exec(settings.get(name) ?? '')?.[0] ?? '[]')) as string[]
  return [file, args]
}

async function start(variables: Variables, says = /is listening on/): Promise<Running> {
  const server = spawnCommand(...commandOf('CMD'), variables, here(settings.get('VOLUME') ?? ''))
  await server.says(says)
  return server
}

const isHealthy = async (): Promise<boolean> => (await command(...commandOf('HEALTHCHECK'), environment)).code === 0

/** Stops it like `docker stop`. */
async function stop({ child, exited }: Running): Promise<void> {
  child.kill('SIGTERM')
  expect(await exited).toEqual({ code: 0, signal: null })
}

async function createKey(variables: Variables): Promise<string> {
  const { stdout } = await command('joinery', ['keys', 'create', '--tenant', 'acme'], variables)
  return /jk_\S+/.exec(stdout)?.[0] ?? ''
}

test('the image runs a server for other machines, but only with a key', async () => {
  const refused = await command(...commandOf('CMD'), environment)
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('START_ADDRESS_EXPOSED') })
  expect(await isHealthy()).toBe(false)

  const key = await createKey(environment)
  const open = await start(environment, /any machine that can reach/)
  const asked = (more: Variables) => fetch(`http://127.0.0.1:${port}/v1/docs`, { headers: { ...headers, ...more } })
  expect([(await asked({})).status, (await asked({ 'X-API-Key': key })).status]).toEqual([401, 200])
  await stop(open)
})

test('the services run a server on PostgreSQL, which keeps its documents', async () => {
  const given: Variables = { POSTGRES_PASSWORD: 'hunter2-hunter2' }
  const text = readFileSync(join(FOLDER, 'compose.yaml'), 'utf8')
  const filled = text.replaceAll(/\$\{(\w+):[?-][^}]*\}/g, (_, name: string) => JSON.stringify(given[name] ?? ''))
  const { server, db } = (parse(filled) as Services).services
  expect(existsSync(join(FOLDER, server.build.context, server.build.dockerfile))).toBe(true)
  expect(server.ports).toEqual([`127.0.0.1:8080:${settings.get('EXPOSE')}`])

  const { POSTGRES_USER = '', POSTGRES_PASSWORD = '', POSTGRES_DB = '' } = db.environment
  postgres = await startPostgres({
    account: { user: POSTGRES_USER, password: POSTGRES_PASSWORD, database: POSTGRES_DB },
  })
  const database = { PGPORT: new URL(postgres.url).port }
  const [, program = '', ...args] = db.healthcheck.test
  expect((await command(join(postgres.binaries, program), args, database)).code).toBe(0)

  const store = server.environment.STORE?.replace('@db/', '@127.0.0.1/') ?? ''
  const variables = { ...environment, ...server.environment, ...database, STORE: store }
  const url = `http://127.0.0.1:${port}/v1/docs/plan`
  const keyed = { ...headers, 'X-API-Key': await createKey(variables) }
  const first = await start(variables)
  expect(await isHealthy()).toBe(true)
  const body = JSON.stringify({ type: 'lww', value: 'kept' })
  expect((await fetch(url, { method: 'PUT', headers: keyed, body })).status).toBe(201)
  await stop(first)
  const second = await start(variables)
  expect(await (await fetch(url, { headers: keyed })).json()).toMatchObject({ value: 'kept' })
  await stop(second)
})
