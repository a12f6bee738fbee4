/** Checks how many lines of its package the server's centre loads, without any feature. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import { root } from './package/packages.mjs'

const LINES_MAX = 9_000

const { metafile } = await build({
  entryPoints: ['packages/server/src/api/service.ts'],
  absWorkingDir: root,
  bundle: true,
  write: false,
  metafile: true,
  packages: 'external',
  platform: 'node',
  tsconfigRaw: {},
})
const lines = Object.keys(metafile.inputs)
  .map((file) => readFileSync(join(root, file), 'utf8').split('\n').length - 1)
  .reduce((sum, count) => sum + count)
console.log(`The server's centre loads ${lines} lines, and may load ${LINES_MAX}.`)
if (lines > LINES_MAX) process.exitCode = 1
