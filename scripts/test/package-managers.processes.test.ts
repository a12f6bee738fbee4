// Release test: installs the package.
/** The tarball installed by package managers other than npm. A long run: each is downloaded first. */
import { execFile } from 'node:child_process'
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { pack } from '../package/pack.mjs'
import { npmInstall, npmVariables } from '../vitest/npm.ts'

const run = promisify(execFile)
const env = { ...process.env, ...npmVariables }
const TARBALL = './joinery.tgz'
const MANAGERS = ['pnpm@10.34.10', 'yarn@1.22.22', '@yarnpkg/cli-dist@4.18.1', 'bun@1.5.0', 'deno@2.9.10']
const program = `
  import { Doc, defineSchema, text } from 'joinery'
  import { levelStore } from 'joinery/storage/leveldb'
  import { newActor } from 'joinery/system'
  const doc = new Doc({ schema: defineSchema({ notes: text() }), actor: newActor('ann'), incarnation: 'trip' })
  doc.change((root) => root.notes.insert(0, 'by train'))
  console.log(doc.root.notes.toString(), typeof levelStore)`

interface Manager {
  readonly name: string
  /** Each a command of the folder with the managers, or `node` and a program there. */
  readonly install: readonly (readonly string[])[]
  readonly files?: Readonly<Record<string, string>>
  readonly start: readonly string[]
  /** The command, where the manager has a way to run it. */
  readonly version?: readonly string[]
}

const YARN_1 = ['node', 'yarn/bin/yarn.js']
const YARN_4 = ['node', '@yarnpkg/cli-dist/bin/yarn.js']
const dependencies = (specification: string) =>
  JSON.stringify({ name: 'app', private: true, type: 'module', dependencies: { joinery: specification } })

const managers: readonly Manager[] = [
  {
    name: 'pnpm',
    install: [['.bin/pnpm', 'add', TARBALL]],
    start: ['.bin/pnpm', 'exec', 'node', 'program.mjs'],
    version: ['.bin/pnpm', 'exec', 'joinery', '--version'],
  },
  {
    name: 'Yarn 1',
    install: [[...YARN_1, 'add', `file:${TARBALL}`]],
    start: [...YARN_1, '--silent', 'node', 'program.mjs'],
    version: [...YARN_1, '--silent', 'joinery', '--version'],
  },
  {
    name: 'Yarn 4',
    files: { 'yarn.lock': '' },
    install: [[...YARN_4, 'add', `joinery@file:${TARBALL}`]],
    start: [...YARN_4, 'node', 'program.mjs'],
    version: [...YARN_4, 'joinery', '--version'],
  },
  {
    name: 'Bun',
    install: [['.bin/bun', 'add', TARBALL]],
    start: ['.bin/bun', 'program.mjs'],
    version: ['.bin/bun', 'x', 'joinery', '--version'],
  },
  {
    // It takes folders only.
    name: 'Deno',
    files: { 'package.json': dependencies('file:./package') },
    install: [
      ['tar', '-xzf', TARBALL],
      ['.bin/deno', 'install'],
    ],
    start: ['.bin/deno', 'run', '--allow-all', 'program.mjs'],
  },
]

let folder = ''
let tarball = ''

beforeAll(async () => {
  if (!process.env.JOINERY_SOAK) return
  folder = mkdtempSync(join(tmpdir(), 'joinery-managers-'))
  tarball = pack(() => false)[0] as string
  writeFileSync(join(folder, 'package.json'), '{"private":true}')
  await npmInstall(folder, ...MANAGERS)
}, 600_000)

afterAll(() => {
  if (folder !== '') rmSync(folder, { recursive: true, force: true })
})

function command([program = '', ...words]: readonly string[], cwd: string) {
  const tools = join(folder, 'node_modules')
  if (program === 'node')
    return run(process.execPath, [join(tools, words[0] as string), ...words.slice(1)], { cwd, env })
  return run(program.startsWith('.bin/') ? join(tools, program) : program, words, { cwd, env })
}

test.runIf(process.env.JOINERY_SOAK).each(managers)('$name installs it whole', async (manager) => {
  const app = join(folder, manager.name)
  mkdirSync(app)
  copyFileSync(tarball, join(app, TARBALL))
  const files = { 'package.json': '{"name":"app","private":true,"type":"module"}', 'program.mjs': program }
  for (const [name, text] of Object.entries({ ...files, ...manager.files })) writeFileSync(join(app, name), text)
  for (const words of manager.install) await command(words, app)
  expect((await command(manager.start, app)).stdout.trim()).toBe('by train function')
  if (manager.version !== undefined) {
    expect((await command(manager.version, app)).stdout.trim()).toMatch(/^\d+\.\d+\.\d+$/)
  }
})
