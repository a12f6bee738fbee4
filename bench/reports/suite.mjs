/** The suite `reports`: runs the suites that write a report to `bench/results`, one after the other. */
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { commitOf } from '../lib/machine.mjs'

const MAIN = fileURLToPath(new URL('../main.mjs', import.meta.url))
const RESULTS = new URL('../results/', import.meta.url)
/** Finds the suite that writes a report. Other pages summarize a suite's output, or calculate from it. */
const WRITER = /^Written by `npm run bench -- ([\w-]+)/m

/** Whether each run in a report, which begins with its date, is of this commit. */
function isCurrent(report, commit) {
  const runs = [...report.matchAll(/\d{4}-\d\d-\d\d, (?:commit ([\w+]+))?/g)]
  return runs.length > 0 && runs.every(([, measured]) => measured === commit)
}

export function run({ fail }) {
  const commit = commitOf()
  if (commit.endsWith('+')) fail('the product has uncommitted changes')
  const stale = readdirSync(RESULTS)
    .map((file) => readFileSync(new URL(file, RESULTS), 'utf8'))
    .filter((report) => !isCurrent(report, commit))
    .flatMap((report) => WRITER.exec(report)?.[1] ?? [])
  const failed = []
  for (const suite of stale) {
    process.stderr.write(`${suite}\n`)
    if (spawnSync(process.execPath, [MAIN, suite, '--save'], { stdio: 'inherit' }).status !== 0) failed.push(suite)
  }
  if (failed.length > 0) fail(`failed: ${failed.join(', ')}`)
}
