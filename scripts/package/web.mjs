/**
 * `@joinery/web`: the part of `joinery` that runs in pages, without dependencies. Applications install it under the name
 * `joinery`, so their imports are the same with either package, and a project has only one of the two.
 */
import { cpSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import {
  commonFields,
  nameInJoinery,
  packages,
  placeInJoinery,
  publishedExports,
  readManifest,
  root,
} from './packages.mjs'

const PACKAGES = ['core', 'client', 'http-client', 'codemirror', 'prosemirror', 'tiptap']
const NODE_ONLY = /\/(node|file-queue|sqlite-queue)$/
/** Entry points of the other packages, which are mostly for servers. */
const FURTHER_ENTRIES = [
  './storage/indexeddb',
  './storage/key-value',
  './storage/memory',
  './sync',
  './transport/websocket',
]

const DESCRIPTION =
  'Joinery for pages: documents, the client SDK, React hooks and editor bindings, without dependencies.'
const README = `# @joinery/web

${DESCRIPTION}

Install it under the name \`joinery\`, and import \`joinery\`, \`joinery/client\` and so on:

\`\`\`sh
npm install joinery@npm:@joinery/web
\`\`\`

For the server, the command and clients in Node, install \`joinery\` instead.
`

/** @returns {Record<string, string>} the module of each entry point */
function webExports() {
  const entries = packages().flatMap(({ name, manifest }) =>
    publishedExports(manifest).flatMap(([path, conditions]) => {
      const entry = nameInJoinery(`${manifest.name}${path.slice(1)}`).replace('joinery', '.')
      const isForPages = PACKAGES.includes(name) ? !NODE_ONLY.test(entry) : FURTHER_ENTRIES.includes(entry)
      return isForPages ? [[entry, placeInJoinery(name, conditions.default)]] : []
    }),
  )
  return Object.fromEntries(entries)
}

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
  return { modules: Object.keys(inputs), imported: [...new Set(names)].sort() }
}

/** The modules with their source maps, and the manifests and declarations of their packages. @param {string[]} modules */
function filesOf(modules) {
  const folders = new Set(modules.map((path) => path.split('/', 2).join('/')))
  const declarations = [...folders].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.d.ts') || file === 'package.json')
      .map((file) => join(folder, file)),
  )
  return [...modules.flatMap((path) => [path, `${path}.map`]), ...declarations]
}

/** React, editors and parsers are installed only by applications that use them. @param {string[]} names */
function optionalPeers(names) {
  const { dependencies = {}, peerDependencies = {} } = readManifest(root)
  const rangeOf = (/** @type {string} */ name) => {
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
  const exports = webExports()
  const { modules, imported } = reachedFrom(Object.values(exports))
  for (const file of [...filesOf(modules), 'LICENSE']) cpSync(join(root, file), join(folder, file))
  const manifest = {
    name: '@joinery/web',
    description: DESCRIPTION,
    ...commonFields(),
    exports: { ...exports, './package.json': './package.json' },
    ...optionalPeers(imported),
  }
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
  writeFileSync(join(folder, 'README.md'), README)
  return folder
}
