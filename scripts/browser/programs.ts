/** Programs that drive a browser: started and ended with the test process. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'

/** A browser that runs, and what ends it. */
export interface Opened {
  goto(url: string): Promise<void>
  /** Runs the text of an expression, waits for it, and answers the text that it comes to. */
  run(expression: string): Promise<string>
  end(): Promise<void>
}

export interface Program {
  readonly child: ChildProcess
  /** What it has said. */
  said(): string
  /** Kills it and all that it has started. */
  end(): Promise<void>
}

/** Starts a program that does not outlive this process. */
export function startProgram(command: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): Program {
  const child = spawn(command, args, {
    detached: true,
    env: { ...process.env, ...env },
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
  })
  let said = ''
  for (const stream of child.stdio.slice(1)) {
    stream?.on('data', (chunk) => {
      said = (said + chunk).slice(-10_000)
    })
  }
  child.on('error', (error) => {
    said += error.message
  })
  const kill = () => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL')
    } catch {
      // It is gone.
    }
  }
  process.on('exit', kill)
  return {
    child,
    said: () => said,
    async end() {
      const isOver = child.pid === undefined || child.exitCode !== null || child.signalCode !== null
      const exit = isOver ? undefined : once(child, 'exit')
      kill()
      await exit
      process.off('exit', kill)
    },
  }
}
