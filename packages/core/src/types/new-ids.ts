/** Short ids for what a replica makes under a key: the counter of its next dot, and a name for its actor. */
import type { ActorId } from '../causality/actor.ts'
import { checksum32 } from '../codec/checksum.ts'
import { encodeUtf8 } from '../codec/utf8.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { SELF, type Site } from '../kernel/site.ts'

/** Answers a function that draws ids. What is made with one must take a dot before the next is drawn. */
export function newIds(site: Site): () => string {
  let author: string | undefined
  return () => {
    author ??= shortName(site.actors.id(SELF))
    return `${(site.last + 1).toString(36)}.${author}`
  }
}

/** A short name for an actor, of 52 bits: thousands of actors have different ones. */
export function shortName(actor: ActorId): string {
  const bytes = encodeUtf8(actor)
  return (checksum32(bytes) * 2 ** 20 + (checksum32(bytes, 1) >>> 12)).toString(36)
}

/** The same, each with a dot of its own. */
export function takenIds(container: Container): () => string {
  const { site } = container[$.place]
  const next = newIds(site)
  return () => {
    container[$.requireOpen]()
    const id = next()
    site.dot()
    return id
  }
}
