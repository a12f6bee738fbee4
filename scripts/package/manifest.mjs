/**
 * The exports, commands and dependencies in the root's `package.json`, derived from `entries.json` and the manifests
 * of the workspaces. `node scripts/package/manifest.mjs` updates them.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { entries, exportsOf } from './entries.mjs'
import { NODE_ENTRY } from './node-entry.mjs'
import { packages, placeInJoinery, readManifest, root } from './packages.mjs'

/** @typedef {import('./packages.mjs').Versions} Versions */

/** @param {Record<string, unknown>} record */
const sorted = (record) => Object.fromEntries(Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1)))

/**
 * What the packages ask for of one kind, each other left out.
 * @param {'dependencies' | 'optionalDependencies' | 'peerDependencies'} kind
 * @returns {Versions}
 */
function asked(kind) {
  /** @type {Versions} */
  const all = {}
  for (const { name, manifest } of packages()) {
    for (const [dependency, version] of Object.entries(manifest[kind] ?? {})) {
      if (dependency.startsWith('@joinery/')) continue
      if (all[dependency] !== undefined && all[dependency] !== version) {
        throw new Error(`${name} asks for ${dependency} ${version}, another package for ${all[dependency]}`)
      }
      all[dependency] = version
    }
  }
  return /** @type {Versions} */ (sorted(all))
}

function exported() {
  const all = exportsOf(entries)
  return { ...all, '.': { node: NODE_ENTRY, default: all['.'] }, './package.json': './package.json' }
}

/** The part of the root's manifest that follows from the others. */
export function derivedManifest() {
  const dependencies = asked('dependencies')
  // SvelteKit bundles every package that declares Svelte, which would break the server's native modules.
  const { svelte: _, ...peerDependencies } = asked('peerDependencies')
  const commands = packages().flatMap(({ name, manifest }) =>
    Object.entries(manifest.bin ?? {}).map(([command, path]) => [command, placeInJoinery(name, path).slice(2)]),
  )
  return {
    bin: Object.fromEntries(commands),
    exports: exported(),
    dependencies,
    optionalDependencies: asked('optionalDependencies'),
    peerDependencies,
    peerDependenciesMeta: Object.fromEntries(Object.keys(peerDependencies).map((name) => [name, { optional: true }])),
  }
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) {
  writeFileSync(
    join(root, 'package.json'),
    `${JSON.stringify({ ...readManifest(root), ...derivedManifest() }, null, 2)}\n`,
  )
}
