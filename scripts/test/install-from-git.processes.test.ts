// Release test: builds the last commit, as an installation from a git URL does.
import { execFile } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { promisify } from 'node:util'
import { beforeAll, expect, test } from 'vitest'
import { publishedEntries } from '../package/archive.mjs'
import { root } from '../package/packages.mjs'
import { createProject, npmInstall } from '../vitest/npm.ts'
import { temporaryDirectory } from '../vitest/temporary-directory.ts'

const run = promisify(execFile)
const INSTALL_MS = 600_000
/** What is only installed by those who import the entries that need it. */
const PEERS = [
  ...['@codemirror/state@6', '@codemirror/view@6', 'prosemirror-model@1', 'prosemirror-state@1', 'prosemirror-view@1'],
  ...['@tiptap/core@3', '@tiptap/pm@3', 'fast-check@5', 'mqtt@5', 'vue@3'],
]
const TYPES = ['@types/node@26', '@types/react@19', '@types/ws@8']

const app = temporaryDirectory()

beforeAll(async () => {
  const bare = join(app, 'joinery.git')
  await run('git', ['clone', '--quiet', '--bare', root, bare])
  createProject(app)
  await npmInstall(app, `git+file://${bare}`, ...PEERS, ...TYPES)
}, INSTALL_MS)

/** Every entry but the patterns, whose modules the first entry exports too. */
function entries(): string[] {
  const { exports } = JSON.parse(readFileSync(join(app, 'node_modules/joinery/package.json'), 'utf8')) as {
    exports: Record<string, string>
  }
  const paths = Object.keys(exports).filter((path) => !path.includes('*') && !path.endsWith('.json'))
  return paths.map((path) => `joinery${path.slice(1)}`)
}

test('it is built, and has the command and the imports', async () => {
  const { stdout } = await run(join(app, 'node_modules/.bin/joinery'), ['--version'], { cwd: app })
  expect(stdout).toMatch(/^\d+\.\d+\.\d+\n$/)
  const load = (entry: string) => run(process.execPath, ['-e', `import('${entry}')`], { cwd: app })
  await load('joinery')
  await load('joinery/client')
  // React is the application's own.
  await expect(load('joinery/client/react')).rejects.toThrow("Cannot find package 'react'")
})

test('it has the files that the other tests install, if all changes are committed and built', () => {
  const installed = join(app, 'node_modules/joinery')
  expect(
    readdirSync(installed)
      .filter((name) => name !== 'node_modules')
      .sort(),
  ).toEqual(publishedEntries(root).sort())
  const filesOf = (folder: string) =>
    readdirSync(join(folder, 'lib'), { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => relative(folder, join(parentPath, name)))
      .sort()
  expect(filesOf(installed)).toEqual(filesOf(root))
})

test('strict TypeScript takes the types of every entry, declarations checked', async () => {
  const imports = entries().map((entry, i) => `import * as entry${i} from '${entry}'\nvoid entry${i}\n`)
  expect(imports.length).toBeGreaterThan(40)
  writeFileSync(join(app, 'every.ts'), imports.join(''))
  const inPages = ['joinery', 'joinery/client', 'joinery/client/browser', 'joinery/client/react']
  writeFileSync(join(app, 'page.ts'), inPages.map((entry, i) => `export * as e${i} from '${entry}'\n`).join(''))
  const tsc = join(root, 'node_modules/typescript/bin/tsc')
  const check = (...flags: string[]) =>
    run(process.execPath, [tsc, '--strict', '--noEmit', '--target', 'es2025', ...flags], { cwd: app }).then(
      ({ stdout }) => stdout,
      ({ stdout }: { stdout: string }) => stdout,
    )
  const inNode = ['--lib', 'es2025,dom,dom.iterable,esnext.disposable', '--types', 'node', 'every.ts']
  expect(await check('--module', 'nodenext', ...inNode)).toBe('')
  expect(await check('--module', 'esnext', '--moduleResolution', 'bundler', ...inNode)).toBe('')
  const inPage = ['--module', 'esnext', '--moduleResolution', 'bundler', '--lib', 'es2025,dom,dom.iterable']
  expect(await check(...inPage, '--types', 'react', 'page.ts')).toBe('')
})
