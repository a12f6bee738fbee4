/** `joinery node start`: sets up a node with its store, identity and transports, and shuts them down in order. */

import type { RunningHost } from '@joinery/http'
import {
  type NodeControl,
  nodeLog,
  nodeMetrics,
  observers,
  placementMetrics,
  placementOf,
  rosterMetrics,
  rosterOf,
  serveNodeControl,
  startNode,
  tombstoneMetrics,
  tombstonesOf,
} from '@joinery/node'
import { openKeyRing } from '@joinery/server'
import { warnOfMissingWrites } from '@joinery/storage/internal'
import { formatStoreUrl, openStore, parseStoreUrl } from '@joinery/storage/url'
import { nodeScheduler } from '@joinery/transport/scheduler'
import { tryListening } from '@joinery/transport/tcp'
import { awaitPeers } from '../../nodes/await-peers.ts'
import { serveBackups } from '../../nodes/backup-socket.ts'
import { openOrRebuild } from '../../nodes/damaged.ts'
import { replicateKeys } from '../../nodes/host-keys.ts'
import { peeringOf } from '../../nodes/peering.ts'
import type { NodeOptions } from '../../nodes/peering-flags.ts'
import { tuningOf } from '../../nodes/tuning.ts'
import { defined } from '../../options/options.ts'
import type { Environment } from '../../process/environment.ts'
import { createLog } from '../../serving/log.ts'
import { withLog } from '../../serving/log-metrics.ts'
import { stopRequest, storeLoss } from '../../serving/stop-request.ts'
import { controlPathOf } from './ask.ts'
import type { ConsoleOptions } from './serve-console.ts'

export interface StartOptions extends NodeOptions, Omit<ConsoleOptions, 'http'> {
  readonly http?: string
  readonly control?: string
  /** In milliseconds. */
  readonly keepDeleted?: number
}

/** Runs a node until it stops. Resolves to the exit status. */
export async function startCommand(options: StartOptions, environment: Environment): Promise<number> {
  const url = parseStoreUrl(options.store)
  const control = controlPathOf(options)
  const { nowMs: wallMs, random: randomBytes, stderr, stdout, version } = environment
  const logger = createLog({ level: options.logLevel, output: stderr })
  const scheduler = nodeScheduler(() => performance.now())
  const { publicKey, ...peering } = peeringOf(options, { environment, logger, scheduler })
  // Install the graceful shutdown handler before any write can be acknowledged.
  const stop = stopRequest(environment, logger)
  const rebuilding = { rebuild: options.rebuild, hasPeers: options.join.length > 0, peersOption: '--join' } as const
  await Promise.all(options.listen.map(tryListening))
  const store = await openOrRebuild(url, { ...rebuilding, logger, nowMs: wallMs() }, openStore)
  const ring = await openKeyRing({ store, random: randomBytes, now: wallMs })
  const backups = await serveBackups(url, { store, keys: ring, logger }, environment)
  try {
    let leaving = (): void => {}
    const left = new Promise<'leave'>((resolve) => {
      leaving = () => resolve('leave')
    })
    const metrics = withLog(nodeMetrics(), stderr)
    const node = await startNode({
      node: options.name,
      region: options.region,
      store,
      ...peering,
      ...tuningOf(options, logger),
      ...defined({ keepDeletedMs: options.keepDeleted }),
      wallMs,
      scheduler,
      randomBytes,
      observer: observers([metrics, nodeLog({ logger, scheduler })]),
    })
    metrics.watch(() => node.status())
    const all = [
      metrics,
      placementMetrics(placementOf(node)),
      rosterMetrics(rosterOf(node)),
      tombstoneMetrics(tombstonesOf(node)),
    ]
    const text = async (): Promise<string> => (await Promise.all(all.map((each) => each.text()))).join('')
    const served = { node, logger, metrics: { text } }
    using keys = replicateKeys(node, ring, logger)
    let socket: NodeControl
    let host: RunningHost | undefined
    try {
      for (const address of options.join) node.join(address)
      await awaitPeers(rosterOf(node), keys)
      if (options.http !== undefined) {
        const { serveConsole } = await import('./serve-console.ts')
        host = await serveConsole({ ...options, http: options.http }, { ...served, keys, scheduler }, environment)
      }
      socket = await serveNodeControl(control, { ...served, wallMs, onLeave: leaving })
    } catch (error) {
      await host?.close()
      await node.stop()
      throw error
    }
    const { node: name, region, address } = node.status()
    const lines = [
      `Joinery ${version}: node ${name} is listening on ${address === '' ? 'no address' : address}`,
      `  cluster  ${options.cluster}, region ${region}`,
      `  key      ${publicKey}`,
      `  store    ${formatStoreUrl(url)}`,
      `  control  ${control}`,
      ...(host === undefined ? [] : [`  console  ${host.url}`]),
      '',
    ]
    stdout.write(lines.join('\n'))
    warnOfMissingWrites(store, logger)
    const why = await Promise.race([stop, left, storeLoss(store, logger)])
    await host?.close()
    // Do not wait for other nodes here: the leave command has already done so, unless it was forced.
    await node.stop({ leave: why === 'leave', force: true })
    await socket.close()
    logger.info('stopped')
    return why === 'leave' ? 0 : why
  } finally {
    await backups?.close()
    await store.close()
  }
}
