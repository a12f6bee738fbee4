/** The packages of the workspace that travel in `joinery`, and the names under which it has what they export. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/**
 * @typedef {{ name: string, folder: string, manifest: Manifest }} Package
 * @typedef {Record<string, string>} Versions
 * @typedef {object} Manifest
 * @property {string} name
 * @property {string} version
 * @property {string} description
 * @property {string[]} files
 * @property {false | string[]} sideEffects
 * @property {Record<string, { default: string }>} exports
 * @property {Record<string, string>} [bin]
 * @property {Versions} [dependencies]
 * @property {Versions} [optionalDependencies]
 * @property {Versions} [peerDependencies]
 */

export const root = fileURLToPath(new URL('../..', import.meta.url))

/** Only the tests of this repository use it. */
const NOT_FOR_USERS = 'test-servers'

/** @param {string} folder @returns {Manifest} */
export const readManifest = (folder) => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))

/** The fields that every published manifest takes from that of `joinery`. */
export function commonFields() {
  const { version, license, type, sideEffects, engines, keywords, publishConfig } =
    /** @type {Record<string, unknown>} */ (/** @type {unknown} */ (readManifest(root)))
  return { version, keywords, license, type, sideEffects, engines, publishConfig }
}

/** @returns {Package[]} */
export const packages = () =>
  readdirSync(join(root, 'packages'))
    .filter((name) => name !== NOT_FOR_USERS)
    .sort()
    .map((name) => {
      const folder = join(root, 'packages', name)
      return { name, folder, manifest: readManifest(folder) }
    })

/**
 * `@joinery/core/system` is `joinery/system`, `@joinery/client/react` is `joinery/client/react`.
 * `@joinery/server/cloudflare` is `joinery/cloudflare`.
 * @param {string} specifier
 */
export const nameInJoinery = (specifier) =>
  specifier.replace(/^@joinery\/(core(?=\/|$)\/?|server\/(?=cloudflare))?/, 'joinery/').replace(/\/$/, '')

/** Where a module of a package is in `joinery`. @param {string} name @param {string} path begins with `./` */
export const placeInJoinery = (name, path) => `./lib/${name}/${path.slice(2)}`
