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
import { startChunks } from './start-chunks.mjs'

/** What the command starts with, and what `run` of `joinery` loads. */
const ENTRIES = ['main.ts', 'index.ts'].map((file) => join(root, 'packages/cli/src', file))

/** The server looks for these files beside its own code. A thread shares no modules, so each is bundled by itself. */
const SQLITE_WORKER = join(root, 'packages/storage/src/sqlite/thread/sqlite-worker.ts')
const WORKERS = [join(root, 'packages/server/src/compaction/compaction-worker.ts'), SQLITE_WORKER]

/** To import a CommonJS package, Node scans its source for exports, which can cost more than running it. */
const REQUIRED = new Set(['pino', 'prom-client', 'ws'])
const WRAPPER = '\0required:'

/** @type {import('rolldown').Plugin} */
const dependenciesOutside = {
  name: 'dependencies-outside',
  resolveId: {
    filter: { id: { include: /^[^./]/, exclude: [/^@joinery\//, /^.?rolldown\//] } },
    handler: (id, importer) =>
      REQUIRED.has(id) && !importer?.startsWith(WRAPPER) ? WRAPPER + id : { id, external: true },
  },
  load: {
    filter: { id: /required:/ },
    handler: (id) => `module.exports = require('${id.slice(WRAPPER.length)}')`,
  },
}

/** @param {string[]} input @param {import('rolldown').OutputOptions} output written only if it has a `dir` */
function bundle(input, output) {
  return build({
    input,
    write: output.dir !== undefined,
    preserveEntrySignatures: 'allow-extension',
    platform: 'node',
    resolve: { conditionNames: ['@joinery/source', 'node', 'default'] },
    plugins: [dependenciesOutside],
    transform: { target: 'node26' },
    output: {
      format: 'esm',
      comments: false,
      // V8 keeps the source in memory, with two bytes per character if any character needs them. Functions and classes
      // keep their names for stack traces.
      minify: { compress: false, mangle: { keepNames: true }, codegen: { asciiOnly: true } },
      // With --enable-source-maps, stack traces name the files of the repository. Their text is in the maps of the
      // other packages.
      sourcemap: true,
      sourcemapExcludeSources: true,
      ...output,
    },
  })
}

/** @param {string} dir beside `package.json` and `templates` of the command */
export async function bundleCommand(dir) {
  const { output } = await bundle(ENTRIES, { minify: false, sourcemap: false })
  const names = startChunks(output.filter((file) => file.type === 'chunk'))
  await bundle(ENTRIES, {
    dir,
    codeSplitting: {
      includeDependenciesRecursively: false,
      groups: [{ debugName: 'start', name: (id) => names.get(id) }],
    },
  })
  for (const worker of WORKERS) await bundle([worker], { dir, codeSplitting: false })
}

/** Replaces the library's copy of the SQLite thread, which would load the whole engine at every start of a server. */
export async function bundleSqliteWorker() {
  await bundle([SQLITE_WORKER], { dir: join(root, 'lib/storage/dist/sqlite/thread'), codeSplitting: false })
}
