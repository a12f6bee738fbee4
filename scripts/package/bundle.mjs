/**
 * Bundles the command, so that it starts quickly. What it imports on demand stays in files of its own. Dependencies
 * stay packages, which an operator can replace with patched versions. Nothing that an application imports is shared
 * with the command.
 *
 * Rolldown loads a module only with the commands that use its exports. esbuild would load it with every command that
 * imports its package.
 */
import { join } from 'node:path'
import { build } from 'rolldown'
import { root } from './packages.mjs'

/** What the command starts with, and what `joinery/cli` exports. */
const ENTRIES = ['main.ts', 'index.ts'].map((file) => join(root, 'packages/cli/src', file))

/** The server looks for this file beside its own code. */
const WORKER = join(root, 'packages/server/src/compaction/compaction-worker.ts')

/** @param {string} dir beside `package.json` and `templates` of the command */
export async function bundleCommand(dir) {
  await build({
    input: [...ENTRIES, WORKER],
    platform: 'node',
    resolve: { conditionNames: ['@joinery/source', 'node', 'default'] },
    external: (id) => /^[^./\0]/.test(id) && !id.startsWith('@joinery/'),
    transform: { target: 'node20.19' },
    // With --enable-source-maps, stack traces name the files of the repository. Their text is in the maps of the other
    // packages.
    output: { dir, format: 'esm', comments: false, sourcemap: true, sourcemapExcludeSources: true },
  })
}
