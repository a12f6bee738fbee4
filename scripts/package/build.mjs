/**
 * Builds everything: the packages, beside them the applications that the command serves, and then `lib/`, which is made
 * of both. `--no-check` leaves out what only finds mistakes: `npm install` of the repository's address waits for this.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { root } from './packages.mjs'

const { resolve } = createRequire(join(root, 'apps/todo/package.json'))

/** @param {string} place a workspace or the root @param {string} program @param {string[]} words */
async function run(place, program, ...words) {
  const child = spawn(process.execPath, [program, ...words], { cwd: join(root, place), stdio: 'inherit' })
  const [code] = await once(child, 'exit')
  if (code !== 0) process.exit(code ?? 1)
}

const compiler = join(dirname(resolve('typescript/package.json')), 'bin/tsc')
const bundler = join(dirname(resolve('vite/package.json')), 'bin/vite.js')
await Promise.all([
  run('.', compiler, '-b', ...(process.argv.includes('--no-check') ? ['--noCheck'] : [])),
  run('apps/todo', bundler, 'build', '--logLevel', 'warn'),
  run('apps/pages', bundler, 'build', '--logLevel', 'warn'),
  run('apps/map', bundler, 'build', '--logLevel', 'warn'),
  run('apps/console', bundler, 'build', '--logLevel', 'warn'),
])
await import('./assemble.mjs')
