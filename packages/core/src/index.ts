// biome-ignore-all assist/source/organizeImports: bundlers keep this order, which compresses better.
/**
 * Do not add named exports here. If a chunk uses one, esbuild makes that chunk depend on every module that any chunk
 * uses through this index. `export *` avoids this, so pages can load `sync-api.ts` on demand.
 */
export * from './sync-api.ts'
export * from './api.ts'
