/**
 * Writes entries, singly or in batches. A write is judged inside the change that makes it, so no other write of this
 * node comes between its condition and its effect.
 */
import { hash } from 'node:crypto'
import type { ChangeHeader, Doc } from '@joinery/core'
import { canonicalJson } from '@joinery/core/internal'
import { type Conditions, conditionsOf, unmetCondition } from '@joinery/http'
import type { EditOptions } from '@joinery/node'
import { changeName } from './deltas/describe.ts'
import { CatalogError } from './errors.ts'
import type { CatalogLimits } from './limits.ts'
import { absenceOf, checkId, checkMetadata, type Metadata } from './model/checks.ts'
import { type EntryKey, isKind } from './model/kinds.ts'
import { type Shard, shardOf } from './model/shards.ts'
import { addEntry, removeEntry, updateEntry } from './model/writes.ts'
import type { QueryItem } from './query/query.ts'
import { type EntryWrite, type RefusedWrite, type WriteOutcome, type Written, writeOps } from './types.ts'

/** Every delta of a change carries all of its bytes, so a change that has several entries is kept small. */
const CHANGE_ENTRIES_MAX = 16
const CHANGE_UNITS_MAX = 8_192

interface CheckedWrite extends EntryKey {
  readonly op: EntryWrite['op']
  /** The position in its batch. */
  readonly index: number
  readonly metadata: Metadata
  readonly conditions: Conditions | undefined
}

export interface WriteTarget {
  readonly limits: CatalogLimits
  get(entry: EntryKey): QueryItem | undefined
  /** Resolves to the header of the durable change, or undefined if nothing was written. */
  edit(shard: Shard, write: (doc: Doc) => void, options?: EditOptions): Promise<ChangeHeader | undefined>
}

/** Returns the entity tag of an entry, with its quotes. It depends only on the metadata, so all nodes agree on it. */
export function entityTag({ metadata }: Pick<QueryItem, 'metadata'>): string {
  return `"${hash('sha256', canonicalJson(metadata), 'base64url').slice(0, 22)}"`
}

/** Throws `ID_INVALID`, `CATALOG_METADATA_INVALID`, `BODY_INVALID`. */
export function checkWrites(writes: readonly EntryWrite[], limits: CatalogLimits): CheckedWrite[] {
  if (writes.length > limits.batchMax) {
    throw new CatalogError('BODY_INVALID', `a batch can have at most ${limits.batchMax} writes`)
  }
  return writes.map((write, index) => {
    try {
      return checkWrite(write, index, limits)
    } catch (cause) {
      if (writes.length === 1 || !(cause instanceof CatalogError)) throw cause
      throw new CatalogError(cause.code, `writes[${index}]: ${cause.message}`, { cause })
    }
  })
}

function checkWrite(write: EntryWrite, index: number, limits: CatalogLimits): CheckedWrite {
  const { op, kind, id, metadata = op === 'update' ? undefined : {}, ifMatch, ifNoneMatch } = write
  if (!writeOps.includes(op) || !isKind(kind)) throw new CatalogError('BODY_INVALID', `cannot ${op} one of the ${kind}`)
  checkId(id, limits)
  const conditions = conditionsOf((name) => (name === 'If-Match' ? ifMatch : ifNoneMatch))
  return { op, kind, id, index, metadata: checkMetadata(metadata, limits), conditions }
}

/** Resolves to the outcome of each write. If it rejects, some writes may have been made, but none is still running. */
export async function writeBatch(
  to: WriteTarget,
  writes: readonly EntryWrite[],
  options?: EditOptions,
): Promise<WriteOutcome[]> {
  const byShard = Map.groupBy(checkWrites(writes, to.limits), shardOf)
  const outcomes = new Array<WriteOutcome>(writes.length)
  const results = await Promise.allSettled(
    Array.from(byShard, async ([shard, some]) => {
      for (const group of changesOf(some)) {
        const written = await writeChange(to, shard, group, options)
        for (const [i, { index }] of group.entries()) outcomes[index] = written[i] as WriteOutcome
      }
    }),
  )
  const failure = results.find((result) => result.status === 'rejected')
  if (failure !== undefined) throw failure.reason
  return outcomes
}

/** Throws if the write is refused. */
export async function writeOne(to: WriteTarget, write: EntryWrite, options?: EditOptions): Promise<Written> {
  const [outcome] = (await writeBatch(to, [write], options)) as [WriteOutcome]
  if ('code' in outcome) throw new CatalogError(outcome.code, outcome.detail)
  return outcome
}

/** Divides the writes of a shard into changes. The table shows a change only when it ends, so none repeats an entry. */
function* changesOf(writes: readonly CheckedWrite[]): Generator<readonly CheckedWrite[]> {
  let group: CheckedWrite[] = []
  let units = 0
  for (const write of writes) {
    const added = writes.length === 1 ? 0 : JSON.stringify(write.metadata).length
    const isFull = group.length === CHANGE_ENTRIES_MAX || (group.length > 0 && units + added > CHANGE_UNITS_MAX)
    if (isFull || group.some(({ kind, id }) => kind === write.kind && id === write.id)) {
      yield group
      group = []
      units = 0
    }
    group.push(write)
    units += added
  }
  yield group
}

async function writeChange(
  to: WriteTarget,
  shard: Shard,
  writes: readonly CheckedWrite[],
  options: EditOptions | undefined,
): Promise<readonly WriteOutcome[]> {
  const judge = (write: CheckedWrite) => refusalOf(write, to.get(write))
  // There is no need to load the document.
  if (writes.every(judge)) return writes.flatMap((write) => judge(write) ?? [])
  let made: (RefusedWrite | Omit<Written, 'change'>)[] = []
  const edit = (doc: Doc): void => {
    made = writes.map((write) => {
      const found = to.get(write)
      return refusalOf(write, found) ?? apply(doc, write, found)
    })
  }
  const header = await to.edit(shard, edit, options)
  return made.map((each) => ('code' in each ? each : { ...each, change: changeName(shard, header as ChangeHeader) }))
}

function refusalOf({ op, kind, id, conditions }: CheckedWrite, found: QueryItem | undefined): RefusedWrite | undefined {
  if (found === undefined && op !== 'add')
    return { kind, id, code: 'CATALOG_NOT_FOUND', detail: absenceOf({ kind, id }) }
  const unmet = conditions && unmetCondition(conditions, found && entityTag(found))
  if (unmet === undefined) return undefined
  const state = found === undefined ? 'the entry does not exist' : `the entry has the ETag ${entityTag(found)}`
  return { kind, id, code: 'CONDITION_FAILED', detail: `the ${unmet} precondition failed: ${state}` }
}

function apply(doc: Doc, write: CheckedWrite, found: QueryItem | undefined): Omit<Written, 'change'> {
  const { op, kind, id, metadata } = write
  if (op === 'remove') {
    removeEntry(doc, write, Object.keys(found?.metadata ?? {}))
    return { kind, id, created: false }
  }
  ;(op === 'add' ? addEntry : updateEntry)(doc, write, metadata)
  return { kind, id, created: found === undefined, etag: entityTag({ metadata: { ...found?.metadata, ...metadata } }) }
}
