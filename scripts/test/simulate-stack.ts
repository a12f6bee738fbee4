/** Runs the simulation of the stack, which needs a process of its own because it replaces timers and clocks. */
import { spawn } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { createInterface } from 'node:readline'
import { root } from '../package/packages.mjs'
import { withBundle } from '../simulation/bundle.mjs'
import type { PlantedBug } from './planted-bugs.ts'

interface Report {
  readonly seed: number
  readonly trace: string
  /** The kind of the violation, if there is one. */
  readonly kind?: string
  readonly message?: string
}

const corpus = join(root, 'packages/testing/corpus/stack/fixed')

export const historyNames = () => readdirSync(corpus).map((file) => basename(file, '.json'))
export const historyFile = (name: string) => join(corpus, `${name}.json`)

/** Returns a report for each history, up to the first that fails. */
export function simulateStack(args: readonly string[], bug?: PlantedBug): Promise<Report[]> {
  return withBundle(async (path: string) => {
    const child = spawn(process.execPath, ['--no-warnings', '--min-semi-space-size=32', path, '--json', ...args], {
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    const reports: Report[] = []
    for await (const line of createInterface({ input: child.stdout })) {
      reports.push(JSON.parse(line))
      if (reports.at(-1)?.kind !== undefined) break
    }
    child.kill()
    return reports
  }, bug)
}
