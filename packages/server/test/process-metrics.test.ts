import { PerformanceObserver } from 'node:perf_hooks'
import { expect, onTestFinished, test, vi } from 'vitest'
import { serverMetrics } from '../src/metrics/metrics.ts'

test('a further server reports on its process without an observer that would keep it in memory', async () => {
  serverMetrics()
  const observe = vi.spyOn(PerformanceObserver.prototype, 'observe')
  onTestFinished(() => observe.mockRestore())
  expect(await serverMetrics().text()).toMatch(/^process_cpu_seconds_total \d/m)
  expect(observe).not.toHaveBeenCalled()
})
