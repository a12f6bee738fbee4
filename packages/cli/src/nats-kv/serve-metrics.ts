/** Serves the health and the metrics of a NATS KV agent. */
import type { RunningHost } from '@joinery/http'
import type { Agent } from '@joinery/nats-kv'
import { natsKvMetrics } from '@joinery/nats-kv/metrics'
import type { Logger } from 'pino'
import { type MetricsAddress, serveAgentMetrics } from '../agent-metrics.ts'
import type { Environment } from '../environment.ts'

export function serveMetrics(
  at: MetricsAddress,
  agent: Agent,
  logger: Logger,
  environment: Environment,
): Promise<RunningHost> {
  const metrics = natsKvMetrics(() => agent.status())
  return serveAgentMetrics(at, { name: 'NATS KV', metrics, trouble: () => agent.trouble() }, logger, environment)
}
