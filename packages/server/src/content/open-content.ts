/** Implements the service's `Content` port. */
import { withBudget } from '@joinery/core/internal'
import { rootOf } from '@joinery/sync'
import type { Content, ContentSources } from '../api/content.ts'
import { requestBudget } from '../api/request-budget.ts'
import { RecentlyUsed } from '../documents/recently-used.ts'
import { contextOf, entriesOf } from './entries.ts'
import { LateChanges } from './late/late-changes.ts'
import { ForwardedEdits } from './migrations/forwarded-edits.ts'
import { convertersFor, prepare } from './prepare.ts'
import { Examples } from './records/examples.ts'
import { put } from './records/operations.ts'
import { withRecordIds } from './records/record-ids.ts'
import type { ConverterSource } from './rich-text/convert.ts'
import { richTextIn } from './rich-text/read.ts'
import { type Branch, Branches } from './since/branches.ts'

export function openContent(given: ContentSources, { loadConverters }: ConverterSource): Content {
  const { store, pasts, limits, nowMs } = given
  const cache = new RecentlyUsed<Branch>({ bytesMax: limits.pastBytesMax, idleMsMax: limits.residentIdleMsMax, nowMs })
  const sources = { ...given, loadConverters, branches: new Branches(store, pasts, cache) }
  return {
    repairs: new ForwardedEdits(new LateChanges(given), given),
    cache,
    async preparePut(caller, doc, { type, value }, declared) {
      const converters = await convertersFor(sources, value)
      return (moment) =>
        put(doc, type, value, contextOf(caller, doc, moment, { converters, examples: new Examples(doc, declared) }))
    },
    async prepareOperations(caller, existing, request, declared) {
      const { type, ops } = request
      const view = await prepare(sources, existing, request, declared)
      return (moment) => {
        const createdIds: string[] = []
        const onCreated = (id: string) => createdIds.push(id)
        const entries = ops.flatMap((op) => entriesOf(caller, existing.doc, { type, op, view }, moment, onCreated))
        return { entries, createdIds }
      }
    },
    withRecordIds: (doc, type, value) => withRecordIds(type === 'doc' ? doc.find([]) : rootOf(doc, type), value),
    async richText(doc, query) {
      const converters = await loadConverters()
      return withBudget(requestBudget(limits), () => richTextIn(doc, query, converters))
    },
  }
}
