/**
 * Runs the examples and public-API tests of each release against today's build, which must exist.
 * `node scripts/releases/run-tests.mjs [--release COMMIT] [--workers N] [--keep] [--list] [PART_OF_PATH…]`
 */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { parseArgs } from 'node:util'
import { differences } from './differences.mjs'
import { RELEASES } from './history.mjs'
import { isPublicTest, testFilesOf } from './select-tests.mjs'
import { stageRelease } from './stage.mjs'

const { values, positionals: filters } = parseArgs({
  allowPositionals: true,
  options: {
    release: { type: 'string', multiple: true, default: RELEASES },
    workers: { type: 'string', default: '2' },
    list: { type: 'boolean', default: false },
    keep: { type: 'boolean', default: false },
  },
})

/** @typedef {{ file: string, test: string, status: string, message: string }} Outcome */

/** @param {string} folder @param {string[]} files @returns {Outcome[]} */
function runVitest(folder, files) {
  const report = join(folder, 'report.json')
  const flags = [`--maxWorkers=${values.workers}`, '--reporter=dot', '--reporter=json', `--outputFile=${report}`]
  // The large counts of a soak are for today's tests.
  const { JOINERY_SOAK: _, ...env } = process.env
  const vitest = join(folder, 'node_modules/vitest/vitest.mjs')
  const { status } = spawnSync(process.execPath, [vitest, 'run', ...flags, ...files], {
    cwd: folder,
    env,
    stdio: 'inherit',
  })
  const outcomes = JSON.parse(readFileSync(report, 'utf8')).testResults.flatMap((result) => outcomesOf(folder, result))
  if (status === 0 || outcomes.some((outcome) => outcome.status === 'failed')) return outcomes
  return [...outcomes, { file: 'vitest', test: '', status: 'failed', message: 'an error outside the tests: see above' }]
}

/** @param {string} folder @returns {Outcome[]} */
function outcomesOf(folder, { name, status, message, assertionResults }) {
  const file = relative(folder, name)
  const tests = assertionResults.map(({ fullName, status, failureMessages }) => {
    return { file, test: fullName, status, message: failureMessages?.[0] ?? '' }
  })
  // A file fails by itself if it cannot be loaded, or if a hook throws.
  const failsItself = status === 'failed' && !tests.some((test) => test.status === 'failed')
  return failsItself ? [...tests, { file, test: '', status, message }] : tests
}

/**
 * Prints what differs from the release.
 * @param {string} release
 * @param {Outcome[]} outcomes
 * @returns whether all of it is intended
 */
function judge(release, outcomes) {
  const failed = outcomes.filter(({ status }) => status === 'failed')
  const isIntended = (/** @type {Outcome} */ { file, test }) =>
    differences[release]?.some(({ tests }) => tests[file.replace(/^packages\/|\.test\.ts$/g, '')]?.test(test))
  const broken = failed.filter((outcome) => !isIntended(outcome))
  for (const { file, test, message } of broken) console.log(`BROKEN ${file} > ${test}\n  ${message.split('\n')[0]}`)
  const passed = outcomes.filter(({ status }) => status === 'passed').length
  console.log(
    `${release}: ${passed} passed, ${failed.length - broken.length} differ as intended, ${broken.length} broken`,
  )
  return broken.length === 0
}

/** @param {string} release @param {string} folder */
async function testRelease(release, folder) {
  const publicCode = stageRelease(release, folder)
  const wanted = testFilesOf(folder).filter(
    (file) => filters.length === 0 || filters.some((part) => file.includes(part)),
  )
  const files = []
  for (const file of wanted) if (await isPublicTest(folder, file, publicCode)) files.push(file)
  console.log(`${release}: ${files.length} of ${wanted.length} test files use only the public API`)
  if (files.length === 0) return filters.length > 0
  if (values.list) {
    console.log(files.join('\n'))
    return true
  }
  return judge(release, runVitest(folder, files))
}

for (const release of values.release) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), `joinery-${release}-`)))
  try {
    if (!(await testRelease(release, folder))) process.exitCode = 1
  } finally {
    if (values.keep) console.log(`${release}: kept in ${folder}`)
    else rmSync(folder, { recursive: true, force: true })
  }
}
