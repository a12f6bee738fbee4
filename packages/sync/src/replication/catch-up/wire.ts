/** The procedure `survey` of docs/protocol/placement.md. Properties are listed in wire order. */
import type { Hash64 } from '../hash64.ts'
import { CELL_BYTES, cell, ENTRY_BYTES, entry } from '../messages/bodies.ts'
import { flag, hash, key, list, oneOf, record, text, varint } from '../messages/codecs.ts'
import type { Cell, FrontierEntry, IncarnationKey } from '../messages/messages.ts'
import { shardsMax } from '../placement/limits.ts'
import type { Procedure } from '../placement/wire.ts'

/** The longest sketch of a shard, which decodes about 3,000 differences. Anti-entropy repairs larger gaps. */
export const CELLS_MAX = 4_096

/** The caller's digest of a shard, with the first cells of its sketch. */
export interface Sample {
  readonly shard: number
  readonly root: Hash64
  readonly cells: readonly Cell[]
}

/** The durable state of an incarnation at the callee. */
export interface Target {
  readonly key: IncarnationKey
  readonly ended: boolean
  readonly entries: readonly FrontierEntry[]
}

export interface Finding {
  /** Whether the callee has caught up with the shard since its own start. */
  readonly isCurrent: boolean
  /** With `listed`, `targets` has all incarnations of the callee that differ. `unclear` needs more cells. */
  readonly state: 'listed' | 'unclear'
  readonly targets: readonly Target[]
}

const target = record<Target>({ key, ended: flag, entries: list(entry, ENTRY_BYTES, 2 ** 24) })

/** Returns a finding for each sample. */
export const survey: Procedure<{ readonly version: string; readonly samples: readonly Sample[] }, readonly Finding[]> =
  {
    code: 18,
    argument: record({
      version: text(16),
      samples: list(record({ shard: varint(), root: hash, cells: list(cell, CELL_BYTES, CELLS_MAX) }), 10, shardsMax),
    }),
    result: list(
      record({ isCurrent: flag, state: oneOf('listed', 'unclear'), targets: list(target, 5, 4 * CELLS_MAX) }),
      3,
      shardsMax,
    ),
  }
