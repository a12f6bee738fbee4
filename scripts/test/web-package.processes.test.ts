// Release test: installs the package.
/** `@joinery/web`, installed under the name `joinery`. */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { build } from 'esbuild'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { startServer } from '../../packages/client/test/support/server-process.ts'
import { archivePackage } from '../package/archive.mjs'
import { readManifest, root } from '../package/packages.mjs'
import { writeWebPackage } from '../package/web.mjs'
import { createProject, npmInstall } from '../vitest/npm.ts'

const folder = mkdtempSync(join(tmpdir(), 'joinery-web-'))
const app = join(folder, 'app')
const modules = join(app, 'node_modules')
const run = (command: string, ...words: string[]) => execFileSync(command, words, { cwd: app, encoding: 'utf8' }).trim()
const node = (program: string) => run(process.execPath, '--input-type=module', '-e', program)

beforeAll(async () => {
  createProject(app)
  const web = archivePackage(writeWebPackage(join(folder, 'web')), folder)
  await npmInstall(app, `joinery@file:${web}`)
  // Provides the optional peers.
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
})

afterAll(() => rmSync(folder, { recursive: true, force: true }))

test('installs no other package', () => {
  expect(readdirSync(modules)).toEqual(['.package-lock.json', 'joinery'])
})

test('has the code and the types of every entry point', () => {
  const program = Object.keys(readManifest(join(modules, 'joinery')).exports)
    .filter((path) => path !== './package.json')
    .map((path, i) => `export * as entry${i} from 'joinery${path.slice(1).replace('*', 'g-set')}'`)
    .join('\n')
  expect(node(program)).toBe('')
  writeFileSync(join(app, 'all.ts'), program)
  const flags = ['--strict', '--noEmit', '--target', 'esnext', '--module', 'nodenext', 'all.ts']
  const tsc = join(root, 'node_modules/typescript/bin/tsc')
  const result = spawnSync(process.execPath, [tsc, ...flags], { cwd: app, encoding: 'utf8' })
  expect(result).toMatchObject({ stdout: '', status: 0 })
})

test('gives a page the same bundle as joinery', async () => {
  const contents = `
    export { defineSchema, text } from 'joinery'
    export { createClient } from 'joinery/client'
    export { browserStorage } from 'joinery/client/browser'`
  const hashIn = async (resolveDir: string) => {
    const stdin = { contents, resolveDir }
    const { outputFiles } = await build({ stdin, bundle: true, minify: true, write: false, format: 'esm' })
    return outputFiles.map(({ hash }) => hash)
  }
  expect(await hashIn(app)).toEqual(await hashIn(root))
})

test('saves a document whose schema comes from joinery in another workspace', async () => {
  const server = await startServer()
  onTestFinished(() => server.stop())
  const program = `
    import { defineSchema, list, struct, text } from ${JSON.stringify(join(root, 'lib/index.js'))}
    import { createClient } from 'joinery/client'
    import { WebSocket } from 'ws'
    const schema = defineSchema({ cards: list(struct({ title: text() })) })
    for (const nodeId of ['ann', 'bob']) {
      const client = createClient({ url: '${server.url}', tenant: 'acme', nodeId, openSocket: (url) => new WebSocket(url) })
      const doc = client.open('board', schema)
      await doc.loaded
      doc.change(({ cards }) => cards.push({ title: nodeId }))
      await doc.saved()
      console.log(doc.root.cards.toJSON().map(({ title }) => title).join())
      await client.close()
    }`
  expect(node(program)).toBe('ann\nann,bob')
})
