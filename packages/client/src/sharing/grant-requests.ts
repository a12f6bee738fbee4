/** The requests for a document's grants, which encrypted documents also use. */
import type { ClientContext } from '../document/context.ts'
import { documentPath, segmentOf } from '../requests/document-path.ts'
import { request } from '../requests/request.ts'
import type { Grant, GrantedRole } from './types.ts'

const grantPath = (id: string, who: string): string =>
  `${documentPath(id)}/access/${segmentOf(who, 'a name such as "user:ann"')}`

export async function readGrants(context: ClientContext, id: string): Promise<readonly Grant[]> {
  const { grants } = await request<{ readonly grants: readonly Grant[] }>(context, 'GET', `${documentPath(id)}/access`)
  return grants
}

export async function putGrant(context: ClientContext, id: string, who: string, role: GrantedRole): Promise<void> {
  await request(context, 'PUT', grantPath(id, who), { role })
}

export async function deleteGrant(context: ClientContext, id: string, who: string): Promise<void> {
  await request(context, 'DELETE', grantPath(id, who))
}
