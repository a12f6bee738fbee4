// Release test: installs the package.
/**
 * What somebody gets who installs Joinery: from a tarball and from the address of the repository, into an empty folder.
 */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { pack } from '../package/pack.mjs'

const run = promisify(execFile)
const root = join(import.meta.dirname, '..', '..')
const INSTALL_MS = 600_000
/** What is only installed by those who import the entries that need it. */
const PEERS = [
  ...['@codemirror/state@6', '@codemirror/view@6', 'prosemirror-model@1', 'prosemirror-state@1', 'prosemirror-view@1'],
  ...['@tiptap/core@3', '@tiptap/pm@3', 'mqtt@5', 'vue@3'],
]
const TYPES = ['@types/node@20', '@types/react@19', '@types/ws@8']

let folder = ''
let app = ''
/** The folder of an application. This takes longest, so it begins with the rest. */
let fromGit: Promise<string>
const children: ChildProcess[] = []

function emptyApp(name: string): string {
  const path = join(folder, name)
  mkdirSync(path)
  writeFileSync(join(path, 'package.json'), '{"private":true,"type":"module"}')
  return path
}

/** Without the settings of this repository, which whoever ran the tests may have passed on. */
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name)))

const install = (into: string, ...what: string[]) =>
  run('npm', ['install', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error', ...what], {
    cwd: into,
    env,
  })

const node = async (program: string): Promise<string> => {
  const { stdout } = await run(process.execPath, ['--input-type=module', '-e', program], { cwd: app })
  return stdout.trim()
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'joinery-install-'))
  fromGit = installFromGit()
  // The test that waits for it reports a failure.
  fromGit.catch(() => {})
  app = emptyApp('app')
  await install(app, ...pack((name) => name === 'core' || name === 'testing'))
}, INSTALL_MS)

async function installFromGit(): Promise<string> {
  const bare = join(folder, 'joinery.git')
  await run('git', ['clone', '--quiet', '--bare', root, bare])
  const other = emptyApp('from-git')
  await install(other, `git+file://${bare}`)
  return other
}

afterAll(async () => {
  await fromGit?.catch(() => {})
  await Promise.all(
    children.map(async (child) => {
      if (child.exitCode !== null) return
      child.kill('SIGTERM')
      await new Promise((resolve) => child.once('exit', resolve))
    }),
  )
  rmSync(folder, { recursive: true, force: true })
}, INSTALL_MS)

/** Every entry but the patterns, whose modules the first entry exports too. */
function entries(): string[] {
  const { exports } = JSON.parse(readFileSync(join(app, 'node_modules/joinery/package.json'), 'utf8')) as {
    exports: Record<string, string>
  }
  const paths = Object.keys(exports).filter((path) => !path.includes('*') && !path.endsWith('.json'))
  return paths.map((path) => `joinery${path.slice(1)}`)
}

