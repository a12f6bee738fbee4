/**
 * Bundles the simulation with the product's sources. In a bundle, `import()` reads no file, and so takes no real time.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { build } from 'esbuild'
import { root } from '../package/packages.mjs'

/** @typedef {{ file: string, find: string, replace: string }} Replacement */

const here = import.meta.dirname
/** Below `node_modules`, so that bundles find the third-party packages. */
const cache = join(root, 'node_modules/.cache/simulation')

/** The imports that the files in `substitutes/` replace. */
const SUBSTITUTES = {
  indexeddb: /^@joinery\/storage\/internal\/(indexeddb-(anchor|existing|format-5|reader)|page-store)$/,
  'load-later': /client\/src\/common\/load-later\.ts$/,
  sessions: /server\/src\/http\/sessions\.ts$/,
  'worker-sockets': /server\/src\/cloudflare\/sockets\/platform\.ts$/,
}

/** @type {import('esbuild').Plugin} */
const substitutes = {
  name: 'substitutes',
  setup({ onResolve }) {
    onResolve({ filter: /indexeddb|page-store|load-later|sessions|platform/ }, ({ path, importer }) => {
      const target = path.startsWith('.') ? join(dirname(importer), path) : path
      const name = Object.keys(SUBSTITUTES).find((each) => SUBSTITUTES[each].test(target))
      return name === undefined || importer.startsWith(here)
        ? undefined
        : { path: join(here, `substitutes/${name}.ts`) }
    })
  },
}

/**
 * All pages share the bundle's modules, and so would share the cache of imported keys. A hit saves simulated time, so a
 * history would depend on the ones before it.
 * @type {import('esbuild').Plugin}
 */
const separateKeyCaches = {
  name: 'separate-key-caches',
  setup({ onLoad }) {
    onLoad({ filter: /encrypted\/crypto\/key-pair\.ts$/ }, ({ path }) => {
      const header = `import { processMap } from ${JSON.stringify(join(here, 'runtime/process-map.ts'))}\n`
      return { contents: header + replaceOnce(path, '= new Map<', '= processMap<'), loader: 'ts' }
    })
  },
}

function replaceOnce(path, find, replace) {
  const parts = readFileSync(path, 'utf8').split(find)
  if (parts.length !== 2) throw new Error(`expected one occurrence in ${path}, found ${parts.length - 1}: ${find}`)
  return parts.join(replace)
}

/** Changes one place in one source. @param {Replacement} replacement @returns {import('esbuild').Plugin} */
export function replacing({ file, find, replace }) {
  const result = { contents: replaceOnce(join(root, file), find, replace), loader: 'ts' }
  return {
    name: 'replacement',
    setup: ({ onLoad }) =>
      onLoad({ filter: new RegExp(`${file}$`) }, ({ path }) => (path === join(root, file) ? result : undefined)),
  }
}

/**
 * Passes the path of the bundle to a function, and removes it afterwards.
 * @template Result
 * @param {(path: string) => Promise<Result>} use
 * @param {Replacement} [bug] to plant in the product
 */
export async function withBundle(use, bug) {
  mkdirSync(cache, { recursive: true })
  const folder = mkdtempSync(join(cache, 'bundle-'))
  const { dependencies, optionalDependencies, peerDependencies } = JSON.parse(readFileSync(join(root, 'package.json')))
  const outfile = join(folder, 'simulation.mjs')
  try {
    await build({
      entryPoints: [join(here, 'main.ts')],
      outfile,
      bundle: true,
      format: 'esm',
      platform: 'node',
      target: 'node26',
      conditions: ['@joinery/source'],
      tsconfigRaw: {},
      ignoreAnnotations: true,
      external: Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies }),
      plugins: [substitutes, separateKeyCaches, ...(bug ? [replacing(bug)] : [])],
    })
    return await use(outfile)
  } finally {
    rmSync(folder, { recursive: true })
  }
}
