/** Skips a step of the build if neither its inputs nor its outputs have changed since it last succeeded. */
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/**
 * Hashes the names, sizes and modification times of files, and of everything in folders.
 * @param {string} root @param {string[]} paths @param {RegExp | undefined} ignored
 */
function fingerprint(root, paths, ignored) {
  const hash = createHash('sha256')
  const add = (/** @type {string} */ path) => {
    if (ignored?.test(path)) return
    const stats = statSync(`${root}/${path}`, { throwIfNoEntry: false })
    if (stats?.isDirectory()) for (const name of readdirSync(`${root}/${path}`)) add(`${path}/${name}`)
    else hash.update(`${path} ${stats?.size} ${stats?.mtimeMs}\n`)
  }
  for (const path of paths) add(path)
  return hash.digest('hex')
}

/**
 * @param {string} root the folder to which all paths are relative
 * @param {{ name: string, inputs: string[], outputs: string[], ignored?: RegExp, run: () => Promise<unknown> }} step
 */
export async function runIfChanged(root, { name, inputs, outputs, ignored, run }) {
  const stamp = join(root, 'node_modules/.cache/joinery-build', name)
  // Taken first, so that the next build notices a file that is edited during this one.
  const read = fingerprint(root, inputs, ignored)
  const state = () => read + fingerprint(root, outputs, ignored)
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === state()) return
  rmSync(stamp, { force: true })
  await run()
  mkdirSync(dirname(stamp), { recursive: true })
  writeFileSync(stamp, state())
}
