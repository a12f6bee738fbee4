/** Makes own edits again in a document that lacks changes on which they depend. */
import type { FieldSpecs, Patch } from '@joinery/core'
import { anchoringIn, type BareDoc } from '@joinery/core/internal'
import { concurrentTools } from '@joinery/core/internal/repeat-concurrent'
import { sameMeaning } from '@joinery/core/internal/repeat-guard'
import type { LocalCopy } from '../local/local-copy.ts'
import { editIdOf, type LocalChange, localChange, nameOf } from '../local/pending-changes.ts'
import type { StashedEdit } from '../local/records.ts'
import { rebase } from '../recovery/rebase.ts'
import { nameOfPart } from './changes.ts'

type Loader<S extends FieldSpecs> = Pick<LocalCopy<S>, 'load' | 'drawActor' | 'schema'>

export interface Repeated {
  readonly changes: LocalChange[]
  /** The edits that could not be made again, or only in part. */
  readonly stashed: StashedEdit[]
}

/**
 * @param history the parts of the document in which the edits were made, including each edit as a part of its own.
 * @param target the document to change. Without one, all edits are stashed.
 */
export function repeatEdits<S extends FieldSpecs>(
  loader: Loader<S>,
  history: readonly Uint8Array[],
  edits: readonly LocalChange[],
  target: BareDoc<S> | undefined,
): Repeated {
  const left = new Map(edits.map((edit) => [nameOf(edit), edit]))
  const start = edits.length === 0 ? -1 : history.findIndex((part) => left.has(nameOfPart(part)))
  if (start < 1) return { changes: [], stashed: edits.map((edit) => describe(edit, [])) }
  const steps = history.slice(start).map((bytes) => {
    const name = nameOfPart(bytes)
    const edit = left.get(name)
    left.delete(name)
    return { bytes, edit }
  })
  const { changes, incomplete } = rebase({
    load: () => loader.load(history.slice(0, start), loader.drawActor()),
    passes: [steps],
    target,
    tools: concurrentTools(loader.load(history, loader.drawActor())),
    rules: { anchoring: anchoringIn(loader.schema), guard: sameMeaning },
  })
  const stashed = incomplete.map(({ edit, patches }) => describe(edit, patches))
  for (const edit of left.values()) stashed.push(describe(edit, []))
  return { changes: changes.map(({ bytes, edit }) => localChange(bytes, edit.order, 'made')), stashed }
}

function describe(edit: LocalChange, patches: readonly Patch[]): StashedEdit {
  return {
    id: editIdOf(edit),
    code: 'missing_dependencies',
    message: "depends on another device's change that the server has not stored",
    madeAtMs: Math.floor(edit.timeMicros / 1000),
    patches,
    change: edit.bytes.toBase64(),
  }
}
