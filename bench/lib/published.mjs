/** The package `joinery` as it is published, by the names that its users import. */
import { createRequire } from 'node:module'
import { fileURLToPath, pathToFileURL } from 'node:url'

const root = new URL('../../', import.meta.url)
const { resolve } = createRequire(root)

export const published = (name) => import(pathToFileURL(resolve(name)))

/** The same for esbuild. */
export const publishedPlugin = {
  name: 'published',
  setup(build) {
    const resolveDir = fileURLToPath(root)
    build.onResolve({ filter: /^joinery(\/|$)/ }, ({ path, kind, pluginData }) =>
      pluginData ? undefined : build.resolve(path, { kind, resolveDir, pluginData: true }),
    )
  },
}
