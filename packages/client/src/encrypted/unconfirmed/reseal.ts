/** Makes the edits in own envelopes again without the envelopes that a carrier has lost, and seals them anew. */
import { type ChangeRecord, encodeBundle, type FieldSpecs, isSeedActor, readChangeRecord } from '@joinery/core'
import { fromBase64 } from '@joinery/core/base64'
import { type LocalChange, localChange } from '../../local/pending-changes.ts'
import type { StashedEdit } from '../../local/records.ts'
import type { DocReplica } from '../../local/storage-provider.ts'
import type { Loss } from '../../provisional/content.ts'
import type { Repeated } from '../../provisional/repeat.ts'
import type { CarrierFields } from '../content/carrier.ts'
import type { Inspected } from '../content/inspect.ts'
import { replay } from '../content/replay.ts'
import type { Inbox } from '../document/inbox.ts'
import type { Outbox } from '../document/outbox.ts'
import { type DocSettings, loadDoc, type Plaintext } from '../document/plaintext.ts'
import type { Refusals } from '../document/refusals.ts'
import { addedBy, removalsAmong } from './additions.ts'

export interface ResealParts<S extends FieldSpecs> {
  readonly options: DocSettings<S>
  readonly carrier: DocReplica<CarrierFields>
  readonly inbox: Inbox
  readonly outbox: Outbox
  readonly plaintext: Plaintext<S>
  readonly refusals: Refusals<S>
}

const isSeed = ({ header }: ChangeRecord): boolean => isSeedActor(header.actor)

/**
 * Own snapshots are left out, since they contain the lost content.
 * @param gone the ids of the envelopes that the target lacks.
 */
export function reseal<S extends FieldSpecs>(
  parts: ResealParts<S>,
  loss: Loss<CarrierFields>,
  gone: readonly string[],
): Repeated {
  const { carrier, inbox, outbox, refusals } = parts
  const [first] = loss.edits
  if (first === undefined) return { changes: [], stashed: [] }
  const unchanged = unchangedOf(parts, loss)
  const outer = loss.repeatOuter([...unchanged])
  const others = loss.edits.filter((edit) => !unchanged.has(edit))
  const { records, stashed } = repeatInner(parts, loss, inbox.editsIn(addedBy(carrier.doc, others)), gone)
  outbox.forget(loss.edits.length - outer.changes.length)
  const sealed = loss.target ? outbox.writeInto(loss.target, records) : []
  return {
    // The first order, so that `saved()` of any of the edits waits for all of these changes.
    changes: [...outer.changes.map(({ bytes }) => bytes), ...sealed].map((bytes) =>
      localChange(bytes, first.order, 'made'),
    ),
    stashed: [...outer.stashed, ...(stashed[0] ? [refusals.seal(joined(stashed[0], stashed))] : [])],
  }
}

/** Returns the changes with which the person discarded or moved envelopes, and those that cannot be opened. */
function unchangedOf<S extends FieldSpecs>(
  { carrier: { doc }, inbox }: ResealParts<S>,
  { edits, target }: Loss<CarrierFields>,
): Set<LocalChange> {
  const removals = target ? removalsAmong(target, edits) : []
  const moved = addedBy(doc, removals)
  const isKept = (id: string): boolean => moved.includes(id) || inbox.envelopes.get(id)?.part === undefined
  return new Set(edits.filter((edit) => removals.includes(edit) || addedBy(doc, [edit]).some(isKept)))
}

function repeatInner<S extends FieldSpecs>(
  { inbox, options, outbox, plaintext }: ResealParts<S>,
  { target, repeatEdits }: Loss<CarrierFields>,
  own: readonly ChangeRecord[],
  gone: readonly string[],
): { readonly records: readonly ChangeRecord[]; readonly stashed: readonly StashedEdit[] } {
  const usable = (envelopes: readonly Inspected[]) =>
    envelopes.flatMap(({ part }) => (part && !plaintext.failures.has(part) ? part : []))
  const lacking = new Set(gone)
  // The initial content travels with the first edit, whoever makes it.
  const seeds = inbox.editsIn(gone).filter(isSeed).slice(0, 1)
  const kept = replay([
    ...usable(inbox.accepted.filter(({ id }) => !lacking.has(id))),
    { kind: 'changes', records: seeds },
  ])
  const history = replay(usable([...inbox.envelopes.values()])).steps.map(({ bytes }) => bytes)
  const loader = {
    schema: options.schema,
    drawActor: () => plaintext.doc.actor,
    load: (steps: readonly Uint8Array[]) =>
      loadDoc(
        options,
        steps.map((bytes) => ({ bytes })),
      ),
  }
  const edits = own.filter((record) => !isSeed(record)).map((record) => localChange(record, 0, 'made'))
  const doc = target && outbox.sealer && loadDoc(options, kept.steps)
  // A history needs a part before the first edit.
  const { changes, stashed } = repeatEdits(loader, [encodeBundle([]), ...history], edits, doc)
  return {
    records: changes.length > 0 ? [...seeds, ...changes.map(({ bytes }) => readChangeRecord(bytes))] : [],
    stashed,
  }
}

function joined(first: StashedEdit, all: readonly StashedEdit[]): StashedEdit {
  const change = encodeBundle(all.map((edit) => fromBase64(edit.change))).toBase64()
  return { ...first, patches: all.flatMap(({ patches }) => patches), change }
}
