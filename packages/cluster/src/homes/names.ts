/** A home is a set of 32 documents: `vms/NN`, which is the common home, or `vms/REGION/NN`. */
import { inShards, shardName, shardOf } from '../model/shards.ts'

/** A region, or undefined for the common home. */
export type Home = string | undefined

const prefixOf = (home: Home): string =>
  home === undefined ? 'vms' : `vms/${encodeURIComponent(home).replaceAll('*', '%2A')}`

export const patternOf = (home: Home): string => `${prefixOf(home)}/*`
export const documentsOf = (home: Home): readonly string[] => inShards(prefixOf(home)).documents

const common = inShards(prefixOf(undefined))

export function documentIn(home: Home, id: string): string {
  return home === undefined ? common.documentOf(id) : shardName(prefixOf(home), shardOf(id))
}

/** Returns the region of a document or pattern. */
export function homeOf(name: string): Home {
  const region = /^vms\/([^/]+)\/[^/]+$/.exec(name)?.[1]
  return region === undefined ? undefined : decodeURIComponent(region)
}
