// Release test: needs promtool.
/** Alerts and dashboards of servers and nodes: promtool runs the tests of the rules, and all metrics exist. */
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { installed } from '@joinery/test-servers'
import { expect, onTestFinished, test } from 'vitest'
import { serverMetrics } from '../src/metrics/metrics.ts'

interface Dashboard {
  readonly panels: readonly { readonly id: number; readonly targets: readonly { readonly expr: string }[] }[]
}

const FOLDER = fileURLToPath(new URL('../../../deploy/', import.meta.url))

async function promtool(...args: string[]): Promise<string> {
  return (await promisify(execFile)(installed('promtool'), args, { cwd: FOLDER })).stdout
}

test.each(['server', 'node'])('%s alert rules pass promtool', async (host) => {
  expect(await promtool('test', 'rules', `${host}/alerts.test.yml`)).toContain('SUCCESS')
})

test.each(['server', 'node'])('promtool reads all queries of the %s dashboard', async (host) => {
  const { panels } = JSON.parse(readFileSync(`${FOLDER}${host}/dashboard.json`, 'utf8')) as Dashboard
  const rules = panels.flatMap(({ id, targets }) =>
    targets.map(({ expr }, i) => ({ record: `panel:${id}:${i}`, expr })),
  )
  const folder = mkdtempSync(join(tmpdir(), 'joinery-dashboard-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  // JSON is YAML, too.
  writeFileSync(join(folder, 'rules.yml'), JSON.stringify({ groups: [{ name: 'dashboard', rules }] }))
  expect(await promtool('check', 'rules', join(folder, 'rules.yml'))).toContain(`SUCCESS: ${rules.length} rules found`)
})

test.each(['server/alerts.yml', 'server/dashboard.json'])('%s uses existing metrics', async (name) => {
  const metrics = serverMetrics()
  const zero = () => 0
  metrics.watch(new Proxy({}, { get: () => zero }) as Parameters<typeof metrics.watch>[0])
  const known = await metrics.text()
  const named = readFileSync(FOLDER + name, 'utf8').match(/\b(?:joinery|nodejs)_\w+/g) ?? []
  expect(named.length).toBeGreaterThan(5)
  for (const each of named) expect(known).toContain(`# TYPE ${each.replace(/_bucket$/, '')} `)
})
