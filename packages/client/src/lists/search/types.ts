import type { Schema } from '@joinery/core'
import type { Client } from '../../client/types.ts'
import type { AnyList, ListRequest } from '../device-lists.ts'
import type { ListSource } from '../list-source.ts'

export interface SearchRequest extends ListRequest {
  readonly client: Client
  readonly source: ListSource
  readonly schema: Schema
  readonly text: string
  readonly searched: readonly string[]
}

export type SearchState = Required<Pick<AnyList, 'items' | 'isLive' | 'refusal' | 'search'>>

/** Publishes a part of the state. `isLoaded` tells that it has the first results that count. */
export type Show = (changes: Partial<SearchState>, isLoaded?: boolean) => void
