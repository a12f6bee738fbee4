/** Gives a replicated document the version that the HTTP API expects. See DESIGN.md. */
import type { Doc } from '@joinery/core'
import { ServerError } from '../errors.ts'
import { sha256 } from '../sha256.ts'
import type { DocumentState, Since } from '../types.ts'

export function stateOf(id: string, doc: Doc): DocumentState {
  const heads = doc.chain()
  const history = heads.map(({ actor, counter, check }) => `${actor} ${counter} ${check}\n`).sort()
  return {
    id,
    type: 'doc',
    version: heads.reduce((sum, { counter }) => sum + counter, 0),
    incarnation: doc.incarnation,
    storeId: sha256('hex', history.join('')).slice(0, 24),
  }
}

/** Returns undefined for a document that a write is about to create. */
export function existingState(id: string, doc: Doc): DocumentState | undefined {
  const state = stateOf(id, doc)
  return state.version === 0 ? undefined : state
}

/** Throws `SINCE_COMPACTED` unless a request is based on the current version, or on none. */
export function requireCurrent({ version, ...names }: Since, state: DocumentState | undefined): void {
  const { storeId = state?.storeId, incarnation = state?.incarnation } = names
  if (version === 0 || (version === state?.version && storeId === state.storeId && incarnation === state.incarnation))
    return
  throw new ServerError('SINCE_COMPACTED', 'a node keeps no earlier versions: read the document again, or omit "since"')
}
