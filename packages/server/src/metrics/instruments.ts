import { Counter, Gauge, Histogram, type Registry } from 'prom-client'

/** Histogram buckets, fine enough to give p50, p95 and p99 for anything from in-memory commits to a stalled disk. */
const SECONDS = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60]

type Define<Metric> = (name: string, help: string, ...labelNames: string[]) => Metric

/** Defines metrics in one registry. */
export interface Instruments {
  readonly counter: Define<Counter>
  readonly gauge: Define<Gauge>
  readonly histogram: Define<Histogram>
}

export function instrumentsIn(registry: Registry): Instruments {
  const registers = [registry]
  return {
    counter: (name, help, ...labelNames) => new Counter({ name, help, labelNames, registers }),
    gauge: (name, help, ...labelNames) => new Gauge({ name, help, labelNames, registers }),
    histogram: (name, help, ...labelNames) => new Histogram({ name, help, labelNames, buckets: SECONDS, registers }),
  }
}
