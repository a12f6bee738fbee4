// Release test: starts many processes.
/** The built package in a project that links it and its dependencies, as some package managers do. */

import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { type BuildOptions, build, type Platform } from 'esbuild'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { entries } from '../package/entries.mjs'
import { readManifest, root } from '../package/packages.mjs'
import { bundleWorker } from '../size/worker.mjs'

let app = ''

/** Creates a project that has the package, its dependencies, and `others`. */
function linkedProject(others: readonly string[] = []): string {
  const project = mkdtempSync(join(tmpdir(), 'joinery-linked-'))
  writeFileSync(join(project, 'package.json'), '{"type":"module"}')
  for (const name of ['package.json', 'lib']) {
    const filter = (path: string) => !path.endsWith('.map')
    cpSync(join(root, name), join(project, 'node_modules/joinery', name), { recursive: true, filter })
  }
  const { dependencies, optionalDependencies } = readManifest(root)
  for (const name of [...Object.keys({ ...dependencies, ...optionalDependencies }), ...others]) {
    const link = join(project, 'node_modules', name)
    mkdirSync(dirname(link), { recursive: true })
    symlinkSync(join(root, 'node_modules', name), link)
  }
  return project
}

beforeAll(() => {
  app = linkedProject()
})

afterAll(() => rmSync(app, { recursive: true, force: true }))

const node = (program: string) =>
  execFileSync(process.execPath, ['--input-type=module', '-e', program], { cwd: app, encoding: 'utf8' })

test('the command runs with its output in a pipe', () => {
  const words = ['node_modules/joinery/lib/cli/bin/joinery.js', 'keys', 'list', '--store', 'sqlite:none']
  const { status, stderr } = spawnSync(process.execPath, words, { cwd: app, encoding: 'utf8' })
  expect([status, stderr]).toEqual([0, expect.stringContaining('There are no keys.')])
})

test('the Svelte bindings run uncompiled on a server, so that SvelteKit need not bundle the package', () => {
  expect(readManifest(root).peerDependencies).not.toHaveProperty('svelte')
  symlinkSync(join(root, 'node_modules/svelte'), join(app, 'node_modules/svelte'))
  const program = `
    import { defineSchema, list } from 'joinery'
    import { setClient, useDoc, useValue } from 'joinery/client/svelte'
    setClient(() => process.exit(1))
    console.log(useValue(useDoc('a', defineSchema({ items: list() })), (root) => root.items.length).current)`
  expect(node(program)).toBe('0\n')
})

test('the drivers of PostgreSQL and NATS come with it', () => {
  expect(node("await import('pg'); console.log(typeof (await import('joinery/nats-kv')).startAgent)")).toBe(
    'function\n',
  )
})

test('what the packages export only for each other cannot be imported', () => {
  const program = `
    for (const name of ['internal', 'server/internal', 'storage/internal', 'sync/internal', 'sync/internal/store']) {
      await import('joinery/' + name).catch(({ code }) => console.log(code))
    }
    const server = await import('joinery/server')
    console.log('markFiles' in server, 'claimFiles' in server)`
  expect(node(program)).toBe(`${'ERR_PACKAGE_PATH_NOT_EXPORTED\n'.repeat(5)}false true\n`)
})

test('every entry point type-checks in a strict project with only the types of Node and React', () => {
  const cwd = linkedProject([...Object.keys(readManifest(root).peerDependencies), '@types/node', '@types/react'])
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }))
  const modules = entries.filter(({ file }) => file.endsWith('.js'))
  writeFileSync(
    join(cwd, 'all.ts'),
    modules.map(({ specifier }, i) => `export * as e${i} from '${specifier}'`).join('\n'),
  )
  const flags = ['--strict', '--noEmit', '--module', 'nodenext', '--types', 'node', 'all.ts']
  const tsc = join(root, 'node_modules/typescript/bin/tsc')
  const { stdout, status } = spawnSync(process.execPath, [tsc, ...flags], { cwd, encoding: 'utf8' })
  expect([stdout, status]).toEqual(['', 0])
})

