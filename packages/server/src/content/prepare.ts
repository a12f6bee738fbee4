/** Preloads the data that a request's operations need, because `doc.change()` is synchronous. */
import type { Doc, JsonValue } from '@joinery/core'
import { spend, spendOnJson, withBudget } from '@joinery/core/internal'
import { mapErrors } from '@joinery/sync/internal'
import { documentAt } from '../api/earlier-version.ts'
import { requestBudget } from '../api/request-budget.ts'
import { documentAttributes } from '../documents/attributes.ts'
import type { ServiceContext } from '../documents/context.ts'
import type { Declared } from '../documents/declared.ts'
import type { ExistingDocument } from '../documents/loaded-document.ts'
import type { PastStates } from '../documents/past-states.ts'
import type { OpsRequest } from '../types.ts'
import { VersionError } from '../version-errors.ts'
import { Examples } from './records/examples.ts'
import { hasContent } from './rich-text/content.ts'
import type { ConverterSource, Converters } from './rich-text/convert.ts'
import { type AuthorView, authorView } from './since/author-view.ts'
import type { Branches } from './since/branches.ts'
import { versionWhenMade } from './since/dated.ts'
import { countEdits } from './since/edits.ts'

export interface Prepared extends AuthorView {
  readonly converters: Converters | undefined
  readonly examples: Examples
  readonly branch: string | undefined
  /** The earlier version on which the request is based because of its date. */
  readonly whenMade: number | undefined
  /** The version that the request restores. */
  readonly earlier: Doc | undefined
}

interface Sources extends Pick<ServiceContext, 'hooks' | 'limits' | 'store' | 'nowMs'>, ConverterSource {
  readonly pasts: PastStates
  readonly branches: Branches
}

export async function prepare(
  sources: Sources,
  existing: ExistingDocument,
  request: OpsRequest,
  declared?: Declared,
): Promise<Prepared> {
  const { ops } = request
  const named = namedVersion(existing, request)
  const { version } = existing.head
  // The request's budget is charged only until the first `await`.
  mapErrors(() => spendOnEdits(ops, (named ?? version) < version))
  const since = named ?? (await datedVersion(sources, existing, request))
  if (named === undefined && since < version)
    withBudget(requestBudget(sources.limits), () => mapErrors(() => spendOnEdits(ops, true)))
  const view = await authorView(sources, existing, since, request)
  return {
    ...view,
    whenMade: named === undefined && view.past !== undefined ? since : undefined,
    converters: await convertersForOperations(sources, ops),
    branch: request.branch,
    examples: new Examples(existing.doc, declared),
    earlier: await restoredVersion(sources, existing, request),
  }
}

/** In a branch, version 0 of a named incarnation is the empty document. Otherwise it names no version. */
function namedVersion({ head }: ExistingDocument, { since, branch }: OpsRequest): number | undefined {
  if (since.version > 0) return since.version
  return branch !== undefined && since.incarnation !== undefined ? documentAttributes(head).base : undefined
}

async function datedVersion(
  { store, nowMs }: Sources,
  { head }: ExistingDocument,
  request: OpsRequest,
): Promise<number> {
  const [madeAtMs] = [request.madeAtMs].flat()
  const isRevert = request.ops[0]?.type === 'revert'
  if (madeAtMs === undefined || request.branch === undefined || isRevert) return head.version
  return versionWhenMade(store, head, { madeAtMs, nowMs: nowMs(), seen: 0 })
}

/** Each edit is examined several times before it creates anything, and more often if it has to be merged. */
function spendOnEdits(ops: OpsRequest['ops'], isMerged: boolean): void {
  spendOnJson(ops)
  spend(ops.reduce((sum, op) => sum + countEdits(op), 0) * (isMerged ? 8 : 1))
}

export function convertersForOperations(
  source: ConverterSource,
  ops: OpsRequest['ops'],
): Promise<Converters | undefined> {
  const isRich = ops.some((op) => JSON.stringify([op.of, op.op]).includes('"richtext"'))
  return isRich ? source.loadConverters() : convertersFor(source, ops)
}

export async function convertersFor(
  { loadConverters }: ConverterSource,
  value: JsonValue,
): Promise<Converters | undefined> {
  return hasContent(value) ? loadConverters() : undefined
}

/** Loads the version to restore, if the request consists of a single `revert` operation. */
async function restoredVersion(
  { pasts, hooks }: Sources,
  { head }: ExistingDocument,
  { ops: [op, another], since }: OpsRequest,
): Promise<Doc | undefined> {
  if (op?.type !== 'revert' || !Number.isSafeInteger(op.version) || another || since.version > 0) return undefined
  const doc = await documentAt({ log: pasts, hooks }, head, op.version as number)
  if (doc === undefined) throw new VersionError('VERSION_GONE', `version ${op.version} is no longer kept`)
  return doc
}
