import { createTable, isFragmented, type Table } from '@joinery/query'
import { expect, test, vi } from 'vitest'
import { Combiner } from '../src/query/combiner.ts'
import { scheduler, until } from './catalogs.ts'

function fragment(table: Table): Table {
  for (const id of 'abcdefgh') table.fill([{ id, fields: { size: 1 } }], id)
  return table
}

test('queries get the indexes combined in the background, and again after repacking', async () => {
  const table = fragment(createTable({ sectionOf: (id) => id }))
  const combiner = new Combiner(table, scheduler)
  combiner.queried()
  expect(isFragmented(table)).toBe(true)
  await until(() => !isFragmented(table))
  expect(isFragmented(fragment(table))).toBe(true)
  await until(() => {
    combiner.queried()
    return !isFragmented(table)
  })
})

test('only one run is scheduled, and stopping cancels it for good', () => {
  const cancel = vi.fn()
  const after = vi.fn(() => cancel)
  const combiner = new Combiner(fragment(createTable()), { ...scheduler, after })
  combiner.queried()
  combiner.queried()
  combiner.stop()
  combiner.queried()
  expect(after).toHaveBeenCalledOnce()
  expect(cancel).toHaveBeenCalledOnce()
})
