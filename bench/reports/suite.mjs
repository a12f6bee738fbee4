/** The suite `reports`: runs the suites that have a report in `bench/results`, one after the other. */
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { fileURLToPath } from 'node:url'
import { commitOf } from '../lib/machine.mjs'

const MAIN = fileURLToPath(new URL('../main.mjs', import.meta.url))
const RESULTS = new URL('../results/', import.meta.url)

/** Whether each run in a report, which begins with its date, is of this commit. */
function isCurrent(file, commit) {
  const runs = [...readFileSync(new URL(file, RESULTS), 'utf8').matchAll(/\d{4}-\d\d-\d\d, (?:commit ([\w+]+))?/g)]
  return runs.length > 0 && runs.every(([, measured]) => measured === commit)
}

export function run({ fail }) {
  const commit = commitOf()
  if (commit.endsWith('+')) fail('the product has uncommitted changes')
  const stale = readdirSync(RESULTS).filter((file) => file.endsWith('.md') && !isCurrent(file, commit))
  const failed = []
  for (const suite of stale.map((file) => basename(file, '.md'))) {
    process.stderr.write(`${suite}\n`)
    if (spawnSync(process.execPath, [MAIN, suite, '--save'], { stdio: 'inherit' }).status !== 0) failed.push(suite)
  }
  if (failed.length > 0) fail(`failed: ${failed.join(', ')}`)
}
