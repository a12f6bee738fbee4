/** Builds the body of a GET response for a document. */
import { documentValue, rootOf } from '@joinery/sync'
import { documentAttributes, stateOf } from '../documents/attributes.ts'
import type { ServiceContext } from '../documents/context.ts'
import { idsOf, withLazyIds } from '../documents/ids.ts'
import type { ExistingDocument } from '../documents/loaded-document.ts'
import { withRecordIds } from '../records/record-ids.ts'
import type { ConverterSource } from '../rich-text/convert.ts'
import { richTextIn } from '../rich-text/read.ts'
import type { DocumentValue, GetOptions } from '../types.ts'

export function showDocument(
  { head, doc }: Pick<ExistingDocument, 'head' | 'doc'>,
  storeId: string,
  { ids, bytes, recordIds }: Pick<GetOptions, 'ids' | 'bytes' | 'recordIds'> = {},
): DocumentValue {
  const { type } = documentAttributes(head)
  const value = documentValue(doc, type)
  return withLazyIds({
    ...stateOf(head, storeId),
    value: recordIds ? withRecordIds(type === 'doc' ? doc.find([]) : rootOf(doc, type), value) : value,
    ...(ids && idsOf(doc, type)),
    ...(bytes && { bytes: Buffer.from(doc.snapshot()).toString('base64') }),
  })
}

/** Like `showDocument`, but supports `richText` and `render`. The document must not change until this resolves. */
export async function showAsked(
  existing: Pick<ExistingDocument, 'head' | 'doc'>,
  { store, hooks, loadConverters }: Pick<ServiceContext, 'store' | 'hooks'> & ConverterSource,
  options: GetOptions,
): Promise<DocumentValue> {
  const { storeId } = store.identity
  if (!options.bytes) hooks.checkContent(existing.doc)
  const state = stateOf(existing.head, storeId)
  if (options.render) return { ...state, value: await options.render(existing.doc, state) }
  if (options.richText === undefined) return showDocument(existing, storeId, options)
  const value = richTextIn(existing.doc, options.richText, await loadConverters())
  return { ...state, value }
}
