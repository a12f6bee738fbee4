/**
 * `@joinery/web`: the part of `joinery` that runs in pages, without dependencies. Applications install it under the
 * name `joinery`, so their imports are the same with either package, and a project has only one of the two.
 */
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { declarationsOf } from './declarations.mjs'
import { exportsOf, entries as published } from './entries.mjs'
import { commonFields, readManifest, root } from './packages.mjs'
import { shrinkDeclarations, shrinkModule } from './shrink.mjs'

const PACKAGES = ['core', 'client', 'http-client', 'codemirror', 'prosemirror', 'tiptap']
const NODE_ONLY = /\/(node|file-queue|sqlite-queue)$/
/** Entry points of the other packages, which are mostly for servers. */
const FURTHER_ENTRIES = ['joinery/storage/key-value', 'joinery/storage/memory', 'joinery/sync']
/** Modules that other platforms load in place of those that a page's bundler reaches. */
const VARIANTS = ['lib/core/dist/platform/platform.js', 'lib/core/dist/platform/worker.js']

const DESCRIPTION =
  'Joinery for pages: documents, the client SDK, React hooks and editor bindings, without dependencies.'
const README = `# @joinery/web

${DESCRIPTION}

Install it under the name \`joinery\`, and import \`joinery\`, \`joinery/client\` and so on:

\`\`\`sh
npm install joinery@file:/path/to/joinery-web-<version>.tgz
\`\`\`

For the server, the command and clients in Node, install \`joinery\` instead.
`

/** @param {import('./entries.mjs').Entry} entry */
const isForPages = ({ workspace, specifier }) =>
  PACKAGES.includes(workspace) ? !NODE_ONLY.test(specifier) : FURTHER_ENTRIES.includes(specifier)

/** The modules that these reach, and the names of the packages that they import. @param {string[]} entryPoints */
function reachedFrom(entryPoints) {
  const { inputs } = buildSync({
    entryPoints,
    absWorkingDir: root,
    bundle: true,
    splitting: true,
    format: 'esm',
    packages: 'external',
    outdir: 'unused',
    write: false,
    metafile: true,
  }).metafile
  const outside = Object.values(inputs).flatMap(({ imports }) => imports.filter(({ external }) => external))
  const names = outside.map(({ path }) => path.split('/', path.startsWith('@') ? 2 : 1).join('/'))
  return { entries: entryPoints, modules: [...Object.keys(inputs), ...VARIANTS], imported: [...new Set(names)].sort() }
}

/**
 * The modules with their source maps, the declarations, and the manifests.
 * @param {ReturnType<typeof reachedFrom>} reached
 */
function filesOf({ entries, modules }) {
  const maps = modules.map((path) => `${path}.map`)
  const files = [...modules, ...maps, ...declarationsOf(entries)]
  return [...files, ...new Set(files.map((path) => join(...path.split('/', 2), 'package.json')))]
}

/** React, editors and parsers are installed only by applications that use them. @param {string[]} names */
function optionalPeers(names) {
  const { dependencies = {}, peerDependencies = {} } = readManifest(root)
  const rangeOf = (/** @type {string} */ name) => {
    if (name === 'svelte') return '*'
    if (name in peerDependencies) return peerDependencies[name]
    if (name in dependencies) return `^${dependencies[name]}`
    throw new Error(`an entry point of @joinery/web imports ${name}, which pages do not have`)
  }
  return {
    peerDependencies: Object.fromEntries(names.map((name) => [name, rangeOf(name)])),
    peerDependenciesMeta: Object.fromEntries(names.map((name) => [name, { optional: true }])),
  }
}

/** Writes the package from `lib/`. @param {string} folder @returns {string} the folder */
export function writeWebPackage(folder) {
  const exports = exportsOf(published.filter(isForPages))
  const reached = reachedFrom(Object.values(exports))
  const files = filesOf(reached)
  for (const file of [...files, 'LICENSE']) cpSync(join(root, file), join(folder, file))
  for (const module of reached.modules) shrinkModule(join(folder, module))
  for (const file of files) if (file.endsWith('.d.ts')) shrinkDeclarations(join(folder, file))
  const manifest = {
    name: '@joinery/web',
    description: DESCRIPTION,
    ...commonFields(),
    exports: { ...exports, './package.json': './package.json' },
    ...optionalPeers(reached.imported),
  }
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
  writeFileSync(join(folder, 'README.md'), README)
  return folder
}
