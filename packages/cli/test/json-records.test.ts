import { expect, test } from 'vitest'
import { jsonRecords } from '../src/records/json-records.ts'

test.each(['\n', '\r\n', '\r'])('records that share the last line have its number, with %j line endings', (end) => {
  const text = ['[', '{"id":"a"},', '{"id":"b"},{"id":"c"},{"id":"d"}]'].join(end)
  const records = [...jsonRecords(text, { key: 'id', example: '{"id":"a"}' })]
  expect(records.map(({ line }) => line)).toEqual([2, 3, 3, 3])
})
