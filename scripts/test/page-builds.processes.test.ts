/** What the bundle of a page keeps and leaves out, when it is built from `lib/`. */
import { execFile } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempDisposableSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type BuildOptions, build } from 'esbuild'
import { expect, it } from 'vitest'
import { root } from '../package/packages.mjs'

const CLIENT = `
  import { createClient } from 'joinery/client'
  const client = createClient({ tenant: 'app', storage: 'memory', openSocket() { throw new Error('offline') } })
  const open = async (...given) => { const doc = client.open('a', ...given); await doc.ready; return doc }
  const end = (result) => { console.log(JSON.stringify(result)); process.exit() }
  const thrown = (run) => { try { run() } catch ({ code, message }) { return { code, message } } }`

const MISTAKE = `${CLIENT}
  import { defineSchema, text } from 'joinery'
  const doc = await open(defineSchema({ notes: text() }))
  end(thrown(() => doc.change(({ notes }) => notes.insert(5, 'x'))))`

const WHOLE = { code: 'CORE_POSITION_INVALID', message: 'index 5 with count 0 is out of range (length 0)' }
const SHORT = { code: 'CORE_POSITION_INVALID', message: 'CORE_POSITION_INVALID: a development build gives details' }

/** Returns what a page prints. @param bundle returns nothing if the page is to run as it is. */
async function run(source: string, bundle: (project: string) => Promise<string | Uint8Array | undefined>) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'joinery-page-'))
  const project = realpathSync(folder.path)
  mkdirSync(join(project, 'node_modules'))
  symlinkSync(root, join(project, 'node_modules/joinery'))
  writeFileSync(join(project, 'page.mjs'), source)
  writeFileSync(join(project, 'built.mjs'), (await bundle(project)) ?? source)
  const env = { ...process.env, NODE_ENV: 'production' }
  const { stdout } = await promisify(execFile)(process.execPath, ['built.mjs'], { cwd: project, env })
  return JSON.parse(stdout) as unknown
}

const esbuild = (options: BuildOptions) => async (project: string) => {
  const entryPoints = [join(project, 'page.mjs')]
  const { outputFiles } = await build({ entryPoints, bundle: true, format: 'esm', ...options, write: false })
  return outputFiles?.[0]?.contents
}

/** Inlines what would load later, so that the page is one file. */
async function vite(project: string): Promise<string> {
  const rolldownOptions = { input: join(project, 'page.mjs'), output: { codeSplitting: false } }
  const built = await (await import('vite')).build({
    root: project,
    configFile: false,
    logLevel: 'error',
    define: { 'process.env.NODE_ENV': '"production"' },
    build: { write: false, rolldownOptions },
  })
  return (built as { output: [{ code: string }] }).output[0].code
}

it.each([
  ['Node in production', WHOLE, async () => undefined],
  ['a development build', WHOLE, esbuild({})],
  ['the production build of a Worker', WHOLE, esbuild({ minify: true, conditions: ['workerd', 'worker', 'browser'] })],
  ['the production build of a page with esbuild', SHORT, esbuild({ minify: true })],
  ['the production build of a page with Vite', SHORT, vite],
])('an error has its code and the right message in %s', async (_, error, bundle) => {
  expect(await run(MISTAKE, bundle)).toEqual(error)
})

it('a minified page keeps the code for its seed, its migration, its list and its register', async () => {
  const page = `${CLIENT}
    import { defineMigration, defineSchema, defineSeed, list, lww, struct } from 'joinery'
    const schema = defineSchema({ title: lww(), cards: list(struct({ name: lww() })) })
    defineMigration({ name: 'cards', from: defineSchema({ title: lww() }), to: schema }, () => {})
    const doc = await open(schema, { seed: defineSeed(schema, ({ cards }) => cards.push({ name: 'first' })) })
    const heard = []
    doc.select(['cards', doc.root.cards.idAt(0), 'name'], (name) => heard.push(name))
    doc.change(({ cards }) => cards.get(0).name.set('renamed'))
    doc.undo.canUndo
    for (const title of ['a', 'ab']) doc.change((root) => root.title.set(title))
    doc.undo.undo()
    end({ heard, title: doc.root.title.value ?? null, needsMigration: doc.status.needsMigration })`
  expect(await run(page, vite)).toEqual({ heard: ['renamed'], title: null, needsMigration: false })
})

it('a page refuses a schema from another copy of the package, and Node accepts it', async () => {
  const page = `${CLIENT}
    import { defineSchema, text } from 'second'
    const doc = await open(defineSchema({ notes: text() })).catch(({ code, message }) => end({ code, message }))
    doc.change(({ notes }) => notes.insert(0, 'x'))
    end(doc.toJSON())`
  const copy = async (project: string): Promise<undefined> => {
    const second = join(project, 'node_modules/second')
    mkdirSync(second)
    cpSync(join(project, 'node_modules/joinery/lib/core'), join(second, 'core'), { recursive: true })
    writeFileSync(join(second, 'package.json'), JSON.stringify({ exports: './core/dist/index.js' }))
  }
  expect(await run(page, copy)).toEqual({ notes: 'x' })
  expect(await run(page, (project) => copy(project).then(() => esbuild({})(project)))).toEqual({
    code: 'CORE_SCHEMA_INVALID',
    message: 'the page has two copies of Joinery',
  })
})
