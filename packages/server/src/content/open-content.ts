/** Implements the service's `Content` port. */
import { withBudget } from '@joinery/core/internal'
import { rootOf } from '@joinery/sync'
import type { Content, ContentSources } from '../api/content.ts'
import { requestBudget } from '../api/request-budget.ts'
import { RecentlyUsed } from '../documents/recently-used.ts'
import { entriesOf } from './entries.ts'
import { LateChanges } from './late/late-changes.ts'
import { ForwardedEdits } from './migrations/forwarded-edits.ts'
import { prepare } from './prepare.ts'
import { preparePut } from './put.ts'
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
    preparePut: (task) => preparePut(sources, task),
    async prepareOperations(caller, existing, request, declared) {
      const { type, ops, madeAtMs } = request
      const view = await prepare(sources, existing, request, declared)
      return (moment) => {
        const createdIds: string[] = []
        const onCreated = (id: string) => createdIds.push(id)
        const entries = ops.flatMap((op, index) => {
          const dated = Array.isArray(madeAtMs) ? { ...moment, madeAtMs: madeAtMs[index] } : moment
          return entriesOf(caller, existing.doc, { type, op, view }, dated, onCreated)
        })
        return { entries, createdIds, since: view.whenMade }
      }
    },
    withRecordIds: (doc, type, value) => withRecordIds(type === 'doc' ? doc.find([]) : rootOf(doc, type), value),
    async richText(doc, query) {
      const converters = await loadConverters()
      return withBudget(requestBudget(limits), () => richTextIn(doc, query, converters))
    },
  }
}
