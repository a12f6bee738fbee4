/** Repeats the edits of a rival seed on the other content of the document. */
import {
  type ActorId,
  type ChangeRecord,
  CoreError,
  type FieldSpecs,
  readChangeRecord,
  replicaId,
  type Seed,
} from '@joinery/core'
import { type BareDoc, type Reseeded, type Reseeding, reseederOf, seededHistories } from '@joinery/core/internal'
import { localChange } from '../../local/pending-changes.ts'
import type { StashedEdit } from '../../local/records.ts'
import { isSame } from '../../local/stored-document.ts'
import { describeEdits } from '../../refusals/describe-edits.ts'
import { INVALID, onlyFailed } from '../../seeds/seeds.ts'
import type { Part } from '../content/parts.ts'
import { replay } from '../content/replay.ts'
import { type DocSettings, loadDoc } from '../document/plaintext.ts'
import type { Rival } from './find-rivals.ts'

export interface RepeatParts<S extends FieldSpecs> {
  readonly options: DocSettings<S>
  readonly edits: { readonly seed: Seed | undefined }
  readonly carrier: { readonly doc: { readonly incarnation: string } }
}

export interface Repeated {
  /** These replace the rival's envelopes. */
  readonly records: ChangeRecord[]
  readonly refused: readonly StashedEdit[]
}

/** Why the edits have to stay on the device, apart from the stored content. */
export interface Unmerged<S extends FieldSpecs> {
  readonly code: 'outdated' | 'malformed'
  readonly message: string
  /** The stored document, if it has other migrations than the edits. */
  readonly stored?: BareDoc<S>
}

/** `stays` if the edits are to be sent as they are, and `needs-seed` if they wait for the application. */
type Outcome<S extends FieldSpecs> = Repeated | Unmerged<S> | 'stays' | 'needs-seed'

export function repeatRival<S extends FieldSpecs>(
  parts: RepeatParts<S>,
  rival: Rival,
  stored: readonly Part[],
): Outcome<S> {
  const { schemaless } = parts.options
  const reseeding = reseedingOf(parts, rival.history, stored)
  const { history, base, load } = reseeding
  try {
    schemaless?.beforeMerge?.(load(base), [{ actor: rival.seed }])
    const reseeded = reseederOf(parts.edits.seed)?.reseed(reseeding)
    if (!reseeded) return schemaless ? 'needs-seed' : 'stays'
    const { changes, waits } = reseeded
    if (waits) return { code: 'outdated', message: 'the document has the seed of another release', stored: load(base) }
    const isKept =
      changes.length === history.length && changes.every((bytes, i) => isSame(bytes, history[i] as Uint8Array))
    return isKept ? 'stays' : repeatedOf(reseeding, reseeded)
  } catch (error) {
    if (!(error instanceof CoreError)) throw error
    return { code: 'malformed', message: error.message }
  }
}

/**
 * Repeats the `later` edits of a rival. Returns undefined if it cannot.
 * @param earlier its seed and the edits that have been repeated already.
 */
export function resumeRival<S extends FieldSpecs>(
  parts: RepeatParts<S>,
  earlier: readonly ChangeRecord[],
  { later, stored }: { readonly later: readonly ChangeRecord[]; readonly stored: readonly Part[] },
): Repeated | undefined {
  const history = seededHistories([...earlier, ...later]).find((each) => later.every((edit) => each.includes(edit)))
  if (!history) return undefined
  const reseeding = { ...reseedingOf(parts, history, stored), shared: history.length - later.length }
  const reseeder = reseederOf(parts.edits.seed)
  const reseeded = reseeding.shared > 1 ? reseeder?.resume(reseeding) : reseeder?.reseed(reseeding)
  return reseeded && !reseeded.waits ? repeatedOf(reseeding, reseeded) : undefined
}

function reseedingOf<S extends FieldSpecs>(
  { options, carrier }: RepeatParts<S>,
  history: readonly ChangeRecord[],
  stored: readonly Part[],
): Reseeding<S> {
  function load(parts: readonly Uint8Array[], actor?: ActorId): BareDoc<S> {
    const steps = parts.map((bytes) => ({ bytes }))
    return Object.assign(loadDoc(options, steps, actor), { carrierIncarnation: carrier.doc.incarnation })
  }
  return {
    history: history.map(({ bytes }) => bytes),
    base: replay(stored).steps.map(({ bytes }) => bytes),
    schema: options.schema,
    node: replicaId(options.context.nodeId),
    load,
    migrating: options,
  }
}

function repeatedOf<S extends FieldSpecs>({ history, load }: Reseeding<S>, reseeded: Reseeded): Repeated {
  const { changes, failed = [], unconverted = [] } = reseeded
  const edits = failed.length > 0 ? history.slice(1).map((bytes) => localChange(bytes, 0, 'made')) : []
  const invalid = onlyFailed(describeEdits(load(history.slice(0, 1)), edits, INVALID), failed)
  return { records: changes.map((bytes) => readChangeRecord(bytes)), refused: [...invalid, ...unconverted] }
}
