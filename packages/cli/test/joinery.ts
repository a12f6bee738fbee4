/** Runs the built command in a separate process, with a free port and a temporary directory. */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { joineryCommand } from '@joinery/test-servers'
import { cleanUpAfterEach, directoryForTest } from '../../../scripts/vitest/cleanup.ts'
import { patienceMs } from '../../../scripts/vitest/patience.ts'
import { until } from '../../../scripts/vitest/until.ts'
import { startHere } from './start-here.ts'

export const ROOT: string = fileURLToPath(new URL('../../../', import.meta.url))

const running = new Set<ChildProcess>()

cleanUpAfterEach(() => {
  for (const child of running) child.kill('SIGKILL')
  running.clear()
})

export const temporaryDirectory: () => string = directoryForTest

export interface Finished {
  readonly code: number | null
  readonly stdout: string
  readonly stderr: string
}

type Variables = Readonly<Record<string, string>>

/** Removes the environment variables of the tests. */
function clean(variables: Variables): NodeJS.ProcessEnv {
  const { ADDR: _a, STORE: _s, INSECURE: _i, LOG_LEVEL: _l, ...rest } = process.env
  return { ...rest, ...variables }
}

export function joinery(args: readonly string[], variables: Variables = {}): Promise<Finished> {
  return command(process.execPath, [joineryCommand(), ...args], variables)
}

export function command(
  file: string,
  args: readonly string[],
  variables: Variables = {},
  input = '',
): Promise<Finished> {
  return new Promise((resolve) => {
    const options = { env: clean(variables), cwd: ROOT, maxBuffer: 64 * 1024 * 1024 }
    const child = execFile(file, args, options, (_, stdout, stderr) =>
      resolve({ code: child.exitCode, stdout, stderr }),
    )
    // A command that reads no input may have ended already.
    child.stdin?.on('error', () => {})
    child.stdin?.end(input)
  })
}

/** Runs the command in this process, which is faster. Only for commands that end by themselves. */
export async function joineryHere(
  args: readonly string[],
  variables: Variables = {},
  isTTY = false,
): Promise<Finished> {
  const { exited, stdout, stderr } = startHere(args, variables, isTTY)
  return { code: await exited, stdout: stdout(), stderr: stderr() }
}

export interface Running {
  readonly child: ChildProcess
  /** Resolves when the output matches, or when the process has ended. */
  says(what: RegExp): Promise<void>
  readonly exited: Promise<{ readonly code: number | null; readonly signal: NodeJS.Signals | null }>
}

/** Starts the command as a process. */
export function spawnJoinery(args: readonly string[]): Running {
  return spawnCommand(process.execPath, [joineryCommand(), ...args], {})
}

/** Starts any program, with additional environment variables. */
export function spawnCommand(file: string, args: readonly string[], variables: Variables, cwd: string = ROOT): Running {
  const child = spawn(file, args, { env: clean(variables), cwd })
  running.add(child)
  let said = ''
  for (const output of [child.stdout, child.stderr]) {
    output.on('data', (data) => {
      said += data
    })
  }
  const exited = new Promise<{ code: number | null; signal: NodeJS.Signals | null }>((resolve) => {
    child.once('exit', (code, signal) => {
      running.delete(child)
      resolve({ code, signal })
    })
  })
  return {
    child,
    exited,
    async says(what) {
      let isGone = false
      void exited.then(() => {
        isGone = true
      })
      await until(() => isGone || what.test(said), `output that matches ${what}`)
    },
  }
}

export interface Serving {
  readonly url: string
  readonly port: number
  readonly child: ChildProcess
  /** The output so far. */
  readonly stdout: () => string
  readonly stderr: () => string
  signal(signal: NodeJS.Signals): void
  /** Resolves when the process has ended. */
  readonly exited: Promise<{ readonly code: number | null; readonly signal: NodeJS.Signals | null }>
  stop(): Promise<number | null>
}

/** Starts `joinery serve` or another server on a free port. Resolves when it prints its address. */
export async function serve(
  args: readonly string[],
  variables: Variables = {},
  commands: readonly string[] = ['serve'],
  program: string = joineryCommand(),
): Promise<Serving> {
  const address = args.includes('--addr') || 'ADDR' in variables ? [] : ['--addr', '127.0.0.1:0']
  const child = spawn(process.execPath, [program, ...commands, ...address, ...args], {
    env: clean(variables),
    cwd: ROOT,
  })
  running.add(child)
  let stdout = ''
  let stderr = ''
  const exited = new Promise<{ code: number | null; signal: NodeJS.Signals | null }>((resolve) => {
    child.once('exit', (code, signal) => {
      running.delete(child)
      resolve({ code, signal })
    })
  })
  child.stderr.on('data', (data) => {
    stderr += data
  })
  const url = await new Promise<string>((resolve, reject) => {
    child.stdout.on('data', (data) => {
      stdout += data
      const [, found] = /(?:listening on|answers at) (https?:\/\/\S+)/.exec(stdout) ?? []
      if (found !== undefined && stdout.endsWith('\n')) resolve(found)
    })
    void exited.then(({ code }) => reject(new Error(`joinery ${commands.join(' ')} ended with ${code}: ${stderr}`)))
  })
  return {
    url,
    port: Number(new URL(url).port),
    child,
    stdout: () => stdout,
    stderr: () => stderr,
    signal: (signal) => void child.kill(signal),
    exited,
    async stop() {
      child.kill('SIGTERM')
      const force = setTimeout(() => child.kill('SIGKILL'), patienceMs)
      const { code } = await exited
      clearTimeout(force)
      return code
    },
  }
}
