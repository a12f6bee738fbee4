/** Checks the installed size of `@joinery/web`, and the compressed size of a Worker. */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { root } from './package/packages.mjs'
import { writeWebPackage } from './package/web.mjs'
import { report } from './size/report.mjs'
import { bundleWorker } from './size/worker.mjs'

const folder = mkdtempSync(join(tmpdir(), 'joinery-size-'))
try {
  // The size of a directory depends on the file system.
  const bytes = readdirSync(writeWebPackage(folder), { recursive: true, encoding: 'utf8' })
    .map((path) => statSync(join(folder, path)))
    .reduce((sum, entry) => sum + (entry.isFile() ? entry.size : 0), 0)
  report('@joinery/web, installed', 10_550_000, bytes)
} finally {
  rmSync(folder, { recursive: true })
}

const { outputFiles } = await bundleWorker(root)
report('a Worker with joinery/cloudflare', 453_800, gzipSync(outputFiles[0].contents).length)
