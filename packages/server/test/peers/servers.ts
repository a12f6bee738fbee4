/** Servers in one process, on one PostgreSQL, that are connected with each other. */
import { randomBytes } from 'node:crypto'
import { Doc, defineSchema, encodeBundle, lww } from '@joinery/core'
import { newActor } from '@joinery/core/system'
import { postgresStore } from '@joinery/storage/postgres'
import type { HostedDocument, Store, Verdict } from '@joinery/sync'
import { nodeScheduler } from '@joinery/transport/scheduler'
import { expect, onTestFinished } from 'vitest'
import { createDocumentService } from '../../src/document-service.ts'
import { openQuotas, type Quotas } from '../../src/features/quotas/open-quotas.ts'
import type { PeerLimits } from '../../src/peers/limits.ts'
import { PeerNetwork } from '../../src/peers/network.ts'
import type { Caller, DocumentService } from '../../src/types.ts'

export interface Server {
  readonly service: DocumentService
  readonly network: PeerNetwork
  readonly store: Store
  readonly quotas: Quotas
  /** What the service reported, by name. */
  readonly forwards: { stored: number; failed: number }
  /** How many other servers it knows, and how many of them it cannot reach. */
  readonly known: { running: number; unreachable: number }
}

const common = randomBytes(32)

interface Options {
  readonly limits?: Partial<PeerLimits>
  /** The same for all servers by default. */
  readonly secret?: Uint8Array
}

/** Closed when the test has ended. */
export async function openStore(url: string): Promise<Store> {
  const store = await postgresStore({ url })
  onTestFinished(() => store.close())
  return store
}

export async function startServer(url: string, { limits = {}, secret = common }: Options = {}): Promise<Server> {
  const store = await postgresStore({ url })
  const scheduler = nodeScheduler(() => performance.now())
  const network = new PeerNetwork({ listen: 'tcp://127.0.0.1:0', secret, random: randomBytes, scheduler, limits })
  const forwards = { stored: 0, failed: 0 }
  const known = { running: 0, unreachable: 0 }
  const ignored = (): void => {}
  const quotas = await openQuotas({ store, random: randomBytes, nowMs: Date.now, onWarning: ignored })
  const service = createDocumentService({
    store,
    quotas,
    network,
    actor: newActor('server'),
    newIncarnation: () => randomBytes(16).toString('base64url'),
    nowMs: () => Date.now(),
    observer: {
      ...{ operation: ignored, stored: ignored, storeRead: ignored, sent: ignored, merged: ignored },
      ...{ conflict: ignored, compacted: ignored, compactionFailed: ignored },
      forwarded(_, isStored) {
        if (isStored) forwards.stored += 1
        else forwards.failed += 1
      },
      servers: (running, unreachable) => void Object.assign(known, { running, unreachable }),
    },
  })
  await network.open(store)
  onTestFinished(async () => {
    await service.drain()
    await network.close()
    await store.close()
  })
  return { service, network, store, quotas, forwards, known }
}

/** For tests in which the home always answers, also on a busy machine. */
export const patient: Partial<PeerLimits> = { answerMsMax: 30_000 }

/** Two servers that have found each other. */
export async function connectedServers(url: string, limits: Partial<PeerLimits> = {}): Promise<[Server, Server]> {
  const [here, there] = [await startServer(url, { limits }), await startServer(url, { limits })]
  const isConnected = (one: Server, other: Server): boolean => one.network.isConnected(other.network.self)
  await expect.poll(() => isConnected(here, there) && isConnected(there, here)).toBe(true)
  return [here, there]
}

export function callers(tenant: string): readonly [Caller, Caller] {
  return [
    { tenant, node: 'here' },
    { tenant, node: 'there' },
  ]
}

const schema = defineSchema({ here: lww<number>(), there: lww<number>(), beside: lww<number>() })

export interface Editor {
  readonly document: HostedDocument
  /** Changes a field, and sends that. */
  write(value: number): Promise<Verdict>
}

/** Somebody who edits a document over a session. */
export async function editor(service: DocumentService, caller: Caller, id: string): Promise<Editor> {
  const actor = newActor(caller.node)
  const doc = new Doc({ schema, actor, incarnation: 'life' })
  const { document } = await service.live.open(caller, { id, type: 'doc', actor: actor.id, from: { by: 'nothing' } })
  document.feed.follow({ wake() {}, ended() {} })
  const source = {}
  return {
    document,
    write(value) {
      const change = doc.change((root) => root[caller.node as 'here' | 'there' | 'beside'].set(value)) as Uint8Array
      const payload = encodeBundle([change])
      return document.submit({ principal: caller, source, type: 'doc', payload, mayRecover: false })
    },
  }
}
