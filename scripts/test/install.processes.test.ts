// Integration test: installs the package, with its dependencies from the registry.
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { archivePackage } from '../package/archive.mjs'
import { root } from '../package/packages.mjs'
import { createProject, npmInstall } from '../vitest/npm.ts'
import { temporaryDirectory } from '../vitest/temporary-directory.ts'

const run = promisify(execFile)
const INSTALL_MS = 600_000
const folder = temporaryDirectory()
const app = join(folder, 'app')

const node = async (program: string): Promise<string> => {
  const { stdout } = await run(process.execPath, ['--input-type=module', '-e', program], { cwd: app })
  return stdout.trim()
}

beforeAll(async () => {
  createProject(app)
  await npmInstall(app, archivePackage(root, folder))
}, INSTALL_MS)

test('everything that came with it runs on the oldest Node that is promised', () => {
  const manifests = readdirSync(join(app, 'node_modules'), { recursive: true, encoding: 'utf8' }).filter((path) =>
    /^((.*\/)?node_modules\/)?(@[^/]+\/)?[^/]+\/package\.json$/.test(path),
  )
  expect(manifests.length).toBeGreaterThan(20)
  const oldestNodeOf = (path: string) => {
    const { engines } = JSON.parse(readFileSync(join(app, 'node_modules', path), 'utf8')) as {
      engines?: { node?: string }
    }
    return Number(/^>=\s*(\d+)/.exec(engines?.node ?? '')?.[1] ?? 0)
  }
  const promised = oldestNodeOf('joinery/package.json')
  expect(manifests.filter((path) => oldestNodeOf(path) > promised)).toEqual([])
})

test('it brings the drivers, and leaves out what only some need', () => {
  const installed = readdirSync(join(app, 'node_modules'))
  expect(installed).toEqual(expect.arrayContaining(['pg', '@nats-io']))
  for (const name of ['fast-check', 'libp2p', 'react']) expect(installed).not.toContain(name)
})

test('whichever entry points are imported, there is one copy of each module', async () => {
  const program = `
    import * as all from 'joinery'
    import { Text } from 'joinery/types/text'
    console.log(all.Text === Text)`
  expect(await node(program)).toBe('true')
})

test('its server keeps two clients in sync', async () => {
  const words = ['serve', '--addr', '127.0.0.1:0', '--store', 'sqlite:lists.sqlite']
  const server = spawn(join(app, 'node_modules/.bin/joinery'), words, { cwd: app })
  const exited = once(server, 'exit')
  onTestFinished(async () => {
    server.kill()
    await exited
  })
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
    while (bob.root.notes.toString() === '') await new Promise((resolve) => setTimeout(resolve))
    console.log(bob.root.notes.toString())
    process.exit()`
  expect(await node(program)).toBe('by train')
})
