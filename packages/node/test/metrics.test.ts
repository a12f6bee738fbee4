/** Every metric is described, named by convention, and there. */
import { readFileSync } from 'node:fs'
import { pino } from 'pino'
import { expect, it } from 'vitest'
import { metricsSection, registered } from '../../server/test/registered-metrics.ts'
import {
  type NodeStatus,
  nodeLog,
  nodeMetrics,
  observers,
  placementMetrics,
  rosterMetrics,
  tombstoneMetrics,
} from '../src/index.ts'
import { converged, increment, scheduler, set, testNetwork, write } from './nodes.ts'

const all = registered(() => nodeMetrics().watch(() => ({}) as NodeStatus))
const ofRoster = registered(() => rosterMetrics({ status: () => ({ state: 'synced', nodes: [] }) }))

it('docs/reference/metrics.md has all of them (JOINERY_UPDATE_DOCS=1 writes it)', () => {
  const { found, expected } = metricsSection('packages/node/src/metrics/metrics.ts', all)
  expect(found).toBe(expected)
})

it('docs/reference/metrics.md has the metrics of the roster (JOINERY_UPDATE_DOCS=1 writes it)', () => {
  const { found, expected } = metricsSection('packages/node/src/metrics/roster-metrics.ts', ofRoster)
  expect(found).toBe(expected)
})

it('docs/reference/metrics.md has the metrics of tombstones (JOINERY_UPDATE_DOCS=1 writes it)', () => {
  const status = () => ({ tombstones: 0, epoch: 0, collected: 0, waitingFor: [] })
  const ofTombstones = registered(() => tombstoneMetrics({ status }))
  const { found, expected } = metricsSection('packages/node/src/metrics/tombstone-metrics.ts', ofTombstones)
  expect(found).toBe(expected)
})

it('reports memory by type', async () => {
  const node = await testNetwork().start({ node: 'a', replication: { documentsLoadedMax: 1 } })
  const metrics = nodeMetrics()
  metrics.watch(() => node.status())
  await set(node, 'deleted', increment('n'))
  await node.delete('deleted')
  await set(node, 'large', write('text', 'x'.repeat(10_000)))
  const { documents, index, tombstones } = node.status().memory!
  expect([Math.round(documents / 1_000), index, tombstones]).toEqual([10, 1_400, 300])
  expect(await metrics.text()).toContain(`\njoinery_node_memory_bytes{type="documents"} ${documents}\n`)
})

it.each(all.map((each) => [each.name, each] as const))('%s is named by convention', (name, { type, help }) => {
  expect(name).toMatch(/^joinery(_[a-z]+)+$/)
  expect(name.endsWith('_total'), 'counters, and they alone').toBe(type === 'counter')
  expect(help).toMatch(/^[A-Z].*\.$/)
})

it.each(['alerts.yml', 'dashboard.json'])('deploy/node/%s uses existing metrics', (file) => {
  const text = readFileSync(new URL(`../../../deploy/node/${file}`, import.meta.url), 'utf8')
  const used = (text.match(/joinery_\w+/g) ?? []).map((name) => name.replace(/_(bucket|sum|count)$/, ''))
  expect(used).not.toEqual([])
  const ofPlacement = registered(() => placementMetrics({ status: () => undefined }))
  expect([...all, ...ofPlacement, ...ofRoster].map(({ name }) => name)).toEqual(expect.arrayContaining(used))
})

it('two connected nodes count their messages, and keep to the limit of their logs', async () => {
  const network = testNetwork()
  const metrics = nodeMetrics()
  const lines: string[] = []
  const logger = pino({ base: null }, { write: (line: string) => void lines.push(line) })
  const log = nodeLog({ logger, scheduler, limits: { logLinesBurstMax: 3, logLinesPerSecondMax: 0.01 } })
  const a = await network.start({ node: 'a', observer: observers([metrics, log]) })
  const b = await network.start({ node: 'b' })
  metrics.watch(() => a.status())
  a.join(b.status().address)
  await set(a, 'page', increment('visits'))
  await converged([a, b], 'page')
  for (let i = 0; i < 10; i += 1) log.refused?.('TRANSPORT_TLS', { remote: 'somewhere' })
  const text = await metrics.text()
  for (const { name, type } of all) expect(text).toContain(`# TYPE ${name} ${type}\n`)
  expect(text).toContain('\njoinery_node_peers 1\n')
  expect(text).toContain('\njoinery_node_connections_total 1\n')
  expect(text).toContain('\njoinery_node_lives 1\n')
  expect(text).toMatch(/\njoinery_node_edits_total\{outcome="admitted"\} [1-9]/)
  expect(text).toMatch(/\njoinery_node_messages_total\{cause="live"\} [1-9]/)
  expect(lines.length).toBeLessThanOrEqual(4)
  expect(lines.join('')).toContain('"peer":"b"')
})

it('edits and deletions count as edits, but reads and empty submissions do not', async () => {
  const metrics = nodeMetrics()
  const a = await testNetwork().start({ node: 'a', observer: observers([metrics]) })
  const fail = () => expect.unreachable()
  await set(a, 'page', increment('visits'))
  await a.read('page', () => 0)
  await a.submit('page', [])
  await expect(a.read('page', fail)).rejects.toThrow()
  await expect(a.edit('page', fail)).rejects.toThrow()
  await a.delete('page')
  const counts = (await metrics.text()).match(/(?<=^joinery_node_edits_total).*/gm)
  expect(counts).toEqual(['{outcome="admitted"} 2', '{outcome="refused"} 1'])
})
