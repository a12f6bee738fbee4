import { execFileSync } from 'node:child_process'
import os from 'node:os'
import { fileURLToPath } from 'node:url'

const ROOT = fileURLToPath(new URL('../../', import.meta.url))

/** What kind of machine this is. */
export function machine() {
  const [cpu] = os.cpus()
  return {
    cpu: cpu?.model.trim() ?? 'unknown',
    cores: os.cpus().length,
    memoryGB: Math.round(os.totalmem() / 2 ** 30),
    system: `${os.platform()} ${os.arch()}`,
    node: process.version,
  }
}

/** How many processes want to run: above the number of cores, times say little. */
export const load = () => Math.round(os.loadavg()[0])

const PRODUCT = ['packages/*/src/*', 'packages/*/package.json', 'package-lock.json', 'scripts/package']

/** The last commit of a checkout that changed the product; with `+` if it has uncommitted changes. */
export function commitOf(folder = ROOT) {
  const git = (...args) => execFileSync('git', ['-C', folder, ...args, '--', ...PRODUCT], { encoding: 'utf8' }).trim()
  const changed = git('status', '--porcelain', '--untracked-files=no') !== ''
  return `${git('log', '-1', '--abbrev=8', '--format=%h')}${changed ? '+' : ''}`
}

export const dateAndCommit = () => `${new Date().toISOString().slice(0, 10)}, commit ${commitOf()}`
