/** `joinery mqtt`: runs an agent until it is stopped. */

import { decodeText } from '@joinery/core/internal'
import { type Refusal, type RunningHost, refusalClass } from '@joinery/http'
import { type Agent, startAgent } from '@joinery/mqtt/agent'
import { parseMap } from '@joinery/mqtt/map'
import { openStore, parseStoreUrl } from '@joinery/storage/url'
import { UsageError } from '../../failures/failure.ts'
import type { Environment } from '../../process/environment.ts'
import { tenantOptions } from '../../remote/tenant-flags.ts'
import { serveAgentMetrics } from '../../serving/agent-metrics.ts'
import { createLog } from '../../serving/log.ts'
import { stopRequest, storeLoss } from '../../serving/stop-request.ts'
import { brokerOptions } from './broker-options.ts'
import type { MqttFlags } from './flags.ts'
import { optionFile } from './option-file.ts'

function troubleOf(agent: Agent): Refusal | undefined {
  const error = agent.trouble()
  if (error === undefined) return undefined
  const { name, code, message, advice } = error
  const NotReady = refusalClass<string, string>(name, {
    [code]: { status: 503, title: 'The agent is not ready', advice },
  })
  return new NotReady(code, message)
}

/** Resolves to the exit status. */
export async function runAgent(flags: MqttFlags, environment: Environment): Promise<number> {
  const broker = brokerOptions(flags, environment)
  const { tenant, key: auth } = tenantOptions({ ...flags, url: flags.server, json: false }, environment)
  if (!/^https?:\/\/[^@?#]+$/.test(flags.server) || !URL.canParse(flags.server))
    throw new UsageError('--server is invalid', 'Use an http:// or https:// address without credentials.')
  const rules = optionFile('--map', flags.map, (bytes) => parseMap(decodeText(bytes)))
  if (!rules && !flags.relay) throw new UsageError('nothing to connect', 'Specify --map, --relay or both.')
  const logger = createLog({ level: flags.logLevel, output: environment.stderr })
  const stop = stopRequest(environment, logger)
  const map = rules && { rules, auth, store: await openStore(parseStoreUrl(flags.store)) }
  const agent = await startAgent({ ...flags, broker, tenant, map, logger }).catch(async (error: unknown) => {
    await map?.store.close()
    throw error
  })
  let host: RunningHost | undefined
  try {
    if (flags.metricsAddr !== undefined) {
      const at = { address: flags.metricsAddr, keepAliveTimeoutMs: flags.keepAlive }
      const metrics = { text: async () => agent.metrics() }
      host = await serveAgentMetrics(
        at,
        { name: 'MQTT', metrics, trouble: () => troubleOf(agent) },
        logger,
        environment,
      )
    }
    return await (map ? Promise.race([stop, storeLoss(map.store, logger)]) : stop)
  } finally {
    await host?.close()
    await agent.stop()
    logger.info('stopped')
  }
}
