/**
 * Tarballs for checks and tests. `npm pack` takes ten times as long, because it matches every file against its ignore
 * rules. A release test checks that both pack the same files.
 */
import { execFileSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { readManifest } from './packages.mjs'

/** Lists the files and folders at the top of a published package. @param {string} folder */
export function publishedEntries(folder) {
  const { files } = readManifest(folder)
  return files ? ['package.json', 'README.md', 'LICENSE', ...files] : readdirSync(folder)
}

/** @param {string} folder @param {string} destination @returns {string} the tarball */
export function archivePackage(folder, destination) {
  const tarball = resolve(destination, `${basename(readManifest(folder).name)}.tgz`)
  // Package managers ignore the name of the outermost folder.
  const paths = publishedEntries(folder).map((entry) => join(basename(folder), entry))
  execFileSync('tar', ['-czf', tarball, ...paths], { cwd: dirname(folder) })
  return tarball
}
