/** The manifest's `imports` choose between `worker.ts` and `page.ts`. Bundlers for Workers also read `browser`. */
// biome-ignore lint/performance/noBarrelFile: only a specifier of `imports` can depend on conditions.
export { explain, isBundledPage } from '#platform'
