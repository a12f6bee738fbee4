/** The simulation of the stack (docs/simulator.md): its corpus, and fixed seeds. */
import { expect, test } from 'vitest'
import { historyFile, historyNames, simulateStack } from './simulate-stack.ts'

const SEEDS = process.env.JOINERY_SOAK ? 2_000 : 20

test('the histories of fixed faults pass', { timeout: 600_000 }, async () => {
  const files = historyNames().map(historyFile)
  const reports = await simulateStack(files)
  expect(reports.at(-1)?.message, files[reports.length - 1]).toBeUndefined()
  expect(reports).toHaveLength(files.length)
})

test(`${SEEDS} seeds pass, and the last has the same trace on its own`, async () => {
  const reports = await simulateStack(['--seeds', `${SEEDS}`])
  expect(reports.filter(({ kind }) => kind !== undefined)).toEqual([])
  expect(new Set(reports.map(({ trace }) => trace)).size).toBe(SEEDS)
  expect(await simulateStack(['--seed', `${SEEDS}`])).toEqual(reports.slice(-1))
})
