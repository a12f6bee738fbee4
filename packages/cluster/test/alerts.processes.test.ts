// Release test: needs promtool.
/** Tests the alert rules with `promtool test rules`. */
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { installed } from '@joinery/test-servers'
import { expect, test } from 'vitest'
import { clusterInstruments } from '../src/metrics/instruments.ts'

const FOLDER = fileURLToPath(new URL('../../../deploy/cluster/', import.meta.url))

function run(...args: string[]): Promise<{ readonly code: number | string | null; readonly text: string }> {
  return new Promise((resolve) => {
    execFile(installed('promtool'), args, { cwd: FOLDER }, (error, stdout, stderr) =>
      resolve({ code: error === null ? 0 : (error.code ?? 1), text: stdout + stderr }),
    )
  })
}

test('alert rules pass promtool', async () => {
  const { code, text } = await run('test', 'rules', 'alerts.test.yml')
  expect(text).toContain('SUCCESS')
  expect(code).toBe(0)
})

test('alert rules use existing metrics', () => {
  const known = new Set<string>(clusterInstruments.map(({ name }) => name))
  const named = readFileSync(`${FOLDER}alerts.yml`, 'utf8').match(/joinery_\w+/g) ?? []
  expect(named.length).toBeGreaterThan(5)
  expect(named.filter((name) => !known.has(name))).toEqual([])
})
