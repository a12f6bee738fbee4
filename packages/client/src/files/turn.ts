/** Calls that are under way when somebody else signs in. */
import { ClientError } from '@joinery/http-client/common'
import type { Turn } from '../connection/device-user.ts'
import type { ClientContext } from '../context.ts'
import type { ClientParts } from '../parts.ts'
import { openDocument } from './origin.ts'

export const turnOverError = (): ClientError => new ClientError('CLIENT_CLOSED', 'somebody else has signed in')

/** The turn that an edit of this document belongs to. A former person's copy is shown until the next one's is loaded. */
export function turnOfEdits(parts: ClientParts, document: string): Turn {
  const open = openDocument(parts, document)
  return open?.isReady ? open.turn : parts.context.turn
}

/** Repeats a read until it begins and ends in one turn, so that nobody gets what was read for somebody else. */
export async function readInOneTurn<A>(context: ClientContext, read: () => Promise<A>): Promise<A> {
  for (;;) {
    const { turn } = context
    try {
      const result = await read()
      if (!turn.isOver) return result
    } catch (error) {
      if (!turn.isOver) throw error
    }
  }
}
