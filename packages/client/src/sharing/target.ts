import { partsOf } from '../client/parts.ts'
import type { Client } from '../client/types.ts'
import type { ClientContext } from '../document/context.ts'
import type { DocumentOrId } from './types.ts'

/** Resolves the first two arguments of a sharing function. */
export async function targetOf(
  client: Client,
  document: DocumentOrId,
): Promise<{ readonly context: ClientContext; readonly id: string }> {
  const { context } = partsOf(client)
  const { identity } = context
  // A page accepts an invitation before it has connected. Without a key, the server may take that for nobody's request.
  identity.key ||= (typeof identity.auth === 'function' ? await identity.auth() : identity.auth) ?? ''
  return { context, id: typeof document === 'string' ? document : document?.id }
}
