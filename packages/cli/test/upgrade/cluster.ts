/** Three addresses on one PostgreSQL, at each of which a server of the released version or of this one can run. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createDatabase, freePorts, joineryCommand } from '@joinery/test-servers'
import { expect, onTestFinished } from 'vitest'
import { ROOT, type Serving, serve, temporaryDirectory } from '../joinery.ts'
import { ClientProcess } from './client-process.ts'

export type Version = 'old' | 'new'

export const SERVERS: readonly number[] = [0, 1, 2]

/** Servers say so of others that stop or are busy, and do their work. */
const HARMLESS = /the home of a document did not store a write, so this server does|no connection with the server at/

export class Cluster {
  readonly urls: readonly string[]
  readonly #ports: readonly number[]
  readonly #roots: Readonly<Record<Version, string>>
  readonly store: string
  readonly #secret = join(temporaryDirectory(), 'secret')
  readonly #servers: Serving[] = []
  /** What stopped servers have logged. */
  readonly #logged: string[] = []

  constructor(store: string, ports: readonly number[], released: string) {
    this.store = store
    this.#ports = ports
    this.#roots = { old: released, new: ROOT }
    this.urls = SERVERS.map((i) => `http://127.0.0.1:${ports[i]}`)
    writeFileSync(this.#secret, 'a secret of at least thirty-two bytes', { mode: 0o600 })
  }

  async start(i: number, version: Version): Promise<void> {
    const peers = ['--peer-addr', `127.0.0.1:${this.#ports[i + SERVERS.length]}`, '--peer-secret', this.#secret]
    // Short histories: both versions read snapshots of each other.
    const args = ['--store', this.store, '--addr', `127.0.0.1:${this.#ports[i]}`, '--keep-history', '20']
    const program = version === 'new' ? joineryCommand() : join(this.#roots.old, 'packages/cli/bin/joinery.js')
    this.#servers[i] = await serve([...args, ...(version === 'new' ? peers : [])], {}, ['serve'], program)
  }

  async stop(i: number): Promise<void> {
    const server = this.#servers[i]
    expect(await server?.stop()).toBe(0)
    this.#logged.push(server?.stderr() ?? '')
  }

  async replace(i: number, version: Version): Promise<void> {
    await this.stop(i)
    await this.start(i, version)
  }

  /** Starts a client that connects to these servers, by default to all in turn. */
  async client(version: Version, node: string, servers: readonly number[] = SERVERS): Promise<ClientProcess> {
    const urls = servers.map((i) => this.urls[i] as string)
    const client = new ClientProcess(this.#roots[version], node, urls)
    await client.started()
    return client
  }

  /** Errors that any server has logged. */
  get errors(): readonly string[] {
    const lines = [...this.#logged, ...this.#servers.map((server) => server.stderr())].join('').split('\n')
    return lines.filter((line) => /"level":[56]0/.test(line) && !HARMLESS.test(line))
  }
}

/** @param released The folder of the released version. */
export async function openCluster(released: string): Promise<Cluster> {
  const postgres = await createDatabase()
  onTestFinished(() => postgres.remove())
  return new Cluster(postgres.url, await freePorts(2 * SERVERS.length), released)
}
