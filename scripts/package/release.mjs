/**
 * `npm run release` publishes the version of the root's `package.json`: it builds, checks and packs everything first.
 * With `-- --dry-run` it stops there, and the tarballs are in `release/`.
 */
import { execFileSync } from 'node:child_process'
import { readFileSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { pack } from './pack.mjs'
import { packages, readManifest, root } from './packages.mjs'

/**
 * Checks the types as each way of resolving modules finds them. Not installed with the rest: only a release needs it.
 */
const TYPES_CHECK = '@arethetypeswrong/cli@0.18.5'

const run = (/** @type {string} */ command, /** @type {string[]} */ ...words) =>
  execFileSync(command, words, { cwd: root, stdio: 'inherit' })
const git = (/** @type {string[]} */ ...words) => execFileSync('git', words, { cwd: root, encoding: 'utf8' }).trim()

/** @param {string} version */
function requireDescribed(version) {
  const others = packages().filter(({ manifest }) => manifest.version !== version)
  if (others.length > 0) throw new Error(`${others.map(({ name }) => name).join(', ')}: not of version ${version}`)
  if (!readFileSync(join(root, 'CHANGELOG.md'), 'utf8').includes(`## ${version}`)) {
    throw new Error(`CHANGELOG.md says nothing of ${version}`)
  }
}

/** What is published has to be what everybody can read. */
function requirePushed() {
  if (git('status', '--porcelain') !== '') throw new Error('there are uncommitted changes')
  if (git('branch', '--remotes', '--contains', 'HEAD') === '') throw new Error('this commit has not been pushed')
}

const dryRun = process.argv.includes('--dry-run')
const { version } = readManifest(root)
requireDescribed(version)
if (!dryRun) requirePushed()
run('npm', 'run', '--silent', 'check')

const tarballs = pack()
for (const tarball of tarballs) {
  run('npm', 'exec', '--yes', `--package=${TYPES_CHECK}`, '--', 'attw', '--profile', 'esm-only', '--quiet', tarball)
}
for (const tarball of tarballs) {
  if (dryRun) console.log(`${basename(tarball)}  ${Math.ceil(statSync(tarball).size / 1000)} kB`)
  else run('npm', 'publish', tarball)
}
