/** Builds the body of a GET response for a document. */
import { documentValue } from '@joinery/sync'
import { documentAttributes, stateOf } from '../documents/attributes.ts'
import type { ServiceContext } from '../documents/context.ts'
import { idsOf, withLazyIds } from '../documents/ids.ts'
import type { ExistingDocument } from '../documents/loaded-document.ts'
import type { DocumentValue, GetOptions } from '../types.ts'
import type { Content } from './content.ts'

export function showDocument(
  { head, doc }: Pick<ExistingDocument, 'head' | 'doc'>,
  storeId: string,
  { ids, bytes }: Pick<GetOptions, 'ids' | 'bytes'> = {},
  withRecordIds?: Content['withRecordIds'],
): DocumentValue {
  const { type } = documentAttributes(head)
  const value = documentValue(doc, type)
  return withLazyIds({
    ...stateOf(head, storeId),
    value: withRecordIds ? withRecordIds(doc, type, value) : value,
    ...(ids && idsOf(doc, type)),
    ...(bytes && { bytes: Buffer.from(doc.snapshot()).toString('base64') }),
  })
}

/** Like `showDocument`, but supports `richText` and `render`. The document must not change until this resolves. */
export async function showAsked(
  existing: Pick<ExistingDocument, 'head' | 'doc'>,
  { store, hooks, content }: Pick<ServiceContext, 'store' | 'hooks'> & { readonly content: Content },
  options: GetOptions,
): Promise<DocumentValue> {
  const { storeId } = store.identity
  if (!options.bytes) hooks.checkContent(existing.doc)
  const state = stateOf(existing.head, storeId)
  if (options.render) return { ...state, value: await options.render(existing.doc, state) }
  if (options.richText !== undefined) return { ...state, value: await content.richText(existing.doc, options.richText) }
  return showDocument(existing, storeId, options, options.recordIds ? content.withRecordIds : undefined)
}
