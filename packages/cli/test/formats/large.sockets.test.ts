// Release test: imports files of 18 MB.
import { expect, test } from 'vitest'
import { context, point } from '../../../client/test/formats/fixture.ts'
import { start } from './support.ts'

const names = Array.from({ length: 180 }, (_, i) => `${i}`.padEnd(100_000, 'x'))

test.each([
  ['geojson', names.map((name, i) => point(`${i}`, i, { properties: { name } }))],
  ['json-ld', { '@context': context, '@graph': names.map((name) => ({ name })) }],
])('imports %s that exceeds one change, once', { timeout: 300_000 }, async (from, content) => {
  const { importFile } = await start()
  const first = await importFile(from, content, '--field', 'all', '--replace')
  expect(first).toMatchObject({ stderr: '', added: names.length })
  expect(first.changes).toBeGreaterThan(1)
  expect(await importFile(from, content)).toMatchObject({ changes: 0 })
})
