/** The released versions, taken from the history of the repository. */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { root } from '../package/packages.mjs'

/** Their commits, the oldest first. */
export const RELEASES = ['ab281bc', '6d19412f', 'e16ee86a']

/**
 * Writes the files of a release into a folder.
 * @param {string} commit
 * @param {string} folder
 * @param {string[]} paths
 */
export function extractRelease(commit, folder, paths = []) {
  if (spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root }).status !== 0) {
    throw new Error(`the release ${commit} is not in the history of this clone: run git fetch --unshallow`)
  }
  mkdirSync(folder, { recursive: true })
  const archive = execFileSync('git', ['archive', commit, ...paths], { cwd: root, maxBuffer: 2 ** 30 })
  execFileSync('tar', ['-x', '-C', folder], { input: archive })
}
