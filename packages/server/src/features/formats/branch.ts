import type { Actor, ChangeOptions, Doc } from '@joinery/core'
import type { Branch } from '@joinery/core/internal/formats'
import { OfflineCopy } from '../../content/since/offline-copy.ts'

/** Lets an import edit an earlier version, as a request with `since` does. A client must give its own `actor`. */
export function importBranch(
  present: Doc,
  past: Doc,
  { actor, ...options }: ChangeOptions & { readonly actor?: Actor } = {},
): Branch {
  const copy = new OfflineCopy(present, past, { actor })
  return {
    doc: copy.doc,
    change(edit) {
      const attempt = copy.attempt(edit, options)
      if ('refusal' in attempt) throw attempt.refusal
      return attempt.change
    },
  }
}
