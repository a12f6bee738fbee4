/** Bundles a page for production, with the defaults of each bundler, and weighs the files. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { promisify } from 'node:util'
import { gzipSync } from 'node:zlib'

/** @typedef {{ code: string | Uint8Array, isFirst: boolean }} Chunk */

const ENTRY = 'page.mjs'

/** @param {string} entry @param {(name: string) => string[]} importsOf */
function reachedFrom(entry, importsOf) {
  const reached = new Set([entry])
  for (const name of reached) for (const imported of importsOf(name)) reached.add(imported)
  return reached
}

/** @param {string} folder @returns {Promise<Chunk[]>} */
async function esbuild(folder) {
  const { build } = await import('esbuild')
  const { outputFiles, metafile } = await build({
    entryPoints: [ENTRY],
    absWorkingDir: folder,
    bundle: true,
    splitting: true,
    minify: true,
    write: false,
    metafile: true,
    outdir: 'dist',
    format: 'esm',
  })
  const first = reachedFrom('dist/page.js', (name) =>
    metafile.outputs[name].imports.filter(({ kind }) => kind === 'import-statement').map(({ path }) => path),
  )
  return outputFiles.map(({ path, contents }) => ({ code: contents, isFirst: first.has(relative(folder, path)) }))
}

/** @param {string} folder @param {RegExp[]} external @returns {Promise<Chunk[]>} */
async function vite(folder, external = []) {
  const { build } = await import('vite')
  const { output } = await build({
    root: folder,
    configFile: false,
    logLevel: 'error',
    build: { write: false, rolldownOptions: { input: join(folder, ENTRY), external } },
  })
  const entry = output.find(({ isEntry }) => isEntry).fileName
  const first = reachedFrom(entry, (name) => output.find(({ fileName }) => fileName === name).imports)
  return output.map(({ fileName, code }) => ({ code, isFirst: first.has(fileName) }))
}

/** @param {string} folder @returns {Promise<Chunk[]>} */
async function webpack(folder) {
  const build = promisify((await import('webpack')).default)
  const path = join(folder, 'dist')
  const stats = await build({ mode: 'production', context: folder, entry: `./${ENTRY}`, output: { path } })
  if (stats.hasErrors()) throw new Error(stats.toString('errors-only'))
  return [...stats.compilation.chunks].flatMap((chunk) =>
    [...chunk.files].map((name) => ({ code: readFileSync(join(path, name)), isFirst: chunk.canBeInitial() })),
  )
}

export const bundlers = { esbuild, Vite: vite, webpack }

/**
 * Bytes of the first load, and of all files. Each file is compressed by itself, as by a web server.
 * @param {string} source @param {keyof typeof bundlers} bundler @param {string} home where packages are resolved
 */
export const weighPage = (source, bundler, home) => weigh(source, bundlers[bundler], home)

/** Bytes with Vite, without the code that migrates stored data. @param {string} source @param {string} home */
export async function weighWithoutMigrations(source, home) {
  return (await weigh(source, (folder) => vite(folder, [/\/migrations\/import-earlier\.js$/]), home)).all
}

/** @param {string} source @param {(folder: string) => Promise<Chunk[]>} bundle @param {string} home */
async function weigh(source, bundle, home) {
  const folder = mkdtempSync(join(home, 'page-'))
  try {
    writeFileSync(join(folder, ENTRY), source)
    const weight = { first: 0, all: 0 }
    for (const { code, isFirst } of await bundle(folder)) {
      const { length } = gzipSync(code, { level: 9 })
      weight.all += length
      if (isFirst) weight.first += length
    }
    return weight
  } finally {
    rmSync(folder, { recursive: true })
  }
}
