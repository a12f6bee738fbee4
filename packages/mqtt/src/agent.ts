/** Assembles the agent of `joinery mqtt`. */
import { createClient } from '@joinery/client'
import { openSocket } from '@joinery/client/node'
import type { Store } from '@joinery/sync'
import type { IClientOptions } from 'mqtt'
import { Broker } from './broker.ts'
import { MqttError } from './errors.ts'
import { Backlog } from './fields/backlog.ts'
import { Glitches } from './fields/glitches.ts'
import { Mapper } from './fields/mapper.ts'
import { mqttLimits } from './limits.ts'
import { Relay } from './link/relay.ts'
import { requireTls } from './link/wire.ts'
import type { Rule } from './map/rule.ts'
import { metricsText } from './metrics.ts'
import { type Logger, Report } from './report.ts'

export type BrokerOptions = IClientOptions

interface Mapping {
  readonly rules: readonly Rule[]
  /** Closed with the agent. */
  readonly store: Store
  readonly auth: string | undefined
}

export interface AgentOptions {
  readonly broker: BrokerOptions
  readonly server: string
  readonly tenant: string
  readonly nodeId: string
  readonly map: Mapping | undefined
  /** How long the broker queues messages for the agent while it is away, in milliseconds. Default: a day. */
  readonly keepSession?: number | undefined
  readonly relay: boolean
  readonly insecure: boolean
  readonly logger: Logger
}

export interface Agent {
  /** Returns why the agent is not ready, if so. */
  trouble(): MqttError | undefined
  metrics(): string
  stop(): Promise<void>
}

/** Starts an agent without waiting for the broker or the server. */
export async function startAgent(options: AgentOptions): Promise<Agent> {
  const { server, tenant, nodeId, map } = options
  if (options.relay && !options.insecure) requireTls(options.broker)
  const report = new Report(options.logger)
  // The messages of relayed devices are of no use later.
  const session = map && { durationMs: options.keepSession ?? mqttLimits.sessionMs, store: map.store }
  const broker = new Broker({ ...options.broker, clientId: `${nodeId}-${tenant}` }, report, session)
  // The relay subscribes first, so that no rule can copy the credentials in its messages to a document.
  const relay = options.relay ? new Relay(broker, report, server, tenant) : undefined
  const mapper = map && (await startMapper(options, map, broker, report))
  broker.client.connect()
  const trouble = () => (broker.trouble ? new MqttError('MQTT_BROKER', broker.trouble) : mapper?.trouble)
  return {
    trouble,
    metrics: () =>
      metricsText({
        ...report.counts,
        ready: trouble() ? 0 : 1,
        documents: mapper?.documents.size,
        refusedDocuments: [...(mapper?.documents.values() ?? [])].filter(({ isRefused }) => isRefused).length,
        pending: mapper?.pending,
        links: relay?.links.size,
      }),
    async stop() {
      relay?.endLinks()
      await broker.close()
      await mapper?.stop()
    },
  }
}

async function startMapper(options: AgentOptions, { rules, store, auth }: Mapping, broker: Broker, report: Report) {
  const { server: url, tenant, nodeId } = options
  const limits = { connectRetryMsMax: 5 * mqttLimits.retryMs }
  const client = createClient({ url, tenant, nodeId, storage: store, openSocket, limits, ...(auth && { auth }) })
  try {
    const usage = { fields: 0, waitingBytes: 0 }
    const backlog = new Backlog(store, tenant, report)
    const context = { client, store, backlog, broker, report, glitches: new Glitches(), tenant, nodeId, usage }
    return new Mapper(context, rules, { unsent: await client.unsent(), readings: await backlog.load() })
  } catch (error) {
    await client.close()
    throw error
  }
}
