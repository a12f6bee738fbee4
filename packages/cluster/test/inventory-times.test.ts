import { expect, test } from 'vitest'
import { checkRecord } from '../src/inventory/check.ts'
import { ownFields } from '../src/inventory/records.ts'

test.each([
  ['2026-03-04 11:00:00+01', '2026-03-04T10:00:00Z'],
  ['2026-03-04 11:00:00.123456+0100', '2026-03-04T10:00:00.123456Z'],
  ['2026-03-04T11:00:00.000+01:00', '2026-03-04T11:00:00.000+01:00'],
])('the creation time %s is stored as %s', (createdAt, stored) => {
  checkRecord({ id: 'web-1', createdAt })
  expect(ownFields({ id: 'web-1', createdAt })).toEqual({ createdAt: stored })
})

test.each(['2026-03-04 11:00:00', '2026-02-30T11:00:00Z', null, 7])('the creation time %j is refused', (createdAt) => {
  expect(() => checkRecord({ id: 'web-1', createdAt } as never)).toThrow('createdAt must be a time')
})
