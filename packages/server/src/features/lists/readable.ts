/** Determines a client's role in each of several documents. The role is `none` for unreadable documents. */
import { includesRole, type ListedDocument, type Principal, type Role } from '@joinery/sync'
import type { Permissions } from '../../permissions/permissions.ts'
import { askAll } from '../../policy/ask-all.ts'
import type { Gate } from '../../policy/gate.ts'
import { reading } from '../../policy/requests.ts'
import type { PolicyDoor } from '../../types.ts'
import type { Directory } from './directory.ts'

export interface ReadableOptions {
  readonly directory: Directory
  readonly permissions: Permissions
  readonly gate: Gate
  /** The interface through which the client's request arrived. */
  readonly door: PolicyDoor
}

/** Returns the client's role in each document. If the policy fails, falls back to the last role sent (`known`). */
export async function readable(
  who: Principal,
  ids: readonly string[],
  { gate, door, known, ...options }: ReadableOptions & { readonly known: (id: string) => Role },
): Promise<readonly ListedDocument[]> {
  const documents = ids.map((id) => documentOf(who, id, options))
  if (gate.isOpen) return documents
  return askAll(documents, async (document) => {
    if (document.role === 'none') return document
    const denial = await gate.ask(reading(who, document.id, door))
    if (denial === undefined) return document
    return { ...document, role: denial.kind === 'unknown' ? known(document.id) : 'none' }
  })
}

function documentOf(
  who: Principal,
  id: string,
  { directory, permissions }: Omit<ReadableOptions, 'gate' | 'door'>,
): ListedDocument {
  const known = directory.find(id)
  if (known === undefined) return { id, type: '', role: 'none' }
  const { type, access } = known.described
  const { role } = permissions.of(who, id, access)
  return { id, type, role: includesRole(role, 'reader') ? role : 'none' }
}
