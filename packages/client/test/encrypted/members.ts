/** Looks at the members of a note, and changes its grants as an administrator. */
import { expect } from 'vitest'
import type { PeopleServer } from '../../../server/test/live/people.ts'
import { documentEncryption } from '../../src/encrypted.ts'
import { ID, type Note } from './support.ts'

export const PATH = `docs/${encodeURIComponent(ID)}`

export const statusOf = (doc: Note) => documentEncryption(doc).status

export const membersOf = (doc: Note) =>
  Object.fromEntries(statusOf(doc).members.map(({ who, role }) => [who.replace('user:', ''), role]))

export const expectMembers = (doc: Note, roles: Record<string, string>) =>
  expect.poll(() => membersOf(doc)).toEqual(roles)

export async function grant(at: Pick<PeopleServer, 'call'>, user: string, role: string): Promise<void> {
  const path = `${PATH}/access/user:${user}`
  const { status } = await (role === 'none'
    ? at.call('backend', 'DELETE', path)
    : at.call('backend', 'PUT', path, { role }))
  expect(status).toBe(200)
}
