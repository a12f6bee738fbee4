/** Bundles a module with the sources of the packages. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type BuildOptions, build, type Plugin } from 'esbuild'
import { root } from '../package/packages.mjs'

export async function bundle(checkout: string, contents: string, options: BuildOptions = {}): Promise<string> {
  const packages: Plugin = {
    name: 'packages',
    setup: ({ onResolve }) =>
      onResolve({ filter: /^@joinery\// }, ({ path }) => {
        const [, name = '', ...rest] = path.split('/')
        const folder = join(checkout, 'packages', name)
        const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
        return {
          path: join(folder, exports[['.', ...rest].join('/')]?.['@joinery/source'] ?? `src/${rest.join('/')}.ts`),
        }
      }),
  }
  const { outputFiles } = await build({
    ...options,
    stdin: { contents, resolveDir: root },
    bundle: true,
    write: false,
    format: 'esm',
    target: 'es2025',
    tsconfigRaw: {},
    nodePaths: [join(root, 'node_modules')],
    plugins: [packages],
  })
  return outputFiles[0]?.text ?? ''
}
