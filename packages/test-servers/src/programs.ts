/** Starts and stops external programs for tests. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { connect } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'

const READY_MS_MAX = 60_000

/** The uid of `nobody`, used because PostgreSQL and PgBouncer refuse to run as root. */
export const nobody = 65_534

/** Sends a signal to a process, `SIGKILL` by default, and resolves when it has exited. */
export async function end(child: ChildProcess | undefined, signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
  if (child?.pid === undefined || child.exitCode !== null || child.signalCode !== null) return
  const exit = once(child, 'exit')
  child.kill(signal)
  await exit
}

export interface Running {
  /** The working directory, which is removed when the program is stopped. */
  readonly directory: string
  readonly port: number
  readonly env?: NodeJS.ProcessEnv
  readonly uid?: number
  readonly gid?: number
}

/** Starts a server and waits until it listens. Resolves to a function that stops it and removes its directory. */
export async function startProgram(
  program: string,
  args: readonly string[],
  { directory, port, ...as }: Running,
): Promise<() => Promise<void>> {
  const server = spawn(program, args, { cwd: directory, ...as, stdio: ['ignore', 'ignore', 'pipe'] })
  const remove = async (): Promise<void> => {
    await end(server)
    rmSync(directory, { recursive: true, force: true })
  }
  try {
    await answers(server, port)
    return remove
  } catch (error) {
    await remove()
    throw error
  }
}

/** Waits until a server accepts loopback connections. Throws with its stderr output if it exits or times out. */
async function answers(server: ChildProcess, port: number): Promise<void> {
  let printed = ''
  server.stderr?.on('data', (chunk) => {
    printed = (printed + chunk).slice(-4_000)
  })
  for (const until = Date.now() + READY_MS_MAX; Date.now() < until; await delay(20)) {
    if (server.exitCode !== null) throw new Error(`${server.spawnfile} exited with code ${server.exitCode}: ${printed}`)
    const socket = connect(port, '127.0.0.1')
    const isThere = await once(socket, 'connect').then(
      () => true,
      () => {
        // Not listening yet: the loop tries again.
        return false
      },
    )
    socket.destroy()
    if (isThere) return
  }
  throw new Error(`${server.spawnfile} did not start listening in time: ${printed}`)
}
