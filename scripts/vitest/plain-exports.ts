/**
 * Vite's module runner exposes every export through a getter, which hot code calls at each use of an import. This
 * plugin replaces the getters of a source module with their values once the module has run.
 */
import type { Plugin } from 'vitest/config'

/** Runs at the end of the module. A re-export within an import cycle has no value yet, and keeps its getter. */
const epilogue = `
for (const [name, value] of Object.entries(__vite_ssr_exports__)) {
  if (value !== undefined) Object.defineProperty(__vite_ssr_exports__, name, { value, writable: true })
}
// V8 gives an object fast properties when it becomes a prototype.
for (const _ in Object.create(__vite_ssr_exports__));
`

export const plainExports: Plugin = {
  name: 'plain-exports',
  transform(code, id) {
    if (!/\/packages\/[^/]+\/src\/.*\.ts$/.test(id) || /^export let /m.test(code)) return undefined
    return { code: code + epilogue, map: null }
  },
}
