/** The plain fields of prefetched documents. Prefetching stores them, and lists show them offline. */
import { HybridClock, type Schema, SchemaDoc } from '@joinery/core'
import type { Store } from '@joinery/sync'
import type { ClientContext } from '../document/context.ts'
import { documentOf, rowName } from '../local/record-listing.ts'
import { withoutDamaged } from '../removal/forget.ts'
import { type Shown, shownDocument } from './shown-fields.ts'

/** A row, and when it was known to be current. */
type DatedRow = readonly [row: Shown, atMs: number]

interface Fetched {
  readonly id: string
  readonly schema: Schema
  readonly parts: readonly Uint8Array[]
}

/** Loads a stored document for reading. */
export function loadCopy(context: ClientContext, schema: Schema, parts: readonly Uint8Array[]): SchemaDoc {
  const actor = { id: context.drawActorId(), clock: new HybridClock(context.clock.nowMs) }
  return SchemaDoc.load(parts, { schema, actor, keepUnknownTypes: true })
}

export function keepRow(store: Store, context: ClientContext, { id, schema, parts }: Fetched): Promise<void> {
  const doc = loadCopy(context, schema, parts)
  const fields = Object.fromEntries(Object.keys(schema.fields).map((name) => [name, null]))
  const row = shownDocument(fields, (name) => doc.find([name]))
  return store.setValue(rowName(context.scope, id), JSON.stringify([row, context.host.nowMs()] satisfies DatedRow))
}

/** Skips damaged rows, which their documents' next fetch replaces. */
export async function fetchedRows(store: Store, scope: string, prefix: string): Promise<[string, ...DatedRow][]> {
  const report = (name: string, error: unknown) => console.warn(`Joinery: skipping the damaged row ${name}`, error)
  const values = await withoutDamaged(store, () => store.values(rowName(scope, prefix).slice(0, -'"]'.length)), report)
  return values.flatMap(({ name, value }): [string, ...DatedRow][] => {
    try {
      const [row, atMs] = JSON.parse(value) as DatedRow
      return [[documentOf(name), { ...row }, atMs]]
    } catch (error) {
      report(name, error)
      return []
    }
  })
}
