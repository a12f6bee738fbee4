// biome-ignore-all assist/source/organizeImports: bundlers keep this order, which compresses better.
/**
 * If a chunk uses a named export of an index, esbuild makes it depend on every module of that index that any chunk
 * uses. `export *` does not have this effect, so pages can load `sync-api.ts` later. Do not add named exports here.
 */
export * from './sync-api.ts'
export * from './api.ts'
