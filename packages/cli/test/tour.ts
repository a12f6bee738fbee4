/** Runs the commands of a documentation page in order, with real processes, and compares the output. */

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts, joineryCommand } from '@joinery/test-servers'
import { expect } from 'vitest'
import { cleanUpAfterEach } from '../../../scripts/vitest/cleanup.ts'
import { command, type Finished, joineryHere, ROOT, temporaryDirectory } from './joinery.ts'

const MAIN = joineryCommand()
const BLOCK = /```sh( background| kill=\w+)?\n([\s\S]*?)```\n(?:```json\n([\s\S]*?)```)?/g

export const running: Map<string, ChildProcess> = new Map()
cleanUpAfterEach(async () => {
  process.chdir(ROOT)
  for (const child of running.values()) child.kill('SIGKILL')
  running.clear()
})

/** Starts `joinery KIND start`; resolves when it is listening. */
export async function start(
  cwd: string,
  { kind, name }: { readonly kind: 'node' | 'cluster'; readonly name: string },
  args: readonly string[],
): Promise<ChildProcess> {
  const child = spawn(process.execPath, [MAIN, kind, 'start', '--name', name, ...args], { cwd, env: clean() })
  running.set(name, child)
  let stderr = ''
  child.stderr.on('data', (data) => {
    stderr += data
  })
  await new Promise<void>((resolve, reject) => {
    child.stdout.on('data', (data) => {
      if (/is listening on|answers at/.test(String(data))) resolve()
    })
    child.once('exit', (code) => reject(new Error(`node ${name} ended with ${code}: ${stderr}`)))
  })
  return child
}

function clean(): NodeJS.ProcessEnv {
  const { STORE: _s, LOG_LEVEL: _l, NODE: _n, CONTROL: _c, ...rest } = process.env
  return rest
}

/**
 * Runs a script. Lines with only a joinery command run in this process, since starting a process for each of them would
 * take long.
 */
export async function shell(script: string): Promise<Finished> {
  const lines = script.replaceAll('\\\n', ' ').trim().split('\n')
  if (!lines.every((line) => /^joinery [^|;]*$/.test(line))) {
    return await command('bash', [
      '-c',
      `set -e; cd "${process.cwd()}"; joinery() { "${process.execPath}" "${MAIN}" "$@"; }\n${script}`,
    ])
  }
  let stdout = ''
  for (const line of lines) {
    const [, ...args] = [...line.matchAll(/'([^']*)'|(\S+)/g)].map(([, quoted, word]) => quoted ?? word ?? '')
    const finished = await joineryHere(args)
    stdout += finished.stdout
    if (finished.code !== 0) return { ...finished, stdout }
  }
  return { code: 0, stdout, stderr: '' }
}

/** Repeats the last command, since writes of other nodes arrive a moment later. */
async function answers(script: string, expected: string): Promise<void> {
  await expect.poll(() => shell(script), { message: script }).toMatchObject({ stdout: expected, code: 0 })
}

/** Runs all commands of a script except the last one, which may have to be repeated. Returns the last one. */
async function afterOthers(script: string): Promise<string> {
  const lines = script.replaceAll('\\\n', ' ').trim().split('\n')
  if (lines.length > 1) expect((await shell(lines.slice(0, -1).join('\n'))).stderr, script).toBe('')
  return lines.at(-1) as string
}

/**
 * Runs the commands of a page in a temporary folder, which it returns. A block with `background` starts a node,
 * `kill=NAME` kills one first, and a JSON block has the expected output of the previous one.
 *
 * @param ports the ports that the page uses, which are replaced by free ones
 */
export async function playPage(file: string, ports: readonly number[], blocksMin: number): Promise<string> {
  const cwd = temporaryDirectory()
  process.chdir(cwd)
  const free = await freePorts(ports.length)
  let page = readFileSync(join(ROOT, file), 'utf8')
  for (const [i, port] of ports.entries()) page = page.replaceAll(`:${port}`, `:${free[i]}`)
  const blocks = [...page.matchAll(BLOCK)]
  expect(blocks.length).toBeGreaterThan(blocksMin)
  expect(page.match(/^```sh/gm)).toHaveLength(blocks.length)
  for (const [, how = '', script = '', answer] of blocks) {
    if (how === ' background') {
      const [, kind, , , name = '', ...args] = script.replaceAll('\\\n', ' ').trim().split(/\s+/)
      await start(cwd, { kind: kind as 'node' | 'cluster', name }, args)
      continue
    }
    if (how.startsWith(' kill=')) {
      const child = running.get(how.slice(6)) as ChildProcess
      const gone = once(child, 'exit')
      child.kill('SIGKILL')
      await gone
    }
    if (answer === undefined) {
      const { code, stderr } = await shell(script)
      expect([code, stderr], script).toEqual([0, ''])
    } else await answers(await afterOthers(script), answer)
  }
  return cwd
}
