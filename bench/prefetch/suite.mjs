/** The suite `prefetch`: how many of a day's documents a device has, replayed from access traces. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { runRows } from '../lib/rows.mjs'
import { hitRates } from './replay.mjs'

function readTrace(path) {
  const [, ...lines] = gunzipSync(readFileSync(path)).toString().trim().split(/\r?\n/)
  return lines.map((line) => {
    const [hour, person, action, id] = line.split(',')
    return { atMs: hour * 3_600_000, person, action, id }
  })
}

export function run(options) {
  const folder = process.env.JOINERY_ACCESS_TRACES
  const names = folder ? readdirSync(folder).flatMap((file) => /^access-(.+)\.csv\.gz$/.exec(file)?.[1] ?? []) : []
  if (names.length === 0)
    options.fail('set JOINERY_ACCESS_TRACES to a folder with access-*.csv.gz: see bench/README.md')
  const cases = names.map((name) => ({ name, run: () => hitRates(readTrace(join(folder, `access-${name}.csv.gz`))) }))
  return runRows('prefetch', cases, options)
}
