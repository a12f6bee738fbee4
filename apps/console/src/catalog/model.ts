/** The responses of a catalog node, and the names of its entries. */
import type { CatalogStatus, ExplainedField, Explanation, Kind, LastWrite, OverriddenWrite } from '@joinery/catalog'
import type { MaybeIncomplete } from '@joinery/node'

export type Metadata = Readonly<Record<string, unknown>>

export interface Name {
  readonly type: Kind
  readonly id: string
}

export interface Item extends Name {
  readonly metadata: Metadata
  readonly changed: LastWrite
}

export interface Page<T> {
  readonly items: readonly T[]
  readonly cursor?: string
}

export interface ExplainedEntry extends Name {
  readonly metadata: Metadata
  readonly explain: Explanation
}

export interface Contested extends Name {
  readonly fields: Readonly<Record<string, ExplainedField>>
}

type NodeStatus = CatalogStatus['node']

export interface Status
  extends MaybeIncomplete,
    Pick<CatalogStatus, 'entries' | 'consumers' | 'deltas'>,
    Pick<NodeStatus, 'node' | 'region' | 'address' | 'storeId' | 'peers' | 'members' | 'forks'> {
  readonly digest: string
  readonly sync: {
    readonly differsSeconds: number
    readonly averageSeconds: number
    readonly unconfirmed: number
    readonly waiting: number
  }
}

export const singular: Readonly<Record<Kind, string>> = { snapshots: 'snapshot', images: 'image' }

/** `snapshots/ID`: names an entry in the address of the page and in lists. */
export function textOf({ type, id }: Name): string {
  return `${type}/${id}`
}

/** Undefined if the text does not name an entry. */
export function nameIn(text: string): Name | undefined {
  const [, type, id] = /^(snapshots|images)\/(.+)$/s.exec(text) ?? []
  return type === undefined || id === undefined ? undefined : { type: type as Kind, id }
}

/** The path of an entry in the API, or of an action on it. */
export function pathOf({ type, id }: Name, action: '' | 'add/' | 'metadata/' | 'remove/' = ''): string {
  return `/${type}/${action}${encodeURIComponent(id)}`
}

export const reasons: Readonly<Record<OverriddenWrite['because'], string>> = {
  older: 'the later write wins',
  node: 'same time: the larger node name wins',
  epoch: 'same time and node: the larger store epoch wins',
}
