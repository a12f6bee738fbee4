/** Serves clusters over HTTP, for tests. */
import { randomBytes } from 'node:crypto'
import type { RunningHost } from '@joinery/http'
import { pino } from 'pino'
import { cleanUpAfterEach } from '../../../scripts/vitest/cleanup.ts'
import { type Cluster, serveCluster } from '../src/index.ts'
import { scheduler } from './clusters.ts'

const hosts: RunningHost[] = []
cleanUpAfterEach(async () => {
  await Promise.all(hosts.splice(0).map((host) => host.close()))
})

export async function serve(cluster: Cluster, key?: string): Promise<RunningHost> {
  const host = await serveCluster({
    cluster,
    address: '127.0.0.1:0',
    keys: { required: () => key !== undefined, isValid: (sent) => sent === key },
    logger: pino({ level: 'silent' }),
    metrics: { text: async () => 'up 1\n' },
    random: randomBytes,
    now: () => performance.now(),
    scheduler,
    version: '0',
  })
  hosts.push(host)
  return host
}

export interface Answer {
  readonly status: number
  readonly body: Record<string, unknown>
}

export async function ask(host: RunningHost, method: string, path: string, body?: unknown): Promise<Answer> {
  const sent = body === undefined ? {} : { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
  const response = await fetch(host.url + path, { method, ...sent })
  return { status: response.status, body: (await response.json()) as Record<string, unknown> }
}
