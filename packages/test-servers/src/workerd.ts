/** Runs a Worker in `workerd`, Cloudflare's runtime, on a free loopback port. It can only connect to loopback. */
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { builtinModules, createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { freePort } from './ports.ts'
import { end } from './programs.ts'
import { type WorkerSettings, workerdConfig } from './workerd-config.ts'

/** `entry` is a file to bundle from source. `bundle` is the text of a finished ES module. */
export type WorkerdOptions = WorkerSettings & ({ readonly entry: string | URL } | { readonly bundle: string })

export interface Workerd {
  /** `http://127.0.0.1:PORT` */
  readonly url: string
  readonly port: number
  /** The data directory. The database of an object is `CLASS/ID.sqlite` in it. */
  readonly directory: string
  /** The id of the current process. */
  pid(): number | undefined
  /** Returns the output of all runs, including `console` calls and uncaught exceptions. */
  log(): string
  /** Ends the process, by default with `SIGKILL`, and keeps its data. */
  kill(signal?: NodeJS.Signals): Promise<void>
  /** Kills the process if it is running, and starts it on the same port and data. `changes` apply to this run. */
  restart(changes?: WorkerSettings): Promise<void>
  /** Kills the process and removes its data. */
  stop(): Promise<void>
}

/** CommonJS dependencies load Node's modules with `require`, which an ES module lacks. */
const REQUIRE = "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom('/');"

/** Bundles a Worker with the sources of the workspace's packages, under the export conditions that Wrangler uses. */
export async function bundleWorker(entry: string | URL): Promise<string> {
  const { build } = await import('esbuild')
  const { outputFiles } = await build({
    entryPoints: [entry instanceof URL ? fileURLToPath(entry) : entry],
    bundle: true,
    write: false,
    format: 'esm',
    target: 'es2025',
    conditions: ['@joinery/source', 'workerd', 'worker', 'browser'],
    external: ['cloudflare:*', 'node:*', ...builtinModules],
    logLevel: 'silent',
  })
  const { text } = outputFiles[0]!
  return text.includes('__require(') ? `${REQUIRE}\n${text}` : text
}

/** Starts a Worker and resolves when it listens. Rejects with the output of `workerd` if it fails to start. */
export async function startWorkerd(options: WorkerdOptions): Promise<Workerd> {
  const bundle = 'bundle' in options ? options.bundle : await bundleWorker(options.entry)
  const port = await freePort()
  const root = mkdtempSync(join(tmpdir(), 'joinery-workerd-'))
  const directory = join(root, 'data')
  mkdirSync(directory)
  writeFileSync(join(root, 'worker.js'), bundle)
  const output: string[] = []
  let child: ChildProcess | undefined
  const workerd: Workerd = {
    url: `http://127.0.0.1:${port}`,
    port,
    directory,
    pid: () => child?.pid,
    log: () => output.join(''),
    kill: (signal) => end(child, signal),
    async restart(changes) {
      await end(child)
      writeFileSync(join(root, 'config.capnp'), workerdConfig({ ...options, ...changes }, port))
      child = serve(root, output)
      await listening(child, workerd.log)
    },
    async stop() {
      await end(child)
      rmSync(root, { recursive: true, force: true })
    },
  }
  try {
    await workerd.restart()
    return workerd
  } catch (error) {
    await workerd.stop()
    throw error
  }
}

function serve(root: string, output: string[]): ChildProcess {
  const require = createRequire(import.meta.url)
  const { default: program } = require('workerd') as { default: string }
  const args = ['serve', 'config.capnp', '--experimental', '--verbose', '--control-fd=3']
  // The environment is empty because `WORKERD_*` variables override the configuration.
  const child = spawn(program, args, { cwd: root, env: {}, stdio: ['ignore', 'pipe', 'pipe', 'pipe'] })
  for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', (text) => output.push(text))
  const kill = () => child.kill('SIGKILL')
  process.once('exit', kill)
  return child.once('exit', () => process.off('exit', kill))
}

/** Waits for the message that `workerd` writes to its control descriptor when the socket is ready. */
function listening(child: ChildProcess, log: () => string): Promise<void> {
  return new Promise((resolve, reject) => {
    child.stdio[3]?.once('data', () => resolve())
    child.once('error', reject)
    child.once('close', (code, signal) => reject(new Error(`workerd exited with ${code ?? signal}: ${log()}`)))
  })
}
