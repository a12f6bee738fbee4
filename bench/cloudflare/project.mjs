/** A temporary project with the packed package and its required dependencies, in which the Workers are bundled. */
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { build } from 'esbuild'
import { packFolder } from '../../scripts/package/pack.mjs'
import { readManifest, root } from '../../scripts/package/packages.mjs'

let project

function createProject() {
  const folder = mkdtempSync(join(tmpdir(), 'joinery-worker-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  const installed = join(folder, 'node_modules/joinery')
  mkdirSync(installed, { recursive: true })
  execFileSync('tar', ['xzf', packFolder(root, folder), '-C', installed, '--strip-components=1'])
  const link = (from, name) => {
    const to = join(folder, 'node_modules', name)
    mkdirSync(dirname(to), { recursive: true })
    symlinkSync(join(from, 'node_modules', name), to)
  }
  for (const name of Object.keys(readManifest(installed).dependencies)) link(root, name)
  for (const name of ['partyserver', 'y-partyserver', 'yjs']) link(join(root, 'bench'), name)
  cpSync(new URL('workers', import.meta.url), folder, { recursive: true })
  return folder
}

/** Bundles a module under Wrangler's export conditions. The modules whose paths match `without` are left out. */
export async function bundle(contents, without) {
  project ??= createProject()
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: project },
    bundle: true,
    minify: true,
    write: false,
    format: 'esm',
    target: 'es2025',
    conditions: ['workerd', 'worker', 'browser'],
    external: ['cloudflare:*', 'node:*'],
    plugins: without ? [{ name: 'without', setup: (plugin) => leaveOut(plugin, without) }] : [],
  })
  return outputFiles[0].text
}

function leaveOut(plugin, pattern) {
  plugin.onResolve({ filter: /./ }, ({ path, resolveDir }) => {
    const isLeftOut = pattern.test(path.startsWith('.') ? join(resolveDir, path) : path)
    return isLeftOut ? { path: 'stub', external: true, sideEffects: false } : undefined
  })
}
