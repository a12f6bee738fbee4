/** The JSON attributes of a stored snapshot: when its live tags arrived, and each actor's last change and owner. */
import type { ActorId, Doc } from '@joinery/core'
import type { Known } from '@joinery/sync'
import { Arrivals, type ArrivalsJson } from './arrivals.ts'

interface SnapshotAttributes {
  readonly arrivals: Arrivals
  /** Each actor's last change in the snapshot. Undefined for snapshots in the old format. */
  readonly chain: ReadonlyMap<ActorId, Known> | undefined
}

interface Written {
  readonly arrivals: ArrivalsJson
  /** For each actor: its last counter, the checksum of its chain of changes, and its owner, if any. */
  readonly chain: Readonly<Record<ActorId, readonly [known: number, knownCheck: number, owner?: string]>>
}

export function writeSnapshotAttributes(doc: Doc, arrivals: Arrivals): string {
  const chain: Record<ActorId, readonly [number, number, string?]> = {}
  for (const { actor, counter, check } of doc.chain()) {
    const owner = arrivals.ownerOf(actor)
    chain[actor] = owner === undefined ? [counter, check] : [counter, check, owner]
  }
  return JSON.stringify({ arrivals: arrivals.toJSON(doc.tags()), chain } satisfies Written)
}

export function readSnapshotAttributes(text: string): SnapshotAttributes {
  const read = JSON.parse(text) as Written | ArrivalsJson
  // The old format holds only arrivals, keyed by actor. No actor is named `arrivals` or `chain`.
  if (!isWritten(read)) {
    return { arrivals: Arrivals.of(('arrivals' in read ? read.arrivals : read) as ArrivalsJson), chain: undefined }
  }
  const chain = new Map<ActorId, Known>()
  const owners = new Map<ActorId, string>()
  for (const [actor, [known, knownCheck, owner]] of Object.entries(read.chain)) {
    chain.set(actor as ActorId, { known, knownCheck })
    if (owner !== undefined) owners.set(actor as ActorId, owner)
  }
  return { arrivals: Arrivals.of(read.arrivals, owners), chain }
}

/** Marks the last member of the JSON. It cannot occur inside a string, where quotes are escaped. */
const BEFORE_CHAIN = ',"chain":'

/** Parses only the chain, skipping the arrivals. Returns undefined for snapshots in the old format. */
export function readSnapshotChain(text: string): ReturnType<Doc['chain']> | undefined {
  const at = text.lastIndexOf(BEFORE_CHAIN)
  if (at < 0) return undefined
  const { chain } = JSON.parse(`{${text.slice(at + 1)}`) as Pick<Written, 'chain'>
  return Object.entries(chain).map(([actor, [counter, check]]) => ({ actor: actor as ActorId, counter, check }))
}

/** Hands the actors of one owner to another name. Owners are the only strings among the values. */
export function withOwnerReplaced(text: string, owner: string, replacement: string): string {
  if (!text.includes(JSON.stringify(owner))) return text
  return JSON.stringify(JSON.parse(text), (_, value: unknown) => (value === owner ? replacement : value))
}

function isWritten(read: Written | ArrivalsJson): read is Written {
  return 'chain' in read && 'arrivals' in read
}
