/** Aggregates the load of several servers. */

import { pushTo } from '@joinery/core/internal'
import type { DocumentType } from '@joinery/sync'
import type { LoadAnswer, LoadPoint, Quantiles } from './answers.ts'
import { Histogram } from './histogram.ts'
import type { LoadPart } from './load-step.ts'

/** One server's recorded load. */
export interface ServerLoad {
  /** The server's current time, in milliseconds since the Unix epoch. */
  readonly nowMs: number
  /** The length of each sampling interval. */
  readonly stepMs: number
  /** The maximum number of samples retained. */
  readonly stepsMax: number
  /** The time span of each entry in `parts`. The boundaries are the same on all servers. */
  readonly partMs: number
  /** The document types that appear in the recorded load. */
  readonly types: readonly DocumentType[]
  /** The measurements of each time span. */
  readonly parts: readonly LoadPart[]
}

/** Aggregates server loads. `own` is this server's load, and supplies the current time and interval lengths. */
export function joinedLoad(own: ServerLoad, others: readonly ServerLoad[] = []): LoadAnswer {
  const { nowMs, stepMs, stepsMax, partMs } = own
  const all = [own, ...others]
  const intervals = new Map<number, LoadPart[]>()
  for (const part of all.flatMap(({ parts }) => parts)) {
    const interval = Math.floor(part.startMs / partMs)
    pushTo(intervals, interval, part)
  }
  const sorted = [...intervals].sort(([a], [b]) => a - b)
  const types = [...new Set(all.flatMap((each) => each.types))].sort()
  return { nowMs, stepMs, stepsMax, types, points: sorted.map(([, parts]) => pointOf(parts)) }
}

function pointOf(parts: readonly LoadPart[]): LoadPoint {
  const sum = (read: (part: LoadPart) => number): number => parts.reduce((total, part) => total + read(part), 0)
  const perSecond = (read: (part: LoadPart) => number): number => sum((part) => (1000 * read(part)) / part.lengthMs)
  const changes = sum((part) => part.changes)
  return {
    timeMs: Math.min(...parts.map(({ startMs }) => startMs)),
    reads: perSecond(({ reads }) => reads),
    writes: perSecond(({ writes }) => writes),
    failed: perSecond(({ failed }) => failed),
    latency: quantilesOf(parts.map(({ latency }) => latency)),
    commits: quantilesOf(parts.map(({ commits }) => commits)),
    changes: perSecond((part) => part.changes),
    convergence: quantilesOf(parts.map(({ convergence }) => convergence)),
    conflicts: changes === 0 ? null : Math.min(1, sum(({ merged }) => merged) / changes),
    heapBytes: sum(({ heapBytes }) => heapBytes),
    heapLimitBytes: sum(({ heapLimitBytes }) => heapLimitBytes),
    documentBytes: sum(({ documentBytes }) => documentBytes),
  }
}

function quantilesOf(all: readonly (readonly number[])[]): Quantiles | null {
  const histogram = new Histogram()
  for (const counts of all) histogram.addCounts(counts)
  const [p50, p95, p99] = [0.5, 0.95, 0.99].map((part) => histogram.quantile(part))
  return p50 === undefined || p95 === undefined || p99 === undefined ? null : { p50, p95, p99 }
}