test('in Node it exports run beside the library', () => {
  const program = `
    import { run, Text } from 'joinery'
    import { Text as Same } from 'joinery/types/text'
    const stdout = { write: (text) => process.stdout.write(text) }
    console.log(await run(['--version'], { version: '7', stdout, stderr: stdout, variables: {} }), Text === Same)`
  expect(node(program)).toBe('7\n0 true\n')
})

test('its types have run, and need no types of Node', () => {
  const program = `
    import { type Environment, run, Text } from 'joinery'
    export const status = (environment: Environment): Promise<number> => run([Text.name], environment)`
  writeFileSync(join(app, 'tool.ts'), program)
  const flags = ['--strict', '--noEmit', '--target', 'es2022', '--module', 'nodenext', 'tool.ts']
  const tsc = join(root, 'node_modules/typescript/bin/tsc')
  expect(spawnSync(process.execPath, [tsc, ...flags], { cwd: app, encoding: 'utf8' })).toMatchObject({
    stdout: '',
    status: 0,
  })
})

test.each(['browser', 'node'] as const)('a bundle for %s has nothing of the command', async (platform) => {
  const stdin = { contents: "export * from 'joinery'", resolveDir: app }
  const { metafile } = await build({ stdin, bundle: true, write: false, metafile: true, format: 'esm', platform })
  const outsideCore = Object.keys(metafile.inputs).filter((path) => !path.includes('/lib/core/') && path !== '<stdin>')
  expect(outsideCore).toEqual(platform === 'node' ? [expect.stringMatching(/lib\/index\.js$/)] : [])
})

/** The modules of which a bundle has code, by their paths in `lib/` or `packages/`. */
async function bundledModules(contents: string, resolveDir: string, platform: Platform): Promise<string[]> {
  const options = { bundle: true, write: false, metafile: true, format: 'esm' } satisfies BuildOptions
  const external = Object.keys({ ...readManifest(root).dependencies, ...readManifest(root).optionalDependencies })
  const { metafile } = await build({ ...options, external, stdin: { contents, resolveDir }, platform })
  return Object.values(metafile.outputs)
    .flatMap(({ inputs }) => Object.entries(inputs))
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .map(([path]) => path.replace(/^.*?([^/]+\/dist\/)/, '$1'))
    .sort()
}

test('a page gets the same modules from it as from the packages, whose size is checked', async () => {
  const page = (core: string, client: string) => `
    export { defineSchema, text } from '${core}'
    export { createClient } from '${client}'
    export { browserStorage } from '${client}/browser'`
  const modules = await bundledModules(page('joinery', 'joinery/client'), app, 'browser')
  expect(modules).toEqual(await bundledModules(page('@joinery/core', '@joinery/client'), root, 'browser'))
  expect(modules).toContain('core/dist/containers/text.js')
  expect(modules).not.toContain('core/dist/types/or-map.js')
})

test('a bundle keeps the modules that turn off the native parts of ws', async () => {
  const modules = await bundledModules("export { createSyncServer } from 'joinery/server'", app, 'node')
  expect(modules).toEqual(expect.arrayContaining(['transport/dist/plain-ws.js', 'transport/dist/ws.js']))
})

test('a Worker needs only portable dependencies', async () => {
  const { metafile } = await bundleWorker(app)
  const packagesOf = (paths: string[]) =>
    [...new Set(paths.flatMap((path) => /.*node_modules\/((@[^/]+\/)?[^/]+)/.exec(path)?.[1] ?? []))].sort()
  // A bundler must resolve every module that it reaches, even if it uses none of its code.
  const reached = Object.keys(metafile.inputs)
  const { optionalDependencies, peerDependencies } = readManifest(root)
  const banned = [...Object.keys({ ...optionalDependencies, ...peerDependencies }), 'pg', 'pino', 'prom-client', 'ws']
  expect(packagesOf(reached).filter((name) => banned.includes(name))).toEqual([])
  expect(reached.filter((path) => path.includes('/dist/console/'))).toEqual([])

  const { inputs, imports } = Object.values(metafile.outputs)[0]!
  expect(packagesOf(Object.keys(inputs))).toEqual(['hono', 'joinery', 'jose', 'zod'])
  expect(imports.filter(({ path }) => /^node:(fs|http|os|v8|worker_threads|child_process)/.test(path))).toEqual([])
})
