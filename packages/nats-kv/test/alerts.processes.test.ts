// Release test: needs promtool.
import { execFileSync } from 'node:child_process'
import { installed } from '@joinery/test-servers'
import { expect, it } from 'vitest'

it('the alert rules pass promtool', () => {
  const options = { cwd: new URL('../../../deploy/nats/', import.meta.url), encoding: 'utf8' } as const
  expect(execFileSync(installed('promtool'), ['test', 'rules', 'alerts.test.yml'], options)).toContain('SUCCESS')
})
