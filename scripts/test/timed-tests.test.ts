import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { findTimedSteps } from '../lint-rules/timed-tests.ts'
import { root } from '../package/packages.mjs'
import { findTestSources } from '../vitest/test-files.ts'

test('no test depends on the speed of the machine', () => {
  const findings = findTestSources(root)
    .filter((path) => join(root, path) !== import.meta.filename)
    .flatMap((path) => findTimedSteps(readFileSync(join(root, path), 'utf8')).map((finding) => `${path}:${finding}`))
  expect(findings).toEqual([])
})

test.each([
  ['await delay(50)', 'Wait for an outcome'],
  ['await new Promise((done) => setTimeout(done, 50))', 'Wait for an outcome'],
  ['await page.waitForTimeout(50)', 'Wait for an outcome'],
  ['expect(performance.now() - start).toBeLessThan(5)', 'elapsed time'],
  ['await expect.poll(work, { timeout: 20_000 }).toBe(1)', 'below a minute'],
  ["await until(work, 'work', 500)", 'below a minute'],
  ['}, 30_000)', 'below a minute'],
])('%s is reported, unless it has a reason', (line, advice) => {
  expect(findTimedSteps(line)).toEqual([expect.stringContaining(advice)])
  expect(findTimedSteps(`// Timed: ends one attempt.\n${line}`)).toEqual([])
})

test.each(['{ timeout: 60_000 }', '}, 120_000)', 'proxy.delay(150)'])('%s is accepted', (line) => {
  expect(findTimedSteps(line)).toEqual([])
})
