/** Keeps the last few hours of load metrics in memory, so the console can chart them without a monitoring system. */
import { getHeapStatistics } from 'node:v8'
import type { DocumentType } from '@joinery/sync'
import type { DocumentService } from '../document-service.ts'
import type { ServerMetrics } from '../metrics/metrics.ts'
import type { OperationName } from '../metrics/observer.ts'
import type { LoadAnswer } from './answers.ts'
import { joinedLoad, type ServerLoad } from './joined-load.ts'
import { type ConsoleLimits, consoleLimits } from './limits.ts'
import { LoadStep } from './load-step.ts'

/** The dependencies of a `LoadRecorder`. */
export interface LoadRecorderOptions {
  /** The metrics to which each measurement is passed on. */
  readonly metrics: ServerMetrics
  /** The wall clock in milliseconds. */
  readonly nowMs: () => number
  /** Overrides individual limits. The others keep their defaults. */
  readonly limits?: Partial<ConsoleLimits> | undefined
}

/** Selects a part of the recorded load. */
export interface LoadQuery {
  /** How far back to report, as a number of sampling intervals. */
  readonly steps: number
  /** Reports only the load of documents of this type. */
  readonly type?: DocumentType | undefined
}

const writes: ReadonlySet<OperationName> = new Set(['put', 'apply', 'delete', 'change'])

/** Keeps samples of the server's recent load in memory, for the console's charts. */
export class LoadRecorder {
  /** A wrapper around the given metrics that also records each measurement here. */
  readonly metrics: ServerMetrics
  readonly #options: LoadRecorderOptions
  readonly #limits: ConsoleLimits
  /** Oldest first. */
  readonly #steps: LoadStep[] = []
  #step: LoadStep

  constructor(options: LoadRecorderOptions) {
    const { metrics, nowMs } = options
    this.#options = options
    this.#limits = { ...consoleLimits, ...options.limits }
    this.#step = new LoadStep(nowMs())
    this.metrics = {
      ...metrics,
      operation: (operation, outcome, seconds) => {
        metrics.operation(operation, outcome, seconds)
        const step = this.#step
        if (writes.has(operation)) step.writes += 1
        else step.reads += 1
        if (outcome === 'failed') step.failed += 1
        // Exclude long polls from the latency, because they wait by design.
        if (operation !== 'poll') step.latency.add(seconds)
      },
      stored: (door, changes, seconds, type) => {
        metrics.stored(door, changes, seconds, type)
        this.#step.commits.add(seconds)
        this.#step.count(type, (tally) => {
          tally.changes += changes
        })
      },
      merged: (changes, type) => {
        metrics.merged(changes, type)
        this.#step.count(type, (tally) => {
          tally.merged += changes
        })
      },
      sent: (seconds, type) => {
        metrics.sent(seconds, type)
        this.#step.count(type, (tally) => tally.convergence.add(seconds))
      },
    }
  }

  /** Starts a new sample every `loadStepMs`. Returns a function that stops the timer. */
  start(service: Pick<DocumentService, 'resident'>): () => void {
    const timer = setInterval(() => this.endStep(service), this.#limits.loadStepMs).unref()
    return () => clearInterval(timer)
  }

  /** Ends the current sampling interval, records the memory in use, and starts the next interval. */
  endStep({ resident }: Pick<DocumentService, 'resident'>): void {
    const step = this.#step
    const nowMs = this.#options.nowMs()
    // The clock may have been set back.
    step.lengthMs = Math.max(1, nowMs - step.startMs)
    step.heapBytes = process.memoryUsage().heapUsed
    step.heapLimitBytes = getHeapStatistics().heap_size_limit
    for (const [type, bytes] of resident.bytesByType?.() ?? []) {
      step.count(type, (tally) => {
        tally.documentBytes += bytes
      })
    }
    this.#steps.push(step)
    if (this.#steps.length > this.#limits.loadStepsMax) this.#steps.shift()
    this.#step = new LoadStep(nowMs)
  }

  /** Returns this server's recorded load as chart points. */
  read(query: LoadQuery): LoadAnswer {
    return joinedLoad(this.load(query))
  }

  /** Returns this server's load in a form that can be aggregated with other servers' load. */
  load({ steps, type }: LoadQuery): ServerLoad {
    const { loadStepMs, loadStepsMax, loadPointsMax } = this.#limits
    const length = Math.min(steps, loadStepsMax)
    const sinceMs = this.#options.nowMs() - length * loadStepMs
    const recent = this.#steps.filter(({ startMs }) => startMs >= sinceMs)
    const partMs = loadStepMs * Math.ceil(length / loadPointsMax)
    return {
      nowMs: this.#options.nowMs(),
      stepMs: loadStepMs,
      stepsMax: loadStepsMax,
      partMs,
      types: [...new Set(this.#steps.flatMap((step) => [...step.types]))].sort(),
      parts: joined(recent, partMs).map((step) => step.part(type)),
    }
  }
}

/** Sums the samples that start in the same interval. Boundaries are fixed, so that charts scroll without flicker. */
function joined(steps: readonly LoadStep[], intervalMs: number): readonly LoadStep[] {
  const sums = new Map<number, LoadStep>()
  for (const step of steps) {
    const interval = Math.floor(step.startMs / intervalMs)
    const sum = sums.get(interval) ?? new LoadStep(step.startMs)
    sum.join(step)
    sums.set(interval, sum)
  }
  return [...sums.values()]
}
