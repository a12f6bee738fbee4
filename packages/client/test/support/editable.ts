import type { Doc, FieldSpecs } from '@joinery/core'

export interface FakeAccess {
  isWriter: boolean
  /** Notifies the editor. */
  changed(): void
  mayWrite(): boolean
  subscribe(changed: () => void): () => void
}

/** Gives a document what an editor binding uses of a live one: undo, and a role that the test can change. */
export function editable<S extends FieldSpecs>(doc: Doc<S>) {
  const access: FakeAccess = {
    isWriter: true,
    changed: () => {},
    mayWrite: () => access.isWriter,
    subscribe(changed) {
      access.changed = changed
      return () => {}
    },
  }
  return Object.assign(doc, { access, undo: doc.undoManager({ groupMs: 0 }) })
}
