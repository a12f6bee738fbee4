/**
 * Builds the package for an installation from a git URL. `.npmrc` keeps npm from installing the whole lockfile first,
 * most of which only tests need. The build must therefore work with the `dependencies` of the workspaces alone.
 */
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { root } from './packages.mjs'

/** Without `--legacy-peer-deps`, a development dependency is installed if it is also an optional peer. */
const SELECTION = ['--omit=dev', '--include=optional', '--legacy-peer-deps']
/** Overrides the options of the user's own command, which npm passes on in the environment. */
const OVERRIDES = ['global', 'dry-run', 'package-lock-only', 'usage', 'save'].map((option) => `--no-${option}`)

if (!existsSync(join(root, 'node_modules/typescript'))) {
  const words = ['install', ...SELECTION, ...OVERRIDES, '--location=project', '--package-lock', '--ignore-scripts']
  execFileSync('npm', words, { cwd: root, stdio: 'inherit', shell: process.platform === 'win32' })
}
await import('./build.mjs')
