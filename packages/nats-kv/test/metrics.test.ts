/** Every metric has a description and a conventional name. */
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { section } from '../../core/test/source-tables.ts'
import { natsKvInstruments } from '../src/metrics/instruments.ts'

it('docs/reference/metrics.md lists all metrics (JOINERY_UPDATE_DOCS=1 updates it)', () => {
  const rows = natsKvInstruments.map(({ name, type, help }) => `| \`${name}\` | ${type} |  | ${help} |`)
  const lines = ['| Metric | Type | Labels | Meaning |', '|---|---|---|---|', ...rows]
  const { found, expected } = section('reference/metrics.md', 'packages/nats-kv/src/metrics/instruments.ts', lines)
  expect(found).toBe(expected)
})

it.each(natsKvInstruments.map((each) => [each.name, each] as const))(
  '%s is named by convention',
  (name, { type, help }) => {
    expect(name).toMatch(/^joinery_nats_kv(_[a-z]+)+$/)
    expect(name.endsWith('_total'), 'counters, and they alone').toBe(type === 'counter')
    expect(help).toMatch(/^[A-Z].*\.$/)
  },
)

it.each(['alerts.yml', 'dashboard.json'])('deploy/nats/%s uses existing metrics', (file) => {
  const used = readFileSync(new URL(`../../../deploy/nats/${file}`, import.meta.url), 'utf8').match(/joinery_\w+/g)
  expect(natsKvInstruments.map(({ name }) => name)).toEqual(expect.arrayContaining(used ?? ['any metric']))
})
