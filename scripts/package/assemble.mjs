/**
 * Puts the built packages together in `lib/`, which is what `joinery` consists of: one copy of each, whatever imports
 * it. Each keeps its folders, so that what its modules open beside themselves is there. What they import of each other
 * they import by path.
 */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { bundleCommand, bundleSqliteWorker } from './bundle.mjs'
import { declarationsOf } from './declarations.mjs'
import { builtModule, entries } from './entries.mjs'
import { NODE_ENTRY, writeNodeEntry } from './node-entry.mjs'
import { nameInJoinery, packages, root } from './packages.mjs'

const IMPORT = /((?:\bfrom|\bimport)\s*\(?\s*)(['"])(@joinery\/[^'"]+)\2/g
const NAME = /@joinery\/[\w-]+(\/[\w-]+)*/g
const COMMENT = /^\s*(\/?\*|\/\/)/

const COMMAND = join(root, 'packages/cli/dist')

/** The module that a name stands for, in `lib/`. @param {string} specifier */
function moduleOf(specifier) {
  const [, name = '', path = ''] = /^@joinery\/([^/]+)(.*)$/.exec(specifier) ?? []
  return join(root, builtModule(name, `.${path}`))
}

/** @param {string} code @param {string} file where it will be */
function withPaths(code, file) {
  const path = (/** @type {string} */ specifier) => {
    const to = relative(dirname(file), moduleOf(specifier))
    return to.startsWith('.') ? to : `./${to}`
  }
  const named = (/** @type {string} */ line) =>
    COMMENT.test(line)
      ? line.replace(NAME, nameInJoinery)
      : line.replace(IMPORT, (_, before, quote, name) => `${before}${quote}${path(name)}${quote}`)
  return code.split('\n').map(named).join('\n')
}

/** Whether a module was left by an earlier build: the compiler removes nothing. @param {string} file */
function isLeft(file) {
  const module = file.replace(/(\.js|\.js\.map|\.d\.ts)$/, '')
  const source = module.replace('/dist/', '/src/')
  return existsSync(`${module}.js.map`) && !existsSync(`${source}.ts`) && !existsSync(`${source}.tsx`)
}

/** Whether a module of the command was compiled: `lib/` has the bundle of these. @param {string} file */
function isBundled(file) {
  const module = file.replace(/\.js(\.map)?$/, '')
  return module !== file && module.startsWith(COMMAND) && existsSync(`${module}.d.ts`)
}

/** The sources go into the map: they are not in the package. @param {string} from */
function withSources(from) {
  const map = JSON.parse(readFileSync(from, 'utf8'))
  map.sourcesContent = map.sources.map((/** @type {string} */ source) =>
    readFileSync(join(dirname(from), source), 'utf8'),
  )
  return JSON.stringify(map)
}

/** @param {string} from @param {string} to */
function put(from, to) {
  if (from.endsWith('.d.ts')) writeFileSync(to, withPaths(readFileSync(from, 'utf8'), to))
  else if (from.endsWith('.js')) writeFileSync(to, withPaths(readFileSync(from, 'utf8'), to))
  else if (from.endsWith('.js.map')) writeFileSync(to, withSources(from))
  else copyFileSync(from, to)
}

/** @param {string} from @param {string} to */
function putFolder(from, to) {
  mkdirSync(to, { recursive: true })
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    if (entry.name.startsWith('.tsbuildinfo') || entry.name.endsWith('.d.ts.map')) continue
    const [source, target] = [join(from, entry.name), join(to, entry.name)]
    if (entry.isDirectory()) putFolder(source, target)
    else if (!isLeft(source) && !isBundled(source)) put(source, target)
  }
}

function removeUnreachableDeclarations() {
  const reached = declarationsOf([NODE_ENTRY, ...entries.map(({ file }) => file)])
  for (const { name } of packages()) {
    const dist = join('lib', name, 'dist')
    for (const file of readdirSync(join(root, dist), { recursive: true, encoding: 'utf8' })) {
      if (file.endsWith('.d.ts') && !reached.has(join(dist, file))) rmSync(join(root, dist, file))
    }
  }
}

rmSync(join(root, 'lib'), { recursive: true, force: true })
for (const { name, folder, manifest } of packages()) {
  const to = join(root, 'lib', name)
  for (const part of manifest.files.filter((file) => file !== 'src' && !file.startsWith('!'))) {
    putFolder(join(folder, part), join(to, part))
  }
  // The command reads its version here. Bundlers read the other fields from the nearest manifest, not from that of
  // `joinery`.
  const { version, sideEffects, browser, imports } = manifest
  writeFileSync(join(to, 'package.json'), JSON.stringify({ type: 'module', version, sideEffects, browser, imports }))
}
writeNodeEntry()
removeUnreachableDeclarations()
await bundleCommand(join(root, 'lib/cli/dist'))
await bundleSqliteWorker()
