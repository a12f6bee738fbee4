/** Generates short unique keys from the next dot's counter and a hash of the local actor. */
import type { ActorId } from '../causality/actor.ts'
import { checksum32 } from '../codec/checksum.ts'
import { encodeUtf8 } from '../codec/utf8.ts'
import type { Container } from '../kernel/container.ts'
import * as $ from '../kernel/members.ts'
import { SELF, type Site } from '../kernel/site.ts'

/** Returns an id generator. The caller must allocate a dot between calls, or the same id is returned again. */
export function newIds(site: Site): () => string {
  let author: string | undefined
  return () => {
    author ??= shortName(site.actors.id(SELF))
    return `${(site.last + 1).toString(36)}.${author}`
  }
}

/** Returns a 52-bit hash of an actor id in base 36. Collisions are unlikely even among thousands of actors. */
export function shortName(actor: ActorId): string {
  const bytes = encodeUtf8(actor)
  return (checksum32(bytes) * 2 ** 20 + (checksum32(bytes, 1) >>> 12)).toString(36)
}

/** Like `newIds`, but the generator allocates a dot for each id itself. */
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
