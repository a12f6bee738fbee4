/** The hook through which a feature answers lists that the server cannot. */

import type { FieldSpecs } from '@joinery/core'
import type { LiveQuery } from '@joinery/query'
import type { ListQuery, RemoteList } from '@joinery/sync'
import type { Documents } from '../document/documents.ts'
import type { OpenDoc } from '../document/types.ts'
import type { DocumentList } from './collection-types.ts'
import type { KeptDocuments } from './kept-documents.ts'
import type { Shown, shownDocument } from './shown-fields.ts'

/** A list of any schema. */
export type AnyList = DocumentList<FieldSpecs, never>

/** The functions are passed in, so that a page without lists does not load them. */
export interface ListRequest {
  readonly prefix: string
  readonly query: ListQuery
  readonly kept: KeptDocuments | undefined
  readonly open: (id: string) => Pick<OpenDoc, 'close'>
  readonly queryOf: (query: ListQuery) => LiveQuery<Shown>
  readonly RemoteList: typeof RemoteList
  readonly shownDocument: typeof shownDocument
  readonly askServer: (query: ListQuery) => AnyList
}

export interface DeviceLists {
  /** Whether the values of a document must stay out of ordinary lists and their cache. */
  hides(id: string): boolean
  /** Whether the lists of a prefix need `find`, because the server cannot answer them. */
  covers(prefix: string): boolean
  find(request: ListRequest): AnyList
}

export const deviceLists: WeakMap<Documents, DeviceLists> = new WeakMap()
