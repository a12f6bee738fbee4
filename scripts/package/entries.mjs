/** The public surface of `joinery`. An export of a workspace is private unless `entries.json` lists it. */
import { readFileSync } from 'node:fs'
import { packages, placeInJoinery } from './packages.mjs'

/**
 * @typedef {object} Entry
 * @property {string} specifier such as `joinery/client/react`
 * @property {string} workspace such as `client`
 * @property {string} file the published module, relative to the root
 */

/** @type {{ documented: string[] }} */
const listed = JSON.parse(readFileSync(new URL('entries.json', import.meta.url), 'utf8'))
const workspaces = new Map(packages().map(({ name, manifest }) => [name, manifest.exports]))

/**
 * Returns the place in `lib/` of a workspace's export, whether public or not.
 * @param {string} workspace @param {string} subpath
 */
export function builtModule(workspace, subpath) {
  const exports = workspaces.get(workspace) ?? {}
  if (subpath in exports) return placeInJoinery(workspace, exports[subpath].default)
  const pattern = Object.keys(exports).find((key) => key.endsWith('/*') && subpath.startsWith(key.slice(0, -1)))
  if (pattern === undefined) throw new Error(`@joinery/${workspace} does not export ${subpath}`)
  return placeInJoinery(workspace, exports[pattern].default.replace('*', subpath.slice(pattern.length - 1)))
}

/** @param {string} specifier @returns {Entry} */
function entryOf(specifier) {
  const segments = specifier
    .replace(/^joinery\/(?=cloudflare)/, 'joinery/server/')
    .split('/')
    .slice(1)
  const [workspace = '', ...rest] = workspaces.has(segments[0] ?? '') ? segments : ['core', ...segments]
  return { specifier, workspace, file: builtModule(workspace, ['.', ...rest].join('/')) }
}

export const entries = listed.documented.toSorted().map(entryOf)

/** Returns the field `exports` of a manifest. @param {Entry[]} published @returns {Record<string, string>} */
export const exportsOf = (published) =>
  Object.fromEntries(published.map(({ specifier, file }) => [specifier.replace('joinery', '.'), file]))
