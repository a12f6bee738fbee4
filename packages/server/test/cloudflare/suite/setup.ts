/** Points the harnesses to workerd, and skips the cases that `selection.ts` excludes. */
import { afterEach, beforeEach, expect, type RunnerTask, vi } from 'vitest'
import * as http from '../../http/harness.ts'
import * as live from '../../live/harness.ts'
import * as people from '../../live/people.ts'
import { startPeople, startServer, testApp } from './harnesses.ts'
import { pathOf, selection } from './selection.ts'

const namesIn = (task: RunnerTask): string[] =>
  task.type === 'suite' ? task.tasks.flatMap(namesIn) : [task.fullTestName]

beforeEach(() => {
  vi.spyOn(live, 'inProcess').mockReturnValue(undefined)
  vi.spyOn(live, 'startServer').mockClear().mockImplementation(startServer)
  vi.spyOn(people, 'startPeople')
    .mockClear()
    .mockImplementation(startPeople as typeof people.startPeople)
  vi.spyOn(http, 'testApp').mockClear().mockImplementation(testApp)
})

beforeEach(({ task, skip }) => {
  const [, excluded = {}] = Object.entries(selection).find(([name]) => pathOf(name) === task.file.name) ?? []
  const names = namesIn(task.file)
  const stale = Object.keys(excluded).filter((part) => !names.some((name) => name.includes(part)))
  expect(stale, 'exclusions in suite/selection.ts that match no test').toEqual([])
  for (const [part, reason] of Object.entries(excluded)) skip(task.fullTestName.includes(part), reason)
})

afterEach(({ task }) => {
  if (task.result?.state !== 'pass') return
  const isUsed = [live.startServer, people.startPeople, http.testApp].some((start) => vi.mocked(start).mock.lastCall)
  expect(isUsed, 'the test did not use workerd: exclude it in suite/selection.ts').toBe(true)
})
