/** The build of an application that `joinery serve --demo` serves beside the lists, at `/NAME/`. */
import { fileURLToPath } from 'node:url'
import { defaultClientConditions, mergeConfig, type UserConfig } from 'vite'
import { offline } from './offline.ts'

const here = (path: string) => fileURLToPath(new URL(path, import.meta.url))

/** @param pages the prefixes of the addresses that the application routes itself. */
export function appConfig(name: string, pages: readonly string[], overrides: UserConfig): UserConfig {
  const [root, base] = [here(`../${name}`), `/${name}/`]
  const shared: UserConfig = {
    root,
    base,
    plugins: [offline({ page: base, pages, folder: root })],
    // Packages of the workspace from source.
    resolve: { conditions: ['@joinery/source', ...defaultClientConditions] },
    server: {
      proxy: { '/v1': { target: 'http://127.0.0.1:8080', ws: true }, '/people.json': 'http://127.0.0.1:8080' },
    },
    build: {
      // It ships inside the command.
      outDir: here(`../../packages/cli/dist/${name}`),
      emptyOutDir: true,
      target: 'es2025',
      // The policy of the page allows no data in addresses.
      assetsInlineLimit: 0,
      modulePreload: { polyfill: false },
      // One script, which the service worker keeps.
      chunkSizeWarningLimit: 1600,
      // `client/files` imports a module that loads `recovery` on demand, but these pages list that feature.
      rolldownOptions: { checks: { bundlerTimings: false, ineffectiveDynamicImport: false } },
    },
  }
  return mergeConfig(shared, overrides)
}
