/** Vite warns of a module that a page imports both statically and with `import()`. */
import { fileURLToPath } from 'node:url'
import { build, defaultClientConditions } from 'vite'
import { expect, it } from 'vitest'

const PAGE = '\0page'
const source = (name: string): string => JSON.stringify(fileURLToPath(new URL(`../src/${name}.ts`, import.meta.url)))

async function warningsOf(page: string): Promise<string[]> {
  const warnings: string[] = []
  await build({
    configFile: false,
    logLevel: 'warn',
    resolve: { conditions: ['@joinery/source', ...defaultClientConditions] },
    plugins: [
      { name: 'page', resolveId: (id) => (id === PAGE ? id : null), load: (id) => (id === PAGE ? page : null) },
    ],
    build: {
      write: false,
      minify: false,
      rolldownOptions: { input: PAGE, onwarn: ({ message }) => void warnings.push(message) },
    },
  })
  return warnings
}

it('bundles all features of the lite client together with files, without a warning', async () => {
  const page = `
    import * as lite from ${source('lite')}
    import * as files from ${source('files')}
    globalThis.used = [lite, files]
  `
  expect(await warningsOf(page)).toEqual([])
})
