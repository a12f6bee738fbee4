/**
 * Bundles the command, which starts in two thirds of the time that its many modules take. What it imports on demand
 * stays in files of its own, and dependencies stay packages. Nothing that an application imports is shared with it: the
 * command loads no modules of users.
 */

import { join } from 'node:path'
import { build } from 'esbuild'
import { root } from './packages.mjs'

/** Workspace packages are bundled from their sources. @type {import('esbuild').Plugin} */
const dependenciesOutside = {
  name: 'dependencies-outside',
  setup({ onResolve }) {
    onResolve({ filter: /^[^./]/ }, ({ path }) => (path.startsWith('@joinery/') ? undefined : { path, external: true }))
  },
}

/** What the command starts with, and what `joinery/cli` exports. */
const ENTRIES = ['main.ts', 'index.ts'].map((file) => join(root, 'packages/cli/src', file))

/** The server looks for this file beside its own code. */
const WORKER = join(root, 'packages/server/src/compaction/compaction-worker.ts')

/** @param {string} outdir beside `package.json` and `templates` of the command */
export async function bundleCommand(outdir) {
  await build({
    entryPoints: [...ENTRIES, WORKER],
    entryNames: '[name]',
    outdir,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20.19',
    conditions: ['@joinery/source'],
    plugins: [dependenciesOutside],
    // With --enable-source-maps, stack traces name the files of the repository. Their text is in the maps of the other
    // packages.
    sourcemap: true,
    sourcesContent: false,
    logLevel: 'warning',
  })
}
