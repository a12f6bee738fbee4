/** The roles in documents, by the ids of people, and invitation links. */
import type { Client } from '@joinery/client'
import { ClientError } from '@joinery/client'
import { acceptInvitation, createInvitation, grantRole, listGrants, revokeRole } from '@joinery/client/sharing'

export const sharedRoles = ['reader', 'commenter', 'writer', 'owner'] as const
export type SharedRole = (typeof sharedRoles)[number]

export const roleNames = {
  none: 'No access',
  reader: 'Can read',
  commenter: 'Can comment',
  writer: 'Can edit',
  owner: 'Owner',
} as const satisfies Record<SharedRole | 'none', string>

/** Stands for all who can sign in, beside the ids of people. */
export const EVERYBODY = '*'

/** The role of each person whom the document was shared with, by id. */
export async function rolesIn(client: Client, document: string): Promise<Readonly<Record<string, SharedRole>>> {
  const grants = await listGrants(client, document)
  return Object.fromEntries(grants.map(({ who, role }) => [who.replace(/^user:/, ''), role]))
}

export function giveRole(client: Client, document: string, person: string, role: SharedRole | 'none'): Promise<void> {
  const who = person === EVERYBODY ? person : `user:${person}`
  return role === 'none' ? revokeRole(client, document, who) : grantRole(client, document, who, role)
}

/** A link to the open page that gives a role in these documents to the first who opens it. */
export async function invite(client: Client, documents: readonly string[], role: SharedRole): Promise<string> {
  const invitations = documents.map(async (document) => {
    const { token } = await createInvitation(client, document, { role })
    return `${document}:${token}`
  })
  return `${location.origin}${location.pathname}#invitation=${(await Promise.all(invitations)).join(',')}`
}

/** Takes the roles that the address of the page offers, if any. */
export async function acceptLink(client: Client): Promise<void> {
  const invitations = /^#invitation=([\w.:,-]+)$/.exec(location.hash)?.[1]?.split(',') ?? []
  history.replaceState(null, '', location.pathname)
  const [first] = await Promise.allSettled(
    invitations.map((each) => {
      const [document = '', token = ''] = each.split(':')
      return acceptInvitation(client, document, token)
    }),
  )
  // The others came with the first one, and may have been deleted since.
  if (first?.status === 'rejected') throw first.reason
}

/** Describes why sharing failed, for people. */
export function reasonOf(error: Error): string {
  if (error instanceof ClientError && error.problem?.detail) return error.problem.detail
  return error.name === 'Error' ? error.message : 'the server cannot be reached, and sharing needs it'
}
