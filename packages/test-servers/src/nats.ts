/** Starts real NATS servers on free ports: a hub, and leaf nodes that communicate through it. */
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { installed } from './installed.ts'
import { freePorts } from './ports.ts'
import { end } from './programs.ts'

const READY_MS_MAX = 60_000
const LOOK_MS = 20

export interface NatsSite {
  readonly name: string
  readonly url: string
  /** The JetStream storage directory. */
  readonly directory: string
  /** The URL of the HTTP monitoring endpoint. */
  readonly monitor: string
  /** Stops the server gracefully, or simulates a crash with `SIGKILL`. */
  stop(signal?: 'SIGTERM' | 'SIGKILL'): Promise<void>
  /** Restarts the server with the same data and ports. Resolves when it is healthy. */
  start(): Promise<void>
}

export interface NatsSites {
  readonly hub: NatsSite
  readonly leaves: readonly NatsSite[]
  /** Resolves once the hub sees all leaves. */
  linked(): Promise<void>
  /** Stops all servers and removes their data. */
  remove(): Promise<void>
}

export interface NatsSitesOptions {
  readonly leaves: readonly string[]
  /** Whether each site has a JetStream domain. Sites cannot fetch from each other without one. Default true. */
  readonly domains?: boolean
  /** Whether leaf links forward the operations subject, as other kinds of agent require. Defaults to `!domains`. */
  readonly isOpen?: boolean
  /** The subject on which operations are published. Leaf links block it unless `isOpen` is set. */
  readonly subject?: string
  /** The path of a `nats-server` binary to use instead of the installed one. */
  readonly program?: string
  /** Extra configuration for each site, by site name. */
  readonly settings?: Readonly<Record<string, string>>
}

export async function startNatsSites({
  leaves: names,
  domains = true,
  isOpen = !domains,
  subject = 'rep.kv.ops',
  program = installed('nats-server'),
  settings = {},
}: NatsSitesOptions): Promise<NatsSites> {
  const directory = mkdtempSync(join(tmpdir(), 'joinery-nats-'))
  const ports = await freePorts(3 + 2 * names.length)
  const [hubPort = 0, hubMonitor = 0, leafPort = 0] = ports
  const server = (name: string, port: number, monitor: number, links: string): Server =>
    new Server({ name, port, monitor, more: `${links}\n${settings[name] ?? ''}`, program, directory, domains })
  const hub = server('hub', hubPort, hubMonitor, `leafnodes { listen: "127.0.0.1:${leafPort}" }`)
  const kept = `["${subject}", "${subject}.>"]`
  // Without domains, operations can reach other sites only over the links, so the links are open by default.
  const denied = !isOpen ? `, deny_imports: ${kept}, deny_exports: ${kept}` : ''
  const remote = `url: "nats-leaf://127.0.0.1:${leafPort}"${denied}`
  const links = `leafnodes { reconnect: 1, remotes: [ { ${remote} } ] }`
  const leaves = names.map((name, i) => server(name, ports[3 + 2 * i] as number, ports[4 + 2 * i] as number, links))
  const all = [hub, ...leaves]
  const remove = async (): Promise<void> => {
    await Promise.all(all.map((each) => each.stop('SIGKILL')))
    rmSync(directory, { recursive: true, force: true })
  }
  const linked = (): Promise<void> =>
    until('all NATS leaf nodes are connected', async () => {
      const answer = await fetch(`${hub.monitor}/leafz`)
      const { leafnodes } = (await answer.json()) as { readonly leafnodes: number }
      return leafnodes === names.length
    })
  try {
    await Promise.all(all.map((each) => each.start()))
    await linked()
  } catch (error) {
    await remove()
    throw error
  }
  return { hub, leaves, linked, remove }
}

interface ServerOptions {
  readonly name: string
  readonly port: number
  readonly monitor: number
  /** Additional configuration: the leaf node links and any site-specific settings. */
  readonly more: string
  readonly program: string
  readonly directory: string
  readonly domains: boolean
}

class Server implements NatsSite {
  readonly name: string
  readonly url: string
  readonly directory: string
  readonly monitor: string
  readonly #program: string
  readonly #config: string
  #process: ChildProcess | undefined

  constructor({ name, port, monitor, more, program, directory, domains }: ServerOptions) {
    this.name = name
    this.url = `nats://127.0.0.1:${port}`
    this.monitor = `http://127.0.0.1:${monitor}`
    this.directory = join(directory, name)
    this.#program = program
    this.#config = join(directory, `${name}.conf`)
    const lines = [
      `server_name: "${name}"`,
      `listen: "127.0.0.1:${port}"`,
      `http: "127.0.0.1:${monitor}"`,
      `jetstream { store_dir: "${this.directory}"${domains ? `, domain: "${name}"` : ''} }`,
      more,
    ]
    writeFileSync(this.#config, `${lines.join('\n')}\n`)
  }

  async start(): Promise<void> {
    const server = spawn(this.#program, ['-c', this.#config], { stdio: ['ignore', 'ignore', 'pipe'] })
    this.#process = server
    let said = ''
    server.stderr.on('data', (chunk) => {
      said = (said + chunk).slice(-10_000)
    })
    await until(`${this.name} is healthy`, async () => {
      if (server.exitCode !== null) throw new Error(`nats-server exited with code ${server.exitCode}: ${said}`)
      return await fetch(`${this.monitor}/healthz`).then(
        ({ ok }) => ok,
        () => {
          // The server is not listening yet, so `until` retries.
          return false
        },
      )
    })
  }

  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    await end(this.#process, signal)
  }
}

async function until(what: string, isTrue: () => Promise<boolean>): Promise<void> {
  const endMs = performance.now() + READY_MS_MAX
  while (!(await isTrue())) {
    if (performance.now() > endMs) throw new Error(`timed out waiting for the condition "${what}"`)
    await delay(LOOK_MS)
  }
}
