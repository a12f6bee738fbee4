/** Handles calls that are in progress when another user signs in. */
import { ClientError } from '@joinery/http-client/common'
import type { ClientParts } from '../client/parts.ts'
import type { Turn } from '../connection/device-user.ts'
import type { ClientContext } from '../document/context.ts'
import { openDocument } from './origin.ts'

export const turnOverError = (): ClientError => new ClientError('CLIENT_CLOSED', 'another user is signed in')

/** Returns the sign-in period that new edits belong to. It changes only once the new user's copy has loaded. */
export function turnOfEdits(parts: ClientParts, document: string): Turn {
  const open = openDocument(parts, document)
  return open?.isReady ? open.turn : parts.context.turn
}

/** Repeats a read if the user changed during it, so that no user receives data read for another. */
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
