/** Real processes with keys and TLS. Each pair is connected by its own proxy, so that any two can be disconnected. */

import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { writeIdentity } from '@joinery/node'
import { freePort } from '@joinery/test-servers'
import { generateIdentity } from '@joinery/transport/nodes'
import { closedAddress } from '../../../../scripts/vitest/closed-port.ts'
import { type FaultProxy, openFaultProxy } from '../../../transport/test/support/fault-proxy.ts'
import type { ClusterStats } from '../../src/index.ts'
import { until } from '../clusters.ts'

const SCRIPT = fileURLToPath(new URL('node.mjs', import.meta.url))
const BUILT = fileURLToPath(new URL('../../dist/index.js', import.meta.url))
/** An advertised address that does not exist: nodes connect only through their proxies. */
const NOWHERE = `tcp://${closedAddress}`

export interface Place {
  readonly node: string
  readonly region: string
  readonly clockOffsetMs: number
}

/** Shorter intervals for heartbeats and retries, to speed up the tests. */
const limits = { pingMs: 500, silentMsMax: 4_000, redialMsMax: 500, handshakeMsMax: 3_000 }
/** Logs are compacted early, so that nodes receive snapshots after an interruption. */
const replication = { foldBytesMin: 4_096, antiEntropyMaxMs: 5_000, presenceMs: 200, presenceMsMax: 3_000 }

export class Member {
  readonly place: Place
  readonly store: string
  stderr = ''
  readonly #settings: object
  readonly #url: string
  readonly #join: string[] = []
  #child: ChildProcess | undefined

  constructor(directory: string, place: Place, ports: { readonly api: number; readonly nodes: number }) {
    const at = (name: string) => join(directory, `${place.node}.${name}`)
    this.place = place
    this.store = at('sqlite')
    this.#url = `http://127.0.0.1:${ports.api}`
    this.#settings = {
      ...place,
      limits,
      replication,
      key: at('key'),
      nodes: join(directory, 'nodes'),
      store: this.store,
      port: ports.api,
      listen: `tcp://127.0.0.1:${ports.nodes}`,
      advertise: NOWHERE,
    }
  }

  get name(): string {
    return this.place.node
  }

  /** Uses this proxy from the next start on. */
  dials(proxy: FaultProxy): void {
    this.#join.push(`tcp://127.0.0.1:${proxy.port}`)
  }

  /** Resolves when the node responds. */
  async start(): Promise<void> {
    const child = fork(SCRIPT, [JSON.stringify({ ...this.#settings, join: this.#join })], {
      silent: true,
      execArgv: [],
    })
    this.#child = child
    child.stderr?.on('data', (data) => {
      this.stderr = `${this.stderr}${data}`.slice(-20_000)
    })
    await new Promise<void>((resolve, reject) => {
      child.stdout?.on('data', () => resolve())
      child.once('exit', (code, signal) => {
        if (this.#child === child) this.#child = undefined
        reject(new Error(`${this.name} ended with ${code ?? signal}: ${this.stderr}`))
      })
    })
  }

  /** Resolves when a new node has its cluster's data, and so takes requests. */
  async ready(): Promise<void> {
    await until(async () => (await fetch(`${this.#url}/readyz`)).ok, `${this.name} is ready`)
  }

  async stop(how: 'SIGKILL' | 'SIGTERM' | 'leave'): Promise<void> {
    const child = this.#child
    if (child === undefined) return
    const exited = once(child, 'exit')
    if (how === 'leave') child.send('leave')
    else child.kill(how)
    await exited
  }

  /** Deletes the data of the node. */
  forget(): void {
    for (const end of ['', '-wal', '-shm', '.fence']) rmSync(this.store + end, { force: true })
  }

  /** Undefined without a response: the request may have been executed or not. Throws if it is rejected. */
  async ask<T>(method: string, path: string, body?: object): Promise<T | undefined> {
    let response: Response
    try {
      response = await fetch(this.#url + path, {
        method,
        ...(body !== undefined && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
      })
    } catch {
      return undefined
    }
    const answer = (await response.json()) as T & { readonly code?: string }
    if (!response.ok) throw Object.assign(new Error(`${method} ${path}: ${answer.code}`), { code: answer.code })
    return answer
  }

  async stats(): Promise<ClusterStats> {
    const stats = await this.ask<ClusterStats>('GET', '/v1/stats')
    if (stats === undefined) throw new Error(`${this.name} does not answer: ${this.stderr}`)
    return stats
  }
}

export interface Members {
  readonly all: readonly Member[]
  /** Blocks all traffic between two regions, on existing and new connections. */
  cut(): void
  heal(): void
  /** Resets all connections. */
  reset(): void
  close(): Promise<void>
}

/** Creates members that know each other's keys, without starting them. */
export async function newMembers(directory: string, places: readonly Place[]): Promise<Members> {
  if (!existsSync(BUILT)) throw new Error(`${BUILT} is missing: run npm run build first`)
  const all: Member[] = []
  const ports: number[] = []
  for (const place of places) {
    const identity = generateIdentity()
    writeIdentity(join(directory, `${place.node}.key`), identity)
    appendFileSync(join(directory, 'nodes'), `${place.node} ${identity.publicKey}\n`)
    const nodes = await freePort()
    ports.push(nodes)
    all.push(new Member(directory, place, { api: await freePort(), nodes }))
  }
  const proxies: { readonly proxy: FaultProxy; readonly isAcross: boolean }[] = []
  for (const [i, near] of all.entries()) {
    for (const [k, far] of all.entries()) {
      if (k <= i) continue
      const proxy = await openFaultProxy(ports[k] as number)
      near.dials(proxy)
      proxies.push({ proxy, isAcross: near.place.region !== far.place.region })
    }
  }
  const across = proxies.filter(({ isAcross }) => isAcross)
  return {
    all,
    cut() {
      for (const { proxy } of across) {
        proxy.hold('there')
        proxy.hold('back')
      }
    },
    heal() {
      for (const { proxy } of across) proxy.release()
    },
    reset() {
      for (const { proxy } of proxies) proxy.reset()
    },
    async close() {
      await Promise.all(all.map((member) => member.stop('SIGKILL')))
      await Promise.all(proxies.map(({ proxy }) => proxy.close()))
    },
  }
}
