/** Packs what is built: `release/` then has a tarball of `joinery`, and one of each `@joinery/…` package. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync } from 'node:fs'
import { basename, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { writeAliases } from './aliases.mjs'
import { root } from './packages.mjs'
import { writeWebPackage } from './web.mjs'

/**
 * @param {(name: string) => boolean} [wanted] which packages beside `joinery`
 * @returns {string[]} the tarballs, that of `joinery` first
 */
export function pack(wanted = () => true) {
  const release = join(root, 'release')
  rmSync(release, { recursive: true, force: true })
  mkdirSync(release)
  const into = join(release, 'packages')
  const others = writeAliases(into).filter((folder) => wanted(basename(folder)))
  if (wanted('web')) others.push(writeWebPackage(join(into, 'web')))
  return [root, ...others].map((folder) => packFolder(folder, release))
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
