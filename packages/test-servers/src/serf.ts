/** Runs a local cluster of real Serf agents for tests and benchmarks. */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { installed } from './installed.ts'
import { freePorts } from './ports.ts'
import { end } from './programs.ts'

export interface SerfAgents {
  /** Each agent's RPC address, as `HOST:PORT`. */
  readonly addresses: readonly string[]
  /** Kills an agent to simulate a crash. */
  kill(index: number): Promise<void>
  /** Restarts an agent on the same addresses. */
  restart(index: number): Promise<void>
  stop(): Promise<void>
}

export interface SerfAgentsOptions {
  readonly count: number
  /** The key that RPC clients must present. */
  readonly authKey?: string
  /** Tags to set on every agent, as with `-tag NAME=VALUE`. */
  readonly tags?: Readonly<Record<string, string>>
}

const program = (): string => installed('serf')

/** Returns the installed Serf version, or undefined if Serf is missing. */
export async function serfVersion(): Promise<string | undefined> {
  try {
    const { stdout } = await promisify(execFile)(program(), ['version'])
    return /v?(\d+\.\d+\.\d+\S*)/.exec(stdout)?.[1]
  } catch {
    // Ignore the error: tests that need Serf fail with installation advice when they try to start it.
    return undefined
  }
}

/** Starts the agents, and resolves when all are running. */
export async function startSerfAgents({ count, authKey, tags = {} }: SerfAgentsOptions): Promise<SerfAgents> {
  const directory = mkdtempSync(join(tmpdir(), 'joinery-serf-'))
  const config = join(directory, 'agent.json')
  writeFileSync(config, JSON.stringify({ tags, ...(authKey !== undefined && { rpc_auth: authKey }) }))
  const ports = await freePorts(2 * count)
  const addresses = ports.map((port) => `127.0.0.1:${port}`)
  const agents: ChildProcess[] = []
  const start = async (index: number): Promise<void> => {
    const own = [`-node=agent${index}`, `-bind=${addresses[count + index]}`, `-rpc-addr=${addresses[index]}`]
    const others = addresses.slice(count).filter((_, i) => i !== index)
    const args = ['agent', ...own, '-profile=local', `-config-file=${config}`, '-retry-interval=1s']
    agents[index] = await startSerf([...args, ...others.map((other) => `-retry-join=${other}`)])
  }
  const kill = (index: number): Promise<void> => end(agents[index])
  const stop = async (): Promise<void> => {
    await Promise.all(agents.map((_, i) => kill(i)))
    rmSync(directory, { recursive: true, force: true })
  }
  try {
    await Promise.all(Array.from({ length: count }, (_, i) => start(i)))
  } catch (error) {
    await stop()
    throw error
  }
  return { addresses: addresses.slice(0, count), kill, restart: start, stop }
}

/** Runs `serf agent …` and resolves when it is running. Throws with installation advice if Serf is missing. */
export async function startSerf(args: readonly string[]): Promise<ChildProcess> {
  const agent = spawn(program(), args)
  let said = ''
  await new Promise<void>((resolve, reject) => {
    const hear = (chunk: unknown): void => {
      said = (said + chunk).slice(-10_000)
      if (said.includes('Serf agent running!')) resolve()
    }
    agent.stdout.on('data', hear)
    agent.stderr.on('data', hear)
    agent.once('error', reject)
    agent.once('exit', (code) => reject(new Error(`serf exited with code ${code}: ${said}`)))
  })
  return agent
}
