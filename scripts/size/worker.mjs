import { build } from 'esbuild'

/** Bundles all of `joinery/cloudflare` for a Worker. @param {string} project a folder that can import `joinery` */
export const bundleWorker = (project) =>
  build({
    stdin: { contents: "export * from 'joinery/cloudflare'", resolveDir: project },
    bundle: true,
    minify: true,
    write: false,
    metafile: true,
    format: 'esm',
    conditions: ['workerd', 'worker', 'browser'],
    external: ['node:*'],
  })
