/**
 * Libraries for rich text with their own bindings to ProseMirror. Each has the `schema` of its editors,
 * `store(content)` for the bytes of a new document, and `open(stored, id)` for an editor of it, with `undo` (if it
 * `canUndo`) and with `version`, `changesSince` and `apply` to exchange changes.
 */
import { automerge } from './automerge.mjs'
import { joinery } from './joinery.mjs'
import { loro } from './loro.mjs'
import { yjs } from './yjs.mjs'

export const peers = { joinery, yjs, automerge, loro }
