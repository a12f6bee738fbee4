import type { Schema } from '@joinery/core'
import type { Client } from '../../client/types.ts'
import type { SearchStatus } from '../collection-types.ts'
import type { AnyList, ListRequest } from '../device-lists.ts'
import type { ListSource } from '../list-source.ts'

export interface SearchRequest extends ListRequest {
  readonly client: Client
  readonly source: ListSource
  readonly schema: Schema
  readonly text: string
  readonly searched: readonly string[]
}

export interface DeviceResults {
  readonly items: AnyList['items']
  /** `isTotalExact` is false until the stored copies have been read. */
  readonly status: SearchStatus
  /** Whether encrypted documents are being kept up to date. */
  readonly isLive: boolean
}

/** Reports results now and after each change, until the returned function is called. Throws for an invalid query. */
export type DeviceSearch = (request: SearchRequest, onResults: (results: DeviceResults) => void) => () => void
