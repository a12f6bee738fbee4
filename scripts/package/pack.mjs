/** Packs what is built: `release/` then has a tarball of `joinery`, and one of `@joinery/web`. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { root } from './packages.mjs'
import { writeWebPackage } from './web.mjs'

/** @returns {string[]} the tarballs of `joinery` and `@joinery/web` */
export function pack() {
  const release = join(root, 'release')
  rmSync(release, { recursive: true, force: true })
  mkdirSync(release)
  return [root, writeWebPackage(join(release, 'packages/web'))].map((folder) => packFolder(folder, release))
}

/** @param {string} folder @param {string} destination @returns {string} the tarball */
export function packFolder(folder, destination) {
  const answer = execFileSync('npm', ['pack', '--json', '--ignore-scripts', '--pack-destination', destination], {
    cwd: folder,
    encoding: 'utf8',
  })
  const [{ filename }] = Object.values(JSON.parse(answer))
  return join(destination, filename)
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) {
  for (const tarball of pack()) console.log(tarball)
}