describe('installed from its tarball', () => {
  test('everything that came with it runs on the oldest Node that is promised', () => {
    const manifests = readdirSync(join(app, 'node_modules'), { recursive: true, encoding: 'utf8' }).filter((path) =>
      /^((.*\/)?node_modules\/)?(@[^/]+\/)?[^/]+\/package\.json$/.test(path),
    )
    expect(manifests.length).toBeGreaterThan(20)
    const newer = manifests.filter((path) => {
      const { engines } = JSON.parse(readFileSync(join(app, 'node_modules', path), 'utf8')) as {
        engines?: { node?: string }
      }
      return Number(/^>=\s*(\d+)/.exec(engines?.node ?? '')?.[1] ?? 0) > 20
    })
    expect(newer).toEqual([])
  })

  test('it brings what the first release installed, and leaves out what only some need', () => {
    const installed = readdirSync(join(app, 'node_modules'))
    expect(installed).toEqual(expect.arrayContaining(['pg', '@nats-io', 'fast-check']))
    for (const name of ['libp2p', 'react']) expect(installed).not.toContain(name)
  })

  test('whichever names are imported, there is one copy of each module', async () => {
    const program = `
      import * as all from 'joinery'
      import * as core from '@joinery/core'
      import { Text } from 'joinery/types/text'
      import { Text as Same } from '@joinery/core/types/text'
      console.log(all.Doc === core.Doc, all.Text === Text, Text === Same)`
    expect(await node(program)).toBe('true true true')
  })

  test(
    'strict TypeScript takes the types of every entry, declarations checked',
    async () => {
      await install(app, ...PEERS, ...TYPES)
      const imports = entries().map((entry, i) => `import * as entry${i} from '${entry}'\nvoid entry${i}\n`)
      expect(imports.length).toBeGreaterThan(40)
      writeFileSync(join(app, 'every.ts'), imports.join(''))
      const inPages = ['joinery', 'joinery/client', 'joinery/client/browser', 'joinery/client/react']
      writeFileSync(join(app, 'page.ts'), inPages.map((entry, i) => `export * as e${i} from '${entry}'\n`).join(''))
      const tsc = join(root, 'node_modules/typescript/bin/tsc')
      const check = (...flags: string[]) =>
        run(process.execPath, [tsc, '--strict', '--noEmit', '--target', 'es2022', ...flags], { cwd: app }).then(
          ({ stdout }) => stdout,
          ({ stdout }: { stdout: string }) => stdout,
        )
      const inNode = ['--lib', 'es2023,dom,dom.iterable,esnext.disposable', '--types', 'node', 'every.ts']
      expect(await check('--module', 'nodenext', ...inNode)).toBe('')
      expect(await check('--module', 'esnext', '--moduleResolution', 'bundler', ...inNode)).toBe('')
      const inPage = ['--module', 'esnext', '--moduleResolution', 'bundler', '--lib', 'es2022,dom,dom.iterable']
      expect(await check(...inPage, '--types', 'react', 'page.ts')).toBe('')
    },
    INSTALL_MS,
  )

  test('its server keeps two clients in sync', async () => {
    const words = ['serve', '--addr', '127.0.0.1:0', '--store', 'sqlite:lists.sqlite']
    const server = spawn(process.execPath, [join(app, 'node_modules/joinery/lib/cli/bin/joinery.js'), ...words], {
      cwd: app,
    })
    children.push(server)
    const url = await new Promise<string>((resolve, reject) => {
      let printed = ''
      server.stdout.on('data', (chunk: Buffer) => {
        printed += chunk.toString()
        const found = /listening on (http:\S+)/.exec(printed)?.[1]
        if (found !== undefined) resolve(found)
      })
      server.once('exit', () => reject(new Error(printed)))
    })
    const program = `
      import { defineSchema, text } from 'joinery'
      import { createClient } from 'joinery/client'
      import { openSocket } from 'joinery/client/node'
      const schema = defineSchema({ notes: text() })
      const [ann, bob] = ['ann', 'bob'].map((nodeId) =>
        createClient({ url: '${url}', tenant: 'home', nodeId, openSocket }).open('trip', schema))
      await Promise.all([ann.ready, bob.ready])
      ann.change((root) => root.notes.insert(0, 'by train'))
      while (bob.root.notes.toString() === '') await new Promise((resolve) => setTimeout(resolve, 20))
      console.log(bob.root.notes.toString())
      process.exit()`
    expect(await node(program)).toBe('by train')
  })
})

describe('installed from the address of the repository', () => {
  test(
    'it is built, and has the command and the imports',
    async () => {
      const other = await fromGit
      const { stdout } = await run(join(other, 'node_modules/.bin/joinery'), ['--version'], { cwd: other })
      expect(stdout).toMatch(/^\d+\.\d+\.\d+\n$/)
      const program = "import('joinery/client/react').then(() => {}, (error) => console.log(error.message))"
      // React is the application's own.
      expect((await run(process.execPath, ['-e', program], { cwd: other })).stdout).toContain(
        "Cannot find package 'react'",
      )
      await run(
        process.execPath,
        ['-e', "await import('joinery'); await import('joinery/client')", '--input-type=module'],
        {
          cwd: other,
        },
      )
    },
    INSTALL_MS,
  )
})
