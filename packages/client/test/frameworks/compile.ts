/** Builds the test pages in development mode, in which both frameworks report misuse. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { build, type Plugin, transformSync } from 'esbuild'
import { compile, compileModule } from 'svelte/compiler'

export const frameworks = (generate: 'client' | 'server'): Plugin => ({
  name: 'frameworks',
  setup({ initialOptions, onLoad }) {
    const flags = ['OPTIONS_API', 'PROD_DEVTOOLS', 'PROD_HYDRATION_MISMATCH_DETAILS']
    initialOptions.define = Object.fromEntries(flags.map((flag) => [`__VUE_${flag}__`, 'false']))
    initialOptions.conditions = ['@joinery/source', 'development']
    onLoad({ filter: /\.svelte(\.ts)?$/ }, ({ path }) => {
      const [source, options] = [readFileSync(path, 'utf8'), { generate, filename: path, dev: true }]
      const { js } = path.endsWith('.ts')
        ? compileModule(transformSync(source, { loader: 'ts' }).code, options)
        : compile(source, options)
      return { contents: js.code }
    })
  },
})

/** Runs a script in Node and returns the HTML that it prints. The process must exit by itself. */
export async function renderOnServer(script: URL): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(script)],
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    external: ['vue'],
    plugins: [frameworks('server')],
  })
  const options = { input: outputFiles[0]?.text, cwd: import.meta.dirname, timeout: 60_000 }
  return execFileSync(process.execPath, ['--input-type=module'], options).toString()
}
