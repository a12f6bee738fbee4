/** The options and the report of a simulation. */
import type { NodeOptions } from '@joinery/sync/replication'

/** Options of `simulate`. */
export interface SimulationOptions {
  /** Determines all random choices. The same seed and options give the same run. */
  readonly seed: number
  /** The name of the set of faults: a key of `scenarios`. */
  readonly scenario: string
  /** Whether all nodes recover from the faults (`safety`, the default) or only a majority (`liveness`). */
  readonly mode?: 'safety' | 'liveness'
  /** The number of honest nodes. */
  readonly nodes?: number
  /** The number of regions over which the nodes are spread. */
  readonly regions?: number
  /** Runs with placement rules for this many copies, in safety mode. `scenario` is a key of `placementScenarios`. */
  readonly copies?: number
  /** Fraction of messages lost. If positive, it overrides the scenario's own loss rate. */
  readonly loss?: number
  /** The number of documents that users write to. */
  readonly documents?: number
  /** The number of user operations to attempt. */
  readonly operations?: number
  /** The duration of the phase with writes and faults. */
  readonly seconds?: number
  /** Compresses the messages between nodes. */
  readonly compression?: NodeOptions['compression']
  /** Overrides individual limits and intervals of the replication protocol. */
  readonly limits?: NodeOptions['limits']
}

/** The outcome and statistics of a simulation run. */
export interface SimulationReport {
  /** Determines all random choices. The same seed and options give the same run. */
  readonly seed: number
  /** The name of the set of faults: a key of `scenarios`. */
  readonly scenario: string
  /** Whether all nodes recovered from the faults (`safety`) or only a majority (`liveness`). */
  readonly mode: 'safety' | 'liveness'
  /** The number of honest nodes. */
  readonly nodes: number
  /** The first 20 failures; empty if the run passed. */
  readonly failures: readonly string[]
  /** The number of operations that users made. */
  readonly operations: number
  /** The number of operations that a node confirmed to its user. */
  readonly acknowledged: number
  /** The number of forks that the first converged node has detected. */
  readonly forks: number
  /** The number of attacks by malicious members, by kind. */
  readonly harms: Readonly<Record<string, number>>
  /** The time from the end of the faults until the nodes converged. */
  readonly convergedMs: number
  /** The number of messages that nodes sent. */
  readonly messages: number
  /** The total size of the messages sent. */
  readonly bytes: number
  /** The number of messages that the network dropped. */
  readonly lost: number
  /** A hash of all message deliveries. Identical runs have the same trace. */
  readonly trace: string
  /** The command that reproduces this run. */
  readonly replay: string
}
