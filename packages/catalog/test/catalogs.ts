/** Catalogs for tests: single ones, or connected in memory. */
import { randomBytes } from 'node:crypto'
import type { SchemaDoc } from '@joinery/core'
import { clusterKeys } from '@joinery/node'
import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { nodeScheduler } from '@joinery/transport/scheduler'
import { cleanUpAfterEach } from '../../../scripts/vitest/cleanup.ts'
import { until } from '../../../scripts/vitest/until.ts'
import { memoryNetwork } from '../../transport/test/support/memory-network.ts'
import { type Catalog, type CatalogOptions, type Delta, startCatalog } from '../src/index.ts'

export { until }

export const scheduler = nodeScheduler(() => performance.now())

const running: Catalog[] = []
const stores: Store[] = []

cleanUpAfterEach(async () => {
  await Promise.all(running.splice(0).map((catalog) => catalog.stop()))
  await Promise.all(stores.splice(0).map((store) => store.close()))
})

/** Stores are closed at the end of the test, after the catalogs. */
export function closing<S extends Store>(store: S): S {
  stores.push(store)
  return store
}

export async function catalog(node: string, options: Partial<CatalogOptions> = {}): Promise<Catalog> {
  const started = await startCatalog({
    node,
    region: 'r',
    store: options.store ?? closing(memoryStore()),
    transports: [],
    digestKey: clusterKeys('test').digestKey,
    wallMs: Date.now,
    scheduler,
    randomBytes,
    ...options,
  })
  running.push(started)
  return started
}

/** Connected catalogs. */
export async function connected(names: readonly string[]): Promise<Catalog[]> {
  const network = memoryNetwork({ scheduler })
  const all = await Promise.all(
    names.map((node) => catalog(node, { transports: [network.transport({ node, region: 'r' })] })),
  )
  for (const each of all.slice(1)) each.node.join(all[0]?.node.status().address ?? '')
  return all
}

/** All deltas for a new consumer. */
export function everyDelta(from: Catalog, consumer: string, limit = 50): Delta[] {
  const deltas: Delta[] = []
  let cursor: string | undefined
  do {
    const page = from.deltas(consumer, { limit, cursor })
    deltas.push(...page.deltas)
    cursor = page.cursor
  } while (cursor !== undefined)
  return deltas
}

/** Converts deltas to JSON and back, like a transfer. */
export function wired(deltas: readonly Delta[]): unknown[] {
  return JSON.parse(JSON.stringify(deltas)) as unknown[]
}

/** The bytes of all documents of a catalog. */
export async function bytesOf(of: Catalog): Promise<Record<string, string>> {
  const bytes: Record<string, string> = {}
  for (const document of of.node.documents()) {
    bytes[document] = await of.node.read(document, (doc: SchemaDoc) => Buffer.from(doc.snapshot()).toString('hex'))
  }
  return bytes
}

/** All entries. */
export function contentOf(of: Catalog): unknown {
  return of.query({ limit: 1_000 }).items
}

export async function codeOf(work: () => unknown): Promise<string | undefined> {
  try {
    await work()
  } catch (error) {
    return (error as { readonly code?: string }).code ?? String(error)
  }
  return undefined
}
