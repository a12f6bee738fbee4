// Release test: compiles and starts the programs of the guides.
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { freePorts, joineryCommand } from '@joinery/test-servers'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { codeBlocks } from '../vitest/guides.ts'

/** Pages that promise output: every command and program in them is run, and what it prints is compared. */
const run = promisify(execFile)
const root = join(import.meta.dirname, '..', '..')
let server: ChildProcess
let url = ''
let directory = ''

/** What differs from run to run is written as an ellipsis. */
function mask(output: string): string {
  return output.replace(/"(incarnation|storeId|time|requestId)":"[^"]*"/g, '"$1":"…"').trim()
}

beforeAll(async () => {
  directory = mkdtempSync(join(root, '.joinery-readme-'))
  server = spawn(process.execPath, [
    joineryCommand(),
    'serve',
    '--addr',
    '127.0.0.1:0',
    '--store',
    `sqlite:${directory}/r.sqlite`,
  ])
  url = await new Promise<string>((resolve, reject) => {
    let printed = ''
    const look = (chunk: Buffer): void => {
      printed += chunk.toString()
      const match = /listening on (http:\/\/\S+)/.exec(printed)
      if (match !== null) resolve(match[1] as string)
    }
    server.stdout?.on('data', look)
    server.stderr?.on('data', look)
    server.once('exit', () => reject(new Error(printed)))
  })
})

afterAll(async () => {
  server.kill('SIGTERM')
  await new Promise((resolve) => server.once('exit', resolve))
  rmSync(directory, { recursive: true, force: true })
})

describe('the tour', () => {
  test('by curl prints what it says', async () => {
    const lines = codeBlocks('docs/guides/getting-started.md', 'console').join('\n').split('\n')
    const setup = codeBlocks('docs/guides/getting-started.md', 'bash').join('')
    let commands = 0
    for (const [i, line] of lines.entries()) {
      if (!line.startsWith('$ ')) continue
      const command = (setup + line.slice(2)).replaceAll('localhost:8080', url.replace('http://', ''))
      const { stdout } = await run('bash', ['-c', command])
      expect(mask(stdout), line).toBe(lines[i + 1])
      commands += 1
    }
    expect(commands).toBeGreaterThan(5)
  })
})

describe('the products of the README', () => {
  const commands = codeBlocks('README.md', 'sh').at(-1)?.trim().split('\n') ?? []
  const ports = ['HUB_PORT', 'HUB_MONITOR', 'HUB_LEAFS', 'A_PORT', 'A_MONITOR', 'B_PORT', 'B_MONITOR']

  test.each([
    ['sync server', /The lists are equal/],
    ['cluster metadata', /equal byte for byte/],
    ['catalog', /The two catalogs are equal/],
    ['NATS KV agent', /^equal: \d+ keys/m],
  ])('the command of the %s ends with equal copies', async (product, outcome) => {
    const command = commands.find((line) => line.endsWith(`# ${product}`)) ?? ''
    const free = await freePorts(ports.length)
    const env = { ...process.env, ...Object.fromEntries(ports.map((name, i) => [name, `${free[i]}`])) }
    const { stdout } = await run('bash', ['-c', command], { cwd: root, env: { ...env, RUN: join(directory, 'nats') } })
    expect(stdout).toMatch(outcome)
  })
})

describe('programs', () => {
  const isSetup = (program: string) => program.startsWith('// connect.mjs\n')

  beforeAll(() => {
    const setup = codeBlocks('docs/guides/client.md', 'js').filter(isSetup).join('')
    writeFileSync(join(directory, 'connect.mjs'), setup.replace('http://localhost:8080', url))
  })

  test.each([
    'docs/guides/getting-started.md',
    'docs/guides/importing.md',
    'docs/guides/client.md',
    'docs/guides/encryption.md',
    'docs/guides/files.md',
    'docs/guides/library.md',
    'docs/guides/linked-data.md',
    'docs/reference/linked-data.md',
    'docs/guides/maps.md',
    'docs/guides/modelling.md',
    'docs/guides/rich-text.md',
    'docs/reference/client.md',
  ])('those of %s print what it says', async (page) => {
    const programs = codeBlocks(page, 'js').filter((program) => !isSetup(program))
    const outputs = codeBlocks(page, 'text')
    expect(programs.length).toBeGreaterThan(0)
    expect(programs.length).toBe(outputs.length)
    for (const [i, program] of programs.entries()) {
      const file = join(directory, `program-${i}.mjs`)
      writeFileSync(file, program.replaceAll('http://localhost:8080', url))
      const { stdout } = await run(process.execPath, [file], { cwd: directory })
      expect(stdout.trim()).toBe((outputs[i] as string).trim())
    }
  })
})
