import type { NodeOptions as EngineOptions, RosterOptions } from '@joinery/sync/replication'
import { nodeCompression } from '@joinery/transport/deflate'
import { successorOf } from './current-incarnations.ts'
import type { NodeParts } from './node-parts.ts'
import { signingWith } from './signing.ts'
import type { UnknownSigners } from './unknown-signers.ts'

export interface RosterSettings extends Pick<RosterOptions, 'entries' | 'onChange'> {
  readonly address: string
}

/** Derives the options of a node's replication engine. */
export function engineOptions(
  { options, documents, actor, transports }: NodeParts,
  { address, ...roster }: RosterSettings,
  unknownSigners: UnknownSigners,
): EngineOptions {
  const { node, region, digestKey, randomBytes, replication, signing } = options
  return {
    node,
    region,
    address,
    digestKey,
    compression: nodeCompression,
    // 48 random bits modulo `bound`, so slightly biased.
    random: (bound) => Buffer.from(randomBytes(6)).readUIntBE(0, 6) % bound,
    open: (incarnation, parts, choice) => documents.open(incarnation, parts, choice, actor),
    successor: successorOf,
    durableRoster: { ...roster, storeId: options.store.identity.storeId, joins: () => transports.joins() },
    ...(replication !== undefined && { limits: replication }),
    ...(signing !== undefined && { signing: unknownSigners.watch(signingWith(signing), options) }),
  }
}
