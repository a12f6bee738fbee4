// Release test: runs the simulator until it finds each bug.
import { type SimulationOptions, simulate } from '@joinery/testing'
import { expect, test } from 'vitest'
import { section } from '../../../core/test/source-tables.ts'
import { simulatorWith } from './bundle.ts'
import { handOverBugs } from './hand-over-bugs.ts'

/** Several seeds, because any change of the protocol changes what each of them finds. */
const histories = Array.from({ length: 30 }, (_, i): SimulationOptions => {
  return { seed: i + 1, scenario: 'hand-over', nodes: 3, copies: 1, seconds: 20, operations: 60 }
})

const collecting = { nodes: 3, copies: 3, seconds: 60, operations: 10, documents: 2 }

test.each(handOverBugs)(
  'the simulator finds the bug $name',
  async (bug) => {
    const broken = await simulatorWith(bug)
    const history = histories
      .map((each) => ({
        ...each,
        ...(bug.scenario === 'collection' && collecting),
        scenario: bug.scenario ?? each.scenario,
      }))
      .find((each) => broken(each).failures.some((failure) => failure.includes(`${bug.symptom}:`)))
    expect(history && simulate(history).failures).toEqual([])
  },
  300_000,
)

test('the bugs are listed in docs/simulator.md (JOINERY_UPDATE_DOCS=1 writes it)', () => {
  const rows = handOverBugs.map(({ name, what, symptom }) => `| ${name} | ${what} | \`${symptom}\` |`)
  const lines = ['| Bug | What goes wrong | Reported as |', '|---|---|---|', ...rows]
  const { found, expected } = section('simulator.md', 'packages/testing/test/simulator/hand-over-bugs.ts', lines)
  expect(found).toBe(expected)
})
