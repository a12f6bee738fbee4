import { Doc, defineSeed, type FieldSpecs, type Fields, type Schema } from '../../src/index.ts'
import { reseed } from '../../src/reseed/reseed.ts'
import { testActor } from '../fuzz/actors.ts'

type Step<S extends FieldSpecs> = (root: Fields<S>) => void

/** A seed, and the edits that were made on it. */
export type Beginning<S extends FieldSpecs> = readonly [seed: Step<S>, ...edits: (Step<S> | 'undo')[]]

/** Repeats the `own` edits in the `stored` document. Returns the documents before, and a reader of the result. */
export function reseeded<S extends FieldSpecs>(schema: Schema<S>, stored: Beginning<S>, own: Beginning<S>) {
  // The order of a set depends on its authors' names, so the new author sorts like the original one.
  const load = (parts: readonly Uint8Array[], name = 'again') => Doc.load(parts, { schema, actor: testActor(name) })
  const historyOf = ([fill, ...edits]: Beginning<S>, name: string): Uint8Array[] => {
    const seed = defineSeed(schema, fill).change('here')
    const doc = load([seed], name)
    const undo = doc.undoManager()
    const changes = edits.flatMap((edit) => {
      undo.stopGrouping()
      return (edit === 'undo' ? undo.undo() : doc.change(edit)) ?? []
    })
    return [seed, ...changes]
  }
  const [base, history] = [load(historyOf(stored, 'ben')).snapshot(), historyOf(own, 'ann')]
  const { changes, failed = [] } = reseed({
    history,
    schema,
    node: 'again',
    load: (parts) => load(parts),
    base: [base],
  })
  const merged = load([base, ...changes], 'another')
  return { merged, changes, failed, own: load(history), stored: load([base]) }
}
