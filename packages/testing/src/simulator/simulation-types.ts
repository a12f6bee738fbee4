/** The options and the report of a simulation. */
import type { NodeOptions } from '@joinery/sync/replication'

export interface SimulationOptions {
  readonly seed: number
  readonly scenario: string
  readonly mode?: 'safety' | 'liveness'
  readonly nodes?: number
  readonly regions?: number
  /** Fraction of messages lost. If positive, it overrides the scenario's own loss rate. */
  readonly loss?: number
  readonly documents?: number
  readonly operations?: number
  /** The duration of the phase with writes and faults. */
  readonly seconds?: number
  readonly compression?: NodeOptions['compression']
  readonly limits?: NodeOptions['limits']
}

export interface SimulationReport {
  readonly seed: number
  readonly scenario: string
  readonly mode: 'safety' | 'liveness'
  readonly nodes: number
  /** The first 20 failures; empty if the run passed. */
  readonly failures: readonly string[]
  readonly operations: number
  readonly acknowledged: number
  /** The number of forks that the first converged node has detected. */
  readonly forks: number
  /** The number of attacks by malicious members, by kind. */
  readonly harms: Readonly<Record<string, number>>
  /** The time from the end of the faults until the nodes converged. */
  readonly convergedMs: number
  readonly messages: number
  readonly bytes: number
  readonly lost: number
  /** A hash of all message deliveries. Identical runs have the same trace. */
  readonly trace: string
  /** The command that reproduces this run. */
  readonly replay: string
}
