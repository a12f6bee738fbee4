/** Compiles the packages of a release from the git history. They run with today's third-party dependencies. */
import { cpSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { build, type Plugin } from 'esbuild'
import { root } from '../package/packages.mjs'
import { extractRelease } from '../releases/history.mjs'
import { temporaryDirectory } from '../vitest/temporary-directory.ts'

const CONSOLE = 'packages/cli/dist/console'

const separateModules: Plugin = {
  name: 'separate-modules',
  setup: ({ onResolve }) =>
    onResolve({ filter: /./ }, ({ kind, path }) =>
      kind === 'entry-point' ? undefined : { path: path.replace(/\.ts$/, '.js'), external: true },
    ),
}

/** Returns a folder with `packages/NAME/dist`, which is removed after the last test of the file. */
export async function releasedCheckout(commit: string): Promise<string> {
  const checkout = temporaryDirectory()
  extractRelease(commit, checkout, ['packages', 'tsconfig.base.json'])
  symlinkSync(join(root, 'node_modules'), join(checkout, 'node_modules'))
  const names = readdirSync(join(checkout, 'packages'))
  const scope = join(checkout, 'packages/node_modules/@joinery')
  mkdirSync(scope, { recursive: true })
  for (const name of names) {
    const folder = join(checkout, 'packages', name)
    symlinkSync(folder, join(scope, name))
    await build({
      absWorkingDir: folder,
      entryPoints: ['src/**/*.ts'],
      outbase: 'src',
      outdir: 'dist',
      bundle: true,
      format: 'esm',
      platform: 'node',
      target: 'node26',
      tsconfigRaw: {},
      plugins: [separateModules],
    })
  }
  // The released commands refuse to start without pages for their console.
  cpSync(join(root, CONSOLE), join(checkout, CONSOLE), { recursive: true })
  return checkout
}
