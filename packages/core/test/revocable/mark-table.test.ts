import { historySeed, seededRandom } from '@joinery/testing'
import { expect, test } from 'vitest'
import { MarkTable } from '../../src/revocable/mark-table.ts'
import { deletedOnce, type Mark } from '../../src/revocable/marks.ts'

test('a table of many chunks has the same mark for each id as an array', () => {
  const { below } = seededRandom(historySeed)
  const [table, ids] = [new MarkTable(), new Array<Mark | undefined>(9000).fill(undefined)]
  for (let step = 1; step <= 6000; step += 1) {
    const isLong = step % 1500 === 1000
    const run = {
      first: below(6000),
      count: isLong ? 3000 : 1 + below(5),
      mark: deletedOnce(below(3)),
      content: undefined,
    }
    const isDeleted = isLong || below(5) === 0
    if (isDeleted) table.delete(run)
    else if (ids.slice(run.first, run.first + run.count).some(Boolean)) table.set(run)
    else table.addDeleted([...run.mark.counts.keys()][0] as number, run.first, run.count)
    ids.fill(isDeleted ? undefined : run.mark, run.first, run.first + run.count)
  }
  const pieces = table.pieces({ first: 0, count: ids.length })
  expect(pieces.flatMap(({ mark, count }) => new Array(count).fill(mark))).toEqual(ids)
  expect(ids.map((_, id) => table.markOf(id) !== undefined)).toEqual(ids.map(Boolean))
  expect(table.all().length).toBeGreaterThan(512)
})
