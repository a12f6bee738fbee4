/**
 * The record of who has used a storage. A *person* is what the server calls a user, such as `user:ann`. A *token* is
 * the subject of their tokens, such as `token:ann`, which a device knows even offline. The two ids may differ.
 */
import type { Claims } from './token-claims.ts'

/** A user, as far as they are known. */
export interface Who {
  /** Undefined until identified by the application, the storage or the server. */
  person: string | undefined
  token?: string | undefined
}

export interface Users {
  readonly format: 2
  /** The name whose data have the plain scope, as do data that were stored before any user was known. */
  first?: string | undefined
  /** The latest person, or their token if the server has not named them. */
  last?: string | undefined
  /** By person, the name under which their data are stored. It is their token if that was known first. */
  readonly names: Record<string, string>
  /** By token, the person. */
  readonly people: Record<string, string>
}

const TOKEN = 'token:'

export const noUsers = (): Users => ({ format: 2, names: {}, people: {} })

export const tokenOf = ({ sub }: Claims): string | undefined => (typeof sub === 'string' ? TOKEN + sub : undefined)

/** Whether anybody who signs in has used the storage. API keys do not count. */
export function hasPeople({ names, first = '' }: Users = noUsers()): boolean {
  return [first, ...Object.keys(names)].some((name) => name.startsWith('user:') || name.startsWith(TOKEN))
}

/** Returns the name under which a user's data are stored. */
export function nameOf({ names }: Users, { person, token }: Who): string | undefined {
  return person === undefined ? token : (names[person] ?? person)
}

/** Returns who is meant by `first` or `last`. */
export function whoIs({ people }: Users, name: string | undefined): Who {
  return name?.startsWith(TOKEN) ? { person: people[name], token: name } : { person: name }
}

/**
 * Returns whose token this is. A person who has data but no known token, as when the option `user` stored them,
 * owns the token that has their id. The server may be set to read the id from any claim.
 */
export function ownerOf({ names, people }: Users, claims: Claims): Who {
  const token = tokenOf(claims)
  if (token === undefined) return { person: undefined }
  const known = Object.values(people)
  const candidates = [claims.sub, ...Object.values(claims)].map((id) => `user:${typeof id === 'string' ? id : ''}`)
  return { token, person: people[token] ?? candidates.find((each) => each in names && !known.includes(each)) }
}

/** Records the present user. */
export function note(users: Users, who: Who): void {
  const { person, token } = who
  if (person !== undefined) {
    users.names[person] ??= token === undefined || token in users.people ? person : token
    if (token !== undefined) users.people[token] = person
  }
  users.last = person ?? token ?? users.last
  users.first ??= nameOf(users, who)
}
