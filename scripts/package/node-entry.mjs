/**
 * What Node imports as `joinery`: the library, and `run`, the command as a function.
 * Pages get the library alone. The command is loaded by the first call, under a name that bundlers do not follow.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from './packages.mjs'

export const NODE_ENTRY = './lib/index.js'

const CODE = `export * from './core/dist/index.js'

export async function run(args, environment) {
  const command = ['.', 'cli/dist/index.js'].join('/')
  return (await import(/* webpackIgnore: true */ /* @vite-ignore */ command)).run(args, environment)
}
`

/** Not imported from the command, whose types need those of Node: a user of the library may not have them. */
const TYPES = `export * from './core/dist/index.js'

export interface Output {
  write(data: string | Uint8Array): void
  drained(): Promise<void>
  readonly isTTY: boolean
}

export interface Environment {
  readonly variables: Readonly<Record<string, string | undefined>>
  readonly stdout: Output
  readonly stderr: Output
  readonly random: (bytes: number) => Uint8Array
  readonly nowMs: () => number
  readonly onSignal: (handle: (signal: string) => void) => void
  readonly exit: (code: number) => void
  readonly version: string
}

/** Runs the command \`joinery\` and resolves to its exit status. */
export declare function run(args: readonly string[], environment: Environment): Promise<number>
`

export function writeNodeEntry() {
  writeFileSync(join(root, NODE_ENTRY), CODE)
  writeFileSync(join(root, NODE_ENTRY.replace(/js$/, 'd.ts')), TYPES)
}
