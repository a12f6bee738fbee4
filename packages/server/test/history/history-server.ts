/** A document service that keeps versions, on any store, with a short log and a clock that the test sets. */
import { randomBytes, randomUUID } from 'node:crypto'
import { actorId, HybridClock, type JsonValue, replicaId } from '@joinery/core'
import { readStore } from '@joinery/storage/archive'
import { memoryStore } from '@joinery/storage/memory'
import type { Store } from '@joinery/sync'
import { expect, onTestFinished } from 'vitest'
import { until } from '../../../../scripts/vitest/until.ts'
import type { DocumentServiceOptions } from '../../src/document-service.ts'
import { createDocumentService } from '../../src/document-service.ts'
import type { Keeper } from '../../src/features/history/keeper.ts'
import type { HistoryLimits } from '../../src/features/history/limits.ts'
import { openHistory } from '../../src/features/history/open-history.ts'
import type { DocumentVersions } from '../../src/features/history/version-types.ts'
import type { Caller } from '../../src/types.ts'

export const MINUTE_MS = 60_000
export const DAY_MS = 86_400_000
export const caller: Caller = { tenant: 'acme', node: 'backend' }

interface Options extends Partial<DocumentServiceOptions> {
  readonly historyLimits?: Partial<HistoryLimits>
  readonly clock?: { nowMs: number }
}

export function historyServer({ historyLimits, clock = { nowMs: Date.UTC(2030, 0, 1) }, ...options }: Options = {}) {
  const { store = memoryStore() } = options
  const nowMs = (): number => clock.nowMs
  const warnings: unknown[] = []
  let keeper: Keeper
  const service = createDocumentService({
    actor: { id: actorId(replicaId('server'), randomBytes(12)), clock: new HybridClock(nowMs) },
    newIncarnation: randomUUID,
    nowMs,
    limits: { historyVersionsMin: 2, compactionMsMin: 0 },
    onWarning: (message, cause) => void warnings.push([message, cause]),
    openHistory(parts) {
      const feature = openHistory(parts, historyLimits)
      keeper = feature.keptVersions as Keeper
      return feature
    },
    ...options,
    store,
  })
  onTestFinished(async () => {
    await service.drain()
    expect(warnings).toEqual([])
  })
  const versions = service.versions as DocumentVersions
  /** Returns the new version, once the compaction that it caused has ended. */
  const write = async (value: JsonValue, by = caller, id = 'plan'): Promise<number> => {
    const { version } = await service.put(by, id, { type: 'lww', value, idempotency: undefined })
    await until(() => service.backlog.compactions === 0)
    return version
  }
  return {
    service,
    store,
    clock,
    versions,
    write,
    /** Writes until every earlier version has left the log. */
    async overrun(id = 'plan'): Promise<void> {
      for (let n = 0; n < 6; n += 1) await write(`filler ${n}`, caller, id)
    },
    read: async (version: number) => (await service.get(caller, 'plan', { version })).value,
    list: async () => (await versions.list(caller, 'plan')).versions,
    sweep: () => keeper.sweep(),
  }
}

/** All that a store holds, as text. */
export async function everythingIn(store: Store): Promise<string> {
  const texts: string[] = []
  const asText = (_: string, value: unknown) => (value instanceof Uint8Array ? Buffer.from(value).toString() : value)
  for await (const item of readStore(store, { content: 'everything' })) texts.push(JSON.stringify(item, asText))
  return texts.join('\n')
}
