/** The people who use a list. */

import type { ListRoot } from './items.ts'
import type { Person } from './schema.ts'
import { truncate } from './truncate.ts'

export type Member = Person & { readonly id: string }

/** The presence of a user, as the others see it. */
export type Here = Person & {
  /** The open item. */
  readonly item?: string
  /** The position of the caret in its notes. */
  readonly head?: string
}

export const COLOURS = 8

export function membersOf(root: ListRoot): Member[] {
  const people = root.people.toJSON()
  return [...root.members.values()].sort().map((id) => ({ id, ...readPerson(people[id]) }))
}

/** Adds a member, or updates its name and colour. */
export function join(root: ListRoot, id: string, me: Person): void {
  root.members.add(id)
  root.people.setLww(id, { name: me.name, colour: me.colour })
}

export function leave(root: ListRoot, id: string): void {
  root.members.remove(id)
  root.people.remove(id)
}

/** Whether the list has this member with the current name and colour. */
export function isKnown(root: ListRoot, id: string, me: Person): boolean {
  const { name, colour } = readPerson(root.people.getLww(id))
  return root.members.has(id) && name === me.name && colour === me.colour
}

/** Other clients may write values of any type. */
export function readPerson(value: unknown): Person {
  const { name, colour } = (typeof value === 'object' && value !== null ? value : {}) as Partial<Person>
  return {
    name: typeof name === 'string' && name.trim() !== '' ? truncate(name, 60) : 'Someone',
    colour: typeof colour === 'number' ? Math.abs(Math.trunc(colour)) % COLOURS : 0,
  }
}

export function initialsOf(name: string): string {
  const words = name.trim().split(/\s+/)
  const letters = words.length > 1 ? [words[0], words.at(-1)] : [words[0]]
  return letters
    .map((word) => [...(word ?? '')][0] ?? '')
    .join('')
    .toUpperCase()
}
