/**
 * Prepares a new process for queries. It combines the indexes, and then runs queries that are derived from stored
 * entries, until V8 has compiled their code.
 */
import { combineSections, isFragmented } from '@joinery/query'
import type { Scheduler } from '@joinery/sync'
import { CatalogError } from '../errors.ts'
import type { CatalogLimits } from '../limits.ts'
import { shards } from '../model/shards.ts'
import { type QueryRequest, runQuery } from './query.ts'
import { sampleQueries } from './sample-queries.ts'
import type { Table } from './table.ts'

/** Replication gets a turn after this time. */
const SLICE_MS = 10
/** The queries end after this time, or when each shard has supplied a sample. */
const QUERIES_MS_MAX = 3_000

export async function prepareQueries(table: Table, limits: CatalogLimits, scheduler: Scheduler): Promise<void> {
  let turnMs = scheduler.nowMs() + SLICE_MS
  for (const _ of steps(table, limits, scheduler)) {
    if (scheduler.nowMs() < turnMs) continue
    await new Promise<void>((resolve) => scheduler.soon(resolve))
    turnMs = scheduler.nowMs() + SLICE_MS
  }
}

function* steps(table: Table, limits: CatalogLimits, scheduler: Scheduler): Generator<void> {
  for (const entries of Object.values(table.ofKind)) if (isFragmented(entries)) yield* combineSections(entries)
  const endMs = scheduler.nowMs() + QUERIES_MS_MAX
  for (const shard of shards) {
    const [entry] = table.entries(shard)
    for (const request of entry ? sampleQueries(entry) : []) {
      if (scheduler.nowMs() > endMs) return
      yield rehearse(table, request, limits)
    }
  }
}

function rehearse(table: Table, request: QueryRequest, limits: CatalogLimits): void {
  try {
    runQuery(table, request, limits)
  } catch (error) {
    // A sample may exceed a limit, such as that on scans. Users' queries of its kind would be refused too.
    if (!(error instanceof CatalogError && error.code === 'CATALOG_QUERY_INVALID')) throw error
  }
}
