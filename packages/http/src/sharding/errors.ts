import { type Refusal, type RefusalOptions, refusalClass } from '../errors.ts'

/** The errors of a cluster or catalog whose data is sharded. */
export const shardingErrors = {
  PLACEMENT_INVALID: {
    status: 409,
    title: 'The placement cannot be changed in this way',
    advice: 'Check the rule and the nodes with the command place.',
  },
  PLACEMENT_NO_OWNER: {
    status: 503,
    title: 'No owner of a shard has responded',
    advice: 'Start one of the named nodes. Lists can return the remaining data with partial=1.',
  },
  PLACEMENT_LOST: {
    status: 503,
    title: 'Shards were lost with a store',
    advice: 'Start the named nodes with their former stores, or run accept-loss on each and import the missing data.',
  },
  PLACEMENT_UNCONFIRMED: {
    status: 503,
    title: 'The owner of a shard has not confirmed the write',
    advice: 'The write may have been stored. Send it again, or read the data first.',
  },
  PLACEMENT_ELSEWHERE: {
    status: 409,
    title: 'This needs data that only other nodes store',
    advice: 'Use a node that stores all shards. In a program, use gatherCluster or gatherCatalog.',
  },
}

/** The codes of the errors that concern shards. */
export type ShardingErrorCode = keyof typeof shardingErrors

/** A class of its own, because further codes would break programs that handle all codes of a cluster or catalog. */
const ShardError = refusalClass('ShardError', shardingErrors)

/** Returns undefined unless the code concerns shards. */
export function shardRefusal(code: unknown, message: string, options: RefusalOptions): Refusal | undefined {
  if (typeof code !== 'string' || !Object.hasOwn(shardingErrors, code)) return undefined
  return new ShardError(code as ShardingErrorCode, message, options)
}
