/** What the charts of the load show. */
import type { LoadPoint, Quantiles } from '@joinery/server'
import type { Line } from '../ui/chart/plot.tsx'
import { bytesText, numberText, secondsText } from '../ui/parts.tsx'

export interface LoadChart {
  readonly title: string
  readonly note: string
  readonly empty: string
  readonly format: (value: number) => string
  readonly lines: readonly Line[]
}

export function chartsOf(points: readonly LoadPoint[], isOneType: boolean): readonly LoadChart[] {
  const line = (name: string, read: (point: LoadPoint) => number | null): Line => ({
    name,
    values: points.map(read),
  })
  const quantiles = (of: (point: LoadPoint) => Quantiles | null): readonly Line[] => [
    line('p50', (point) => of(point)?.p50 ?? null),
    line('p95', (point) => of(point)?.p95 ?? null),
    line('p99', (point) => of(point)?.p99 ?? null),
  ]
  const failed = points.some((point) => point.failed > 0) ? [line('failed', (point) => point.failed)] : []
  const operations: LoadChart = {
    title: 'Operations per second',
    note: 'through any interface',
    empty: 'Nothing was measured yet.',
    format: numberText,
    lines: [line('writes', ({ writes }) => writes), line('reads', ({ reads }) => reads), ...failed],
  }
  const latency: LoadChart = {
    title: 'Latency',
    note: 'from an operation to its answer',
    empty: 'There were no operations in this time.',
    format: secondsText,
    lines: quantiles((point) => point.latency),
  }
  const changes: LoadChart = {
    title: 'Changes per second',
    note: 'that were stored in documents of this type',
    empty: 'Nothing was measured yet.',
    format: numberText,
    lines: [line('changes', (point) => point.changes)],
  }
  const convergence: LoadChart = {
    title: 'Convergence',
    note: 'from the arrival of an edit until it was stored and sent to others',
    empty: 'There were no edits over live connections in this time.',
    format: secondsText,
    lines: quantiles((point) => point.convergence),
  }
  const conflicts: LoadChart = {
    title: 'Conflicts',
    note: 'changes merged with others that their author had not seen',
    empty: 'There were no changes in this time.',
    format: (part) => `${numberText(100 * part)} %`,
    lines: [line('of all changes', (point) => point.conflicts)],
  }
  const heapLimit = points.at(-1)?.heapLimitBytes
  const memory: LoadChart = {
    title: 'JavaScript heap',
    note: heapLimit === undefined ? 'part of the memory of the process' : `limited to ${bytesText(heapLimit)}`,
    empty: 'Nothing was measured yet.',
    format: bytesText,
    lines: [line('used', ({ heapBytes }) => heapBytes)],
  }
  const documents: LoadChart = {
    title: 'Documents in memory',
    note: 'the bytes that they were made of',
    empty: 'Nothing was measured yet.',
    format: bytesText,
    lines: [line('documents', ({ documentBytes }) => documentBytes)],
  }
  return isOneType
    ? [changes, convergence, conflicts, documents]
    : [operations, latency, convergence, conflicts, memory, documents]
}
